// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * How a member starts a group that has no data on its disk. If there is data, the member continues
 * with it.
 */
public enum GroupStart {
    /**
     * The member begins the group together with the other initial members. All of them have the
     * same list of members. On a new directory, it votes only after each of them has answered once: see {@link RaftHost#declareNew}.
     */
    NEW,
    /**
     * The member waits until the members of an existing group add it and send it their state. Its list of members may have only itself.
     * The host stores that the member joins, so a later start with {@link #NEW} joins too. {@link RaftHost#destroy} cancels the join.
     */
    JOIN
}
