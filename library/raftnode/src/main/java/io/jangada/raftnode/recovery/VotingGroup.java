// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.group.Fence;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupStatus;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.storage.GroupStorage;
import java.util.Set;

/**
 * The recovery of one group. Immutable.
 *
 * @param votingRight decides whether this member may vote
 * @param acknowledgements decides which acknowledgements of peers count
 * @param rejoin repairs peers while this member leads
 */
public record VotingGroup(Group group, GroupLoop loop, Fence fence, GroupStorage storage,
        VotingRight votingRight, Acknowledgements acknowledgements, Rejoin rejoin) {

    public long id() {
        return group.id();
    }

    public GroupStatus status() {
        return group.status();
    }

    /** See {@link Group#members}. */
    public Set<Long> members() {
        return group.members();
    }

    /** Whether {@code log} is empty, or of this generation of the group. */
    boolean isOwn(EntryId log) {
        return log.term() == 0 || fence.isOwn(log.term());
    }

    /** Whether {@code promise} was made in an earlier generation of the group. Node loop. */
    boolean isOutdated(EntryId promise) {
        return !isOwn(promise) && promise.term() < storage.durable().term();
    }

    /** Takes the next step of the repair if {@code report} names a loss. Node loop. */
    void maybeRepair(long peer, GroupReport report) {
        Report.Loss loss = report.loss();
        if (loss == null) {
            return;
        }
        if (acknowledgements.isIntact(peer, report)) {
            rejoin.receiveRepairedLoss(peer, loss);
        } else {
            rejoin.receiveLoss(peer, loss, votingRight.state() != VotingRight.State.LOST_DATA);
        }
    }

    /**
     * Called just before {@code change} takes effect. If it ends a peer's recovery, that peer's acknowledgements count again. Any thread.
     */
    public void beforeChange(ConfChange change) {
        Rejoin.token(change).ifPresent(
                token -> acknowledgements.promoted(change.changes().getFirst().nodeId(), token));
    }

    /** Called after {@code change} is applied. If it ends this member's recovery, this member votes again. Any thread. */
    public void afterChange(ConfChange change) {
        Rejoin.token(change).ifPresent(token -> loop.execute(() -> votingRight.promoted(token)));
    }
}
