// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.DropReason;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.UnknownCause;

/**
 * The results of proposals that were not applied. Immutable.
 *
 * @param <R> the result of a command
 */
public record ProposalEndings<R>() implements PendingProposals.Endings<ProposalResult<R>> {
    @Override
    public ProposalResult<R> refused(DropReason reason, long leader) {
        return new ProposalResult.Refused<>(reason, reason.mayRetry(), leader);
    }

    @Override
    public ProposalResult<R> unknown(UnknownCause cause, long leader) {
        return new ProposalResult.Unknown<>(cause, leader);
    }
}
