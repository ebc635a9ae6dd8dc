// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;

/** The result of a transfer of leadership. */
public sealed interface TransferResult {

    /**
     * The target is now the leader.
     *
     * @param leader the target
     */
    record Transferred(long leader) implements TransferResult {}

    /**
     * The transfer was not begun.
     *
     * @param reason why
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused(DropReason reason, long leader) implements TransferResult {}

    /**
     * The transfer was begun, but the target did not become the leader in time. It may still do so.
     *
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record TimedOut(long leader) implements TransferResult {}
}
