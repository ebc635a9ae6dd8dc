// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The part of a group that repairs its members: this member after a loss, and the peers while it leads. Belongs to the node loop.
 *
 * @param rejoin repairs the peers
 * @param fileWork runs the tasks that write files
 */
public record GroupRepair(Group group, Inbox inbox, Fence fence, VotingRight votingRight,
        Rejoin rejoin, Bindings bindings,
        Executor fileWork) implements GroupPart, Snapshots.Repair {

    private static final Logger LOGGER = System.getLogger(GroupRepair.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Takes the next step of the repair if {@code report} names a loss. */
    public void maybeRepair(long peer, GroupReport report) {
        Report.Loss loss = report.loss();
        if (loss != null) {
            rejoin.receiveLoss(peer, loss, votingRight.state() != VotingRight.State.LOST_DATA);
        }
    }

    /** Called once {@code change}, of the entry {@code id}, is in force. The bindings already have it. */
    public void changed(EntryId id, ConfChange change) {
        rejoin.changed(id, change);
        votingRight.advance();
        if (!bindings.isSaved()) { // Now, since a snapshot cannot wait for free space.
            saveBindings();
        }
    }

    /** Lets this leader hear a refusal by {@link FirstEntries}. The core ignores one for an index that the peer has acknowledged before. Any thread. */
    public void startRefused(long peer, long index) {
        inbox.post(() -> {
            Progress progress = group.core().status().progress().get(peer);
            if (progress != null && index > 0 && progress.match() == index) {
                group.node().step(new LocalEvent.PeerForgot(peer));
            }
        });
    }

    /** Lets the group follow the {@link VotingRight}. */
    public void votingRightChanged(boolean votes) {
        group.votingRightChanged(votes);
        // A member that keeps its data no longer hears its leader, so it must refuse requests instead of forwarding them.
        if (votingRight.hasData(group.core().basicStatus().last()) && keepsData()) {
            group.node().forgetLeader();
        }
    }

    @Override
    public boolean keepsData() {
        return votingRight.step().hasOldLog();
    }

    @Override
    public boolean admits(Snapshot snapshot) {
        return votingRight.admits(snapshot);
    }

    /** Stops the group if the {@link Fence} rules its log out. Any thread. */
    public void maybeFence() {
        fence.verdict(group.node().status().last()).ifPresent(inbox::fail);
    }

    /** Takes this member's binding from the answer of {@code peer}, whose log is durable up to {@code peerLog}. */
    void peerBinds(long peer, Binding binding, EntryId peerLog) {
        if (fence.isOwn(binding.at().term()) && !group.isStopped()) {
            if (votingRight.maybeBeginRepair(binding)) {
                inbox.post(new GroupEvent.Demoted(peer, binding));
            }
            bindings.learn(group.memberId(), binding);
            if (votingRight.state() != VotingRight.State.LOST_DATA
                    && binding.logId() > bindings.ownLogId()
                    && OlderBindings.hasMissedClearing(binding, peerLog, ownBinding())) {
                bindings.claim(binding);
                saveBindings();
            }
            votingRight.advance();
        }
    }

    Binding ownBinding() {
        return bindings.of(group.memberId());
    }

    /** Makes the bindings durable in the background. */
    public void saveBindings() {
        long token = votingRight.state() == VotingRight.State.REPAIRED ? votingRight.token() : 0;
        fileWork.execute(() -> {
            try {
                bindings.save();
                inbox.post(() -> votingRight.bindingsSaved(token));
            } catch (IOException failed) {
                Level level = failed instanceof DiskFullException ? Level.DEBUG : Level.WARNING; // The log reports a full disk.
                LOGGER.log(group.level(level, "cannot record the repair of a member on disk"),
                        "cannot record the repair of a member on disk; retrying every second group="
                                + group.id() + " error=" + failed);
                inbox.schedule(this::saveBindings, RETRY_NANOS);
            }
        });
    }

    @Override
    public void tick(long nowTick) {
        rejoin.tick(nowTick);
    }

    @Override
    public boolean isIdle() {
        return rejoin.isIdle();
    }

    @Override
    public void leaderChanged(long leader) {
        rejoin.leaderChanged();
    }

    /**
     * Handles the leader of a rival: a group with the same number that other members have begun separately. Both groups would acknowledge
     * writes, so this member stops its group or logs an error.
     *
     * @param knewLostRun whether that leader has named a run that this member has lost
     */
    void rivalHeard(Member leader, boolean knewLostRun) {
        if (knewLostRun && ownBinding().equals(Binding.NONE)) {
            votingRight.lost(
                    "this member used to run on a different data directory, according to the group's leader %x"
                            .formatted(leader.id()));
        }
        if (votingRight.isLeftBehind()) {
            inbox.fail(new LeftBehindException(group.memberId(), group.id(), leader));
        } else if (group.leads() && votingRight.hasAnswerOf(leader.id())
                && !group.status().hasHeardRival()) {
            group.rivalHeard();
            LOGGER.log(group.level(Level.ERROR, "there are two groups of one number"),
                    "there are two groups of this number, and both accept writes (split brain): member {1} leads"
                            + " a group alone, and member {2} leads other members. Decide which side to keep. On the"
                            + " side that you give up, export the group, because that side has the only copy of its"
                            + " writes. Then destroy this group on that side, start it with GroupStart.JOIN and an"
                            + " empty state, and have the remaining leader add those members group={0,number,#}",
                    group.id(), Long.toHexString(group.memberId()), Long.toHexString(leader.id()));
        }
    }
}
