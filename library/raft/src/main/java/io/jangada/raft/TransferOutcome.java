// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/** The core's answer to a request for a transfer of leadership. */
public sealed interface TransferOutcome {
    /**
     * The core has begun the transfer, or sent the request to the leader.
     * {@link RawNode#takeTransferEnds} returns the result, after two election timeouts at the
     * latest.
     *
     * @param leader the leader that handles it
     */
    record Accepted(long leader) implements TransferOutcome {}

    /**
     * The transfer was certainly not begun.
     *
     * @param reason why the request was dropped
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Dropped(DropReason reason, long leader) implements TransferOutcome {}
}
