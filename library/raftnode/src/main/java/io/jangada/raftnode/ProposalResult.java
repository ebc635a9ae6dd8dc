// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.EntryId;

/**
 * The result of a proposal. Propose a command again without further checks only if it was refused:
 * an unknown one may have been applied.
 *
 * @param <R> the state machine's result
 */
public sealed interface ProposalResult<R> {

    /**
     * The command is committed, and this member has applied it.
     *
     * @param id the command's log entry
     * @param result the state machine's result
     */
    record Applied<R>(EntryId id, R result) implements ProposalResult<R> {}

    /**
     * The command is certainly not committed, and never will be.
     *
     * @param reason why
     * @param retry whether the same proposal may succeed later on this member
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused<R>(DropReason reason, boolean retry, long leader) implements ProposalResult<R> {}

    /**
     * The command may have been applied, may be applied later, or never.
     *
     * @param cause why the result is unknown
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Unknown<R>(UnknownCause cause, long leader) implements ProposalResult<R> {}
}
