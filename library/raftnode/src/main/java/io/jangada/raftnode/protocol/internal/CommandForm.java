// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

/** How a group's commands and snapshots relate to sessions. A {@link Stamp} stores the ordinal. */
public enum CommandForm {
    /** The group has no sessions. */
    BARE,
    /** The group has had sessions from its start. */
    SESSIONS,
    /** The group has begun bare, and has used sessions later. */
    ADDED_SESSIONS;

    /** Whether a program of this form can apply commands of the form {@code logged}. */
    public boolean reads(CommandForm logged) {
        return this == logged || (this == ADDED_SESSIONS && logged == BARE);
    }

    /** The error for a program that cannot apply the commands of {@code group}, which have this form. */
    public IllegalArgumentException refusal(long group) {
        return new IllegalArgumentException(
                "group " + group
                        + " cannot use this state machine, which is incompatible with the group's log. "
                        + switch (this) {
                            case BARE ->
                                "The group has run without sessions: to add them, use SessionStateMachine.addedInVersion";
                            case SESSIONS ->
                                "The group has run with client sessions since the group was created: keep using a"
                                        + " SessionStateMachine, created without addedInVersion. If your own class"
                                        + " wraps the SessionStateMachine, that class must delegate isPersistent to it";
                            case ADDED_SESSIONS ->
                                "The group has run with client sessions that were added later: keep using a"
                                        + " SessionStateMachine, and keep"
                                        + " the call to SessionStateMachine.addedInVersion";
                        });
    }
}
