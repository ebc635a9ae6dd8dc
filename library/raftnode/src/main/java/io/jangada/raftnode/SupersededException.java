// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * The reason why a group stops on a member that a {@linkplain RaftHost#recover recovery} has left out. It stops so at each start. Its data
 * stays, and {@link RaftNode#export} saves the writes that the recovery has lost.
 */
public final class SupersededException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** An exception for a member that has heard of the recovered {@code generation} of {@code group}. */
    public SupersededException(long group, int generation) {
        super("another member has recovered group " + group + " as generation " + generation
                + ", without this one: export the group here if you need its last"
                + " writes, destroy it, start it with GroupStart.JOIN and an empty state, and let the leader add this member");
    }
}
