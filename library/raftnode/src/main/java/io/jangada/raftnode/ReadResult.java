// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;

/**
 * The answer to whether the caller may now serve a linearizable read from this member's state (Raft
 * thesis 6.4).
 */
public sealed interface ReadResult {

    /**
     * The state machine has applied all entries that were committed when the read began.
     *
     * @param index the state machine has applied at least the entries up to this index
     */
    record Ready(long index) implements ReadResult {}

    /**
     * No quorum confirmed the read in time, or the member stops. It is safe to read again.
     *
     * @param reason why
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused(DropReason reason, long leader) implements ReadResult {}
}
