// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The reason why a group stops on a member that may have written its own history, while the group has continued without it. The member was
 * the only voter on an emptied directory, or on a copy from before the others were added. Or it has formed a majority with other members
 * on such directories. The member cannot tell which history you want, so check first that the leader has your data.
 *
 * <p>The writes of this member's history are not part of the group. {@linkplain RaftNode#export Export} them if you need them. Then
 * {@linkplain RaftHost#destroy destroy} the group here, and start it with {@link GroupStart#JOIN} and an empty state.
 */
public final class LeftBehindException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Member leader;

    /** An exception for {@code member}, which has received a message from {@code leader}. */
    public LeftBehindException(long member, long group, Member leader) {
        super("member " + Long.toHexString(member) + " may have diverged from group " + group
                + ", which is running with other members under leader "
                + Long.toHexString(leader.id())
                + ". The data directory of either this member or that leader was emptied or replaced by an old"
                + " copy. To rejoin: (1) Check that the leader has your data. (2) Export the group here if you need"
                + " the writes that only this member accepted. (3) Then destroy this group on this host, and"
                + " start it with GroupStart.JOIN and an empty state");
        this.leader = leader;
    }

    /** The group's leader, with its addresses if it has sent them. */
    public Member leader() {
        return leader;
    }
}
