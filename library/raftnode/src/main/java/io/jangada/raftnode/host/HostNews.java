// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.checks.Diagnosis;
import io.jangada.raftnode.leadership.NextLeader;
import io.jangada.raftnode.proposals.LostProposals;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.Sleep;
import io.jangada.raftnode.trace.Timeline;

/** Acts on what the host has learned about a group beside Raft's own messages. Belongs to the node loop. */
record HostNews(Group group, Inbox inbox, Sleep sleep, LostProposals lost, GroupRepair repair,
        DataReplacement replacement, Diagnosis diagnosis, Snapshots snapshots,
        Timeline timeline) implements GroupPart {

    void step(GroupEvent.News news) {
        switch (news) {
            case GroupEvent.Unreachable(long peer) -> group.node().reportUnreachable(peer);
            case GroupEvent.PeerGone(long peer) -> gone(peer);
            case GroupEvent.PeerChanged() -> {
                // The group is awake now, and its next tick looks at the peer.
            }
            case GroupEvent.RowChanged(long peer) -> {
                if (sleep.rowChanged(peer)) { // The core first takes what waits for it.
                    inbox.post(() -> sleep.countSilence(peer));
                }
            }
            case GroupEvent.RemovalReported(long peer, long index) -> {
                if (!sleep.isInTouch()) { // The peer repeats a true report.
                    group.removalReported(peer, index);
                }
            }
            case GroupEvent.RemovedBy(long peer) -> group.removedBy(peer);
            case GroupEvent.LossReported(long peer, var report) -> repair.maybeRepair(peer, report);
            case GroupEvent.Demoted(long peer, var demotion) -> replacement.demoted(peer, demotion);
            case GroupEvent.BindingClaimed() -> repair.saveBindings();
            case GroupEvent.VotingRightChanged(boolean votes) -> repair.votingRightChanged(votes);
            case GroupEvent.ApplyChecked check ->
                diagnosis.applyChecked(check, snapshots.isRestoring());
        }
    }

    /* If the peer led, this member looks for a successor. */
    private void gone(long peer) {
        if (peer == group.status().leader()) {
            timeline.leaderGone(peer);
        } else if (group.status().isAsleep()) {
            return;
        }
        lost.gone(peer);
        group.node().reportGone(peer, NextLeader.electionOrder(group.id(), group.health()));
    }

    /** Drops the report of a removal if the group still treats this member as its own. */
    @Override
    public void tick(long nowTick) {
        if (group.status().isRemoved() && sleep.isInTouch()) {
            group.dropRemovalReport();
        }
    }
}
