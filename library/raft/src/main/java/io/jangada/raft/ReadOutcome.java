// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/** The core's answer to a request for a read index. */
public sealed interface ReadOutcome {
    /**
     * The core has accepted the read or sent it to the leader. It appears exactly once, in
     * {@link Ready#readStates} or in {@link Ready#droppedReads}. If it was sent, that happens
     * within an election timeout.
     *
     * @param leader the leader that answers it
     */
    record Accepted(long leader) implements ReadOutcome {}

    /**
     * The read was certainly not accepted.
     *
     * @param reason why the read was dropped
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Dropped(DropReason reason, long leader) implements ReadOutcome {}
}
