// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

/**
 * The traffic in a {@link Node}'s queues, by the names of etcd's channels (etcd raft: node). Immutable.
 *
 * @param propc the proposals of this member. They also wait while there is no leader
 * @param recvc the messages from other members
 * @param advancec the reports that work from a Ready is done: {@link Node#advance}, or the events of asynchronous storage writes
 */
public record Channels(Channel propc, Channel recvc, Channel advancec) {

    /**
     * The traffic in one queue.
     *
     * @param count the items that have entered it since the node's start
     * @param waitingCount the items that wait in it
     */
    public record Channel(long count, int waitingCount) {}
}
