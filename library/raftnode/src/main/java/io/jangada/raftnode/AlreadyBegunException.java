// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The reason why a group stops on a member that starts it as a new group ({@link GroupStart#NEW})
 * with empty directories, although the group already exists without this member. If the member went
 * on, there would be two groups with one number. To let the member join, {@linkplain RaftHost#destroy destroy}
 * the group here, start it with {@link GroupStart#JOIN} and an empty state, and let the group's leader add the member.
 *
 * <p>A founder without entries also stops for this reason if the other founders have begun a later generation of the group. If they run an
 * earlier one, it waits for them, and reports {@link GroupProblem#OUTNUMBERED}.
 */
public final class AlreadyBegunException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    /** An exception for {@code member}; {@code peer} has reported that the group exists. */
    public AlreadyBegunException(long member, long group, long peer) {
        super("group " + group + " was already bootstrapped without member "
                + Long.toHexString(member) + ", according to member " + Long.toHexString(peer)
                + ": destroy this group on this host, start it with "
                + "GroupStart.JOIN and an empty state, and let the group's leader add the member");
    }

    /** An exception whose {@code message} names the cause and the remedy. */
    public AlreadyBegunException(String message) {
        super(message);
    }
}
