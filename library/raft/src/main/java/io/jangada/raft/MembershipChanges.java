// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;
import io.jangada.raft.Replicator.Empty;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.confchange.internal.Changed;
import io.jangada.raft.confchange.internal.Changer;
import io.jangada.raft.confchange.internal.ConfChangeException;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.tracker.Progress;
import java.util.List;
import java.util.Optional;

/**
 * Changes the membership, in simple and joint steps (Raft thesis 4; etcd raft: applyConfChange,
 * switchToConfig). A change comes into force when it is applied, not when it is logged. Belongs to
 * the core's thread.
 */
final class MembershipChanges {
    /** The result of restoring a snapshot. */
    enum Restore {
        RESTORED, IGNORED, MALFORMED
    }

    private final Raft raft;
    /**
     * While the log {@linkplain RaftLog#isRestoring restores a snapshot}, the configuration of the
     * state machine, which still applies entries from before the snapshot.
     */
    private Changed replaced = Changed.NOBODY;

    MembershipChanges(Raft raft) {
        this.raft = raft;
    }

    boolean hasConfChange(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).type() != EntryType.NORMAL) {
                return true;
            }
        }
        return false;
    }

    boolean canDecode(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.type() != EntryType.NORMAL && decode(entry).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    Optional<ConfChange> decode(Entry entry) {
        return ConfChangeCodec.decode(entry.type(), entry.data());
    }

    /** The reason why the leader cannot append {@code change} now; empty if it can. */
    Optional<ConfChangeRefusal> refusal(ConfChange change, long pendingConfIndex) {
        long applied = raft.log().applied();
        boolean joint = raft.tracker().config().isJoint();
        boolean leaves = change.changes().isEmpty();
        if (pendingConfIndex > applied) {
            return Optional.of(new ConfChangeRefusal.Pending(pendingConfIndex, applied));
        }
        if (joint && !leaves) {
            return Optional.of(new ConfChangeRefusal.MustLeaveJoint());
        }
        if (!joint && leaves) {
            return Optional.of(new ConfChangeRefusal.NotJoint());
        }
        try {
            Changer.of(raft.tracker(), raft.log().lastIndex()).change(change);
            return Optional.empty();
        } catch (ConfChangeException impossible) {
            return Optional.of(
                    new ConfChangeRefusal.Impossible(String.valueOf(impossible.getMessage())));
        }
    }

    /**
     * Puts {@code change} into force. If a snapshot has overtaken the change, the
     * snapshot's configuration stays in force.
     *
     * @return the configuration that results from {@code change}
     * @throws IllegalArgumentException if the change does not fit; the configuration is then
     *     unchanged
     */
    ConfState apply(ConfChange change) {
        if (!raft.log().isRestoring()) {
            return switchTo(changed(inForce(), change));
        }
        replaced = changed(replaced, change);
        return replaced.config().toConfState();
    }

    private Changed inForce() {
        return new Changed(raft.tracker().config(), raft.tracker().progressMap());
    }

    private Changed changed(Changed from, ConfChange change) {
        try {
            return new Changer(from, raft.log().lastIndex(), raft.config().maxInflightMessages(),
                    raft.config().maxInflightBytes()).change(change);
        } catch (ConfChangeException impossible) {
            throw new IllegalArgumentException(
                    impossible.getMessage() + ": cannot apply the membership change " + change
                            + " to the configuration " + from.config(),
                    impossible);
        }
    }

    /** Empty if no sequence of changes leads to this configuration. */
    private Optional<Changed> restored(ConfState confState, long lastIndex) {
        try {
            Changed restored = Changer.restore(confState, lastIndex,
                    raft.config().maxInflightMessages(), raft.config().maxInflightBytes());
            boolean same = restored.config().toConfState().isEquivalentTo(confState);
            return same ? Optional.of(restored) : Optional.empty();
        } catch (ConfChangeException _) {
            return Optional.empty();
        }
    }

    private ConfState switchTo(Changed changed) {
        raft.tracker().switchTo(changed.config(), changed.progress());
        raft.tracer().switchedConfiguration(raft.tracker().config());
        ConfState confState = raft.tracker().config().toConfState();
        if (raft.role() instanceof Leader leader) {
            react(leader, confState);
        }
        return confState;
    }

    private void react(Leader leader, ConfState confState) {
        Progress own = raft.progress(raft.id());
        if ((own == null || own.isLearner()) && raft.config().stepDownOnRemoval()) {
            raft.becomeFollower(raft.term(), 0);
            return;
        }
        // With a smaller quorum, reads and entries may already be confirmed.
        leader.reads().giveLeaseUp();
        leader.reads().release();
        if (own == null || own.isLearner() || confState.voters().isEmpty()) {
            return;
        }
        if (leader.maybeCommit()) {
            raft.replicator().broadcastAppend(Empty.SEND);
        } else {
            // A new peer gets the commit index at once, not only with the next heartbeat.
            raft.replicator().broadcastAppend(Empty.SKIP);
        }
        long target = leader.transfer().target();
        if (target != 0 && !raft.tracker().config().isVoter(target)) {
            leader.abandonTransfer(TransferEnd.Result.TARGET_REMOVED);
        }
    }

    /**
     * Proposes to leave a joint configuration, once the change that began it is applied and no
     * transfer is in progress. The proposal raises the pending index, so the leader makes it only
     * once.
     */
    void maybeLeaveJoint(long applied) {
        if (!raft.tracker().config().autoLeave()
                || !(raft.role() instanceof Leader leader)
                || applied < leader.proposals().pendingConfIndex()) {
            return;
        }
        var leave = new ConfChange.V2(ConfChangeTransition.AUTO, List.of(), Bytes.EMPTY);
        Entry entry = Entry.proposed(leave.entryType(), Bytes.EMPTY);
        switch (raft.propose(new Message.Propose(raft.id(), raft.id(), List.of(entry)))) {
            case ProposeOutcome.Appended _ -> raft.tracer()
                    .leavingJoint(raft.tracker().config());
            case ProposeOutcome.Forwarded _ -> throw new InvariantViolation(
                    "member " + raft.id() + " forwarded a proposal although it is the leader");
            case ProposeOutcome.Dropped _ -> raft.tracer()
                    .leavingJointDropped(raft.tracker().config());
        }
    }

    /** Replaces the log and the configuration with {@code snapshot}, if the snapshot is newer. */
    Restore restore(Snapshot snapshot) {
        RaftLog log = raft.log();
        if (snapshot.index() <= log.committed()) {
            return Restore.IGNORED;
        }
        ConfState confState = snapshot.confState();
        if (!contains(confState)) {
            raft.tracer().snapshotWithoutMember(snapshot.id());
            return Restore.IGNORED;
        }
        if (log.matches(snapshot.id())) {
            log.commitTo(snapshot.index());
            raft.tracer().fastForwardedToSnapshot(log.committed(), log.last(), snapshot.id());
            return Restore.IGNORED;
        }
        Optional<Changed> restored = restored(confState, snapshot.index());
        if (restored.isEmpty()) {
            return Restore.MALFORMED;
        }
        if (!log.isRestoring()) {
            replaced = inForce();
        }
        log.restore(snapshot);
        switchTo(restored.get());
        Progress own = raft.progress(raft.id());
        if (own != null) {
            own.maybeUpdate(own.next() - 1);
        }
        raft.tracer().restoredSnapshot(log.committed(), log.last(), snapshot.id());
        return Restore.RESTORED;
    }

    private boolean contains(ConfState confState) {
        Long self = raft.id();
        return confState.voters().contains(self) || confState.learners().contains(self)
                || confState.votersOutgoing().contains(self);
    }

    /**
     * Sets the first configuration.
     *
     * @throws InvariantViolation if the configuration from storage is invalid
     */
    void start(ConfState confState) {
        switchTo(restored(confState, raft.log().lastIndex()).orElseThrow(
                () -> new InvariantViolation("the stored configuration is invalid: " + confState)));
    }
}
