// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

/** How well a member applies the entries of one group, as {@link ApplyHealth} judges it. The last constant that fits is the state. */
public enum ApplyState {
    /** The member has applied what was committed a tick ago. */
    KEEPS_UP,
    /** The member is behind, or was recently too slow as the leader. */
    LAGS,
    /** A call has made no progress for a second. */
    IN_LONG_CALL,
    /** A save has run for five seconds, and no follower waits for a snapshot of this member. */
    IN_LONG_SAVE,
    /** No apply thread has been free for a second. */
    BLOCKED,
    /** No apply thread has been free for five seconds, on a host with several groups. */
    STARVED,
    /** A call has made no progress for ten seconds. */
    HANGS;

    /** Whether the member makes progress. Otherwise no leader picks it as its successor. */
    public boolean works() {
        return this == KEEPS_UP || this == LAGS;
    }

    /** Whether the member lacks an apply thread. */
    public boolean lacksThread() {
        return this == BLOCKED || this == STARVED;
    }

    /** Whether a leader in this state hands over to any member that can serve. */
    public boolean mustNotLead() {
        return this == IN_LONG_SAVE || this == STARVED || this == HANGS;
    }
}
