// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The reason why a group stops on a member that led it alone: the group has other members, and they
 * have continued without this one. This happens if the member's data directory was emptied, or is a
 * copy from before the others were added. The writes that the member accepted alone are not part of
 * the group. To let it return, start it with empty directories and {@link GroupStart#JOIN}.
 */
public final class LeftBehindException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Member leader;

    /** An exception for {@code member}, which has received a message from {@code leader}. */
    public LeftBehindException(long member, long group, Member leader) {
        super("member " + Long.toHexString(member) + " led group " + group + " alone, but the "
                + "group has other members, led by " + Long.toHexString(leader.id()) + ": the "
                + "data directory was emptied, or is an old copy. Empty it, and let the "
                + "member join the group again");
        this.leader = leader;
    }

    /** The group's leader, with its addresses if it has sent them. */
    public Member leader() {
        return leader;
    }
}
