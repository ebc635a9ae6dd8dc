// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.ConfChange;
import io.jangada.raftnode.group.GroupParts;

/** The recovery of one group: this member's own right to vote, what counts of its peers, and the leader's help for them. Immutable. */
public record VotingGroup(GroupParts parts, VotingRight votingRight,
        Acknowledgements acknowledgements, Rejoin rejoin) {

    public long id() {
        return parts.config().group();
    }

    /** Takes the next step if {@code report} names a loss. A late report may name one that is over. Node loop. */
    void help(long peer, Report report) {
        Report.Loss loss = report.losses().get(id());
        if (loss != null && !acknowledgements.isWhole(peer, report)) {
            rejoin.heard(peer, loss, votingRight.state() != VotingRight.State.LOST_DATA);
        }
    }

    /** {@code change} is about to be in force; any thread. */
    public void changing(ConfChange change) {
        Rejoin.token(change).ifPresent(
                token -> acknowledgements.promoted(change.changes().getFirst().nodeId(), token));
    }

    /** {@code change} is applied; any thread. */
    public void changed(ConfChange change) {
        Rejoin.token(change).ifPresent(
                token -> parts.nodeLoop().execute(() -> votingRight.promoted(token)));
    }
}
