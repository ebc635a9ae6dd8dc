// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.creation.Remains;
import io.jangada.raftnode.log.GroupLoader;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.log.TailEnd;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.StoredGroup;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Begins a group again after the loss of its majority, with this member as its only voter. The old state and the old log become the first
 * snapshot. They come from this host's own files, for a recovery in place, or from an export.
 *
 * <p>The caller holds the group's lock, and the group does not run. The methods block.
 */
record DisasterRecovery(OpenHost host, GroupData data, StoredGroup stored) {

    private static final Logger LOGGER = Loggers.named("RaftHost");
    private static final Logger EXPORT_LOGGER = Loggers.named("NewGroup");
    /** The least gap: 100,000 entries a second need four months to fill it. */
    private static final long GAP_MIN = 1L << 40;
    private static final long GAP_MAX = 1L << 44;

    /**
     * Moves a survivor into a new generation (ADR 30), and commits its whole log. This takes three durable steps:
     *
     * <ol>
     * <li>The host's record ends the old generation. After a crash here, the survivor is fenced like any old member, and needs a new plan.
     * <li>The log gets a term of the new generation beside the old entries, with the survivor's own vote.
     * <li>The next start turns those entries into the first snapshot.
     * </ol>
     */
    void decide(RecoveryPlanner.Plan plan) throws IOException {
        RunningNode<?> node = plan.node();
        if (!host.generations.of(stored.group()).equals(plan.known())
                || (node.group().status().failure().isPresent() && !node.isFenced())
                || !node.status().last().equals(plan.last())
                || stored.lastIndex() != plan.last().index()) {
            throw outdated(stored.group());
        }
        var recovery = new Lineage.Recovery(Generations.of(plan.first().term()), data.memberId(),
                host.settings.random().nextLong());
        host.generations.decide(stored.group(),
                plan.known().merge(Lineage.ofTerm(plan.last().term())).replacedBy(recovery));
        data.writeNow(stored.group(), false, stored.mark(),
                new HardState(plan.first().term(), data.memberId(), stored.lastIndex()));
        host.lossScope.declareNew(stored.group()); // No earlier run can have promised anything in this generation.
        LOGGER.log(Level.WARNING,
                "recovering from quorum loss, with this member as the only voter: " + plan);
    }

    static IllegalArgumentException outdated(long group) {
        return new IllegalArgumentException("group " + group
                + " has changed on this host since the recovery plan was made, or the plan was made on a different"
                + " host. Start the group. If the group still has no majority, create a new recovery plan");
    }

    /** On a survivor, turns the state after the old log into the first snapshot of the new generation. A start repeats this after a crash. */
    void maybeFinish(GroupConfig config, StateMachine<?> machine) throws IOException {
        EntryId end = new EntryId(stored.mark().id().term(), stored.lastIndex());
        if (!Generations.supersedes(stored.hardState().term(), end)
                || stored.hardState().vote() != data.memberId()) {
            return;
        }
        long group = stored.group();
        long term = stored.hardState().term();
        SnapshotMark first = markAlone(term, Generations.stateStart(Generations.of(term)).index());
        SnapshotStore snapshots = host.snapshots.store();
        if (!snapshots.hasAfter(group, first.index() - 1)
                || snapshots.newest(group).filter(file -> file.id().equals(first.id()))
                        .isEmpty()) {
            writeState(config, machine, first);
        }
        host.storedMembers.destroyed(group);
        host.ledger.forget(group);
        data.writeNow(group, true, first, new HardState(term, 0, first.index()));
    }

    private void writeState(GroupConfig config, StateMachine<?> machine, SnapshotMark first)
            throws IOException {
        UnaryOperator<Entry> standIn = SessionSearch.standIn(machine);
        StateMachine<?> guarded = new GuardedMachine<>(machine);
        // This calls isPersistent, which a state machine may expect first.
        host.snapshots.maybeAttach(stored, guarded, host.settings.random());
        GroupLoader.Loaded loaded = GroupLoader.stopped(config, guarded,
                host.snapshots.store(),
                (resets, mark, hardState) -> data.writeNow(stored.group(), resets, mark, hardState),
                stored);
        TailEnd.read(loaded, stored,
                page -> page.skipping(config, standIn).applyTo(guarded, config));
        try (StateSnapshot state = guarded.snapshot()) {
            data.writeSnapshot(stored.group(), first, state);
        }
    }

    /**
     * Applies {@code export}, and lets a new group's log begin with the result. One member begins, and the others get its state: so no two
     * members of the group can begin from different exports.
     *
     * <p>The new log begins far beyond the export's end. The old group may have gone on after the export, and its indexes live on outside, as
     * the IDs of sessions for example. A client of such a session must find it expired, and not find another client's. The gap has a random
     * part, because the same export may begin one group after the other.
     *
     * @return the position of the first snapshot
     */
    EntryId beginFrom(Path export, GroupConfig config, StateMachine<?> machine) throws IOException {
        StateMachine<?> guarded = GuardedMachine.of(machine, SessionSearch.in(machine).orElse(null));
        UnaryOperator<Entry> standIn = SessionSearch.standIn(machine);
        if (config.members().size() > 1) {
            throw new IllegalArgumentException(
                    "a group that is restored from an export must start with one"
                            + " member, but GroupConfig.members has "
                            + config.members().size()
                            + ": start the others with GroupStart.JOIN, and add them");
        }
        SnapshotMark first = new ExportFile(host.snapshots.disk(), export)
                .read((head, state) -> firstSnapshot(head, state, config, guarded, standIn));
        data.writeNow(config.group(), false, first,
                new HardState(first.id().term(), 0, first.index()));
        return first.id();
    }

    private SnapshotMark firstSnapshot(ExportFile.Head head, InputStream exported,
            GroupConfig config, StateMachine<?> machine, UnaryOperator<Entry> standIn)
            throws IOException {
        if (head.clusterId() == host.settings.identity().clusterId()) {
            throw new IllegalArgumentException("the export and this host both have cluster ID "
                    + Long.toHexString(head.clusterId())
                    + ": give the host a new cluster ID, which keeps"
                    + " the old members out of the new group");
        }
        LogTail tail = head.tail().skipping(config, standIn);
        long term = Generations.inFirstRange(tail.last().term());
        // An interrupted attempt leaves a snapshot of this term. A group that has run from it has a higher one.
        if (host.snapshots.store().newest(config.group())
                .filter(file -> file.id().term() != term || file.id().index() < GAP_MIN)
                .isPresent()) {
            throw Remains.inTheWay(config.group());
        }
        // An interrupted attempt may also leave the export's own state as a save.
        if (host.snapshots.lastSave(config.group()).filter(Generations::isPastStart)
                .filter(id -> !id.equals(tail.base().last())).isPresent()) {
            throw Remains.inTheWay(config.group());
        }
        host.snapshots.maybeAttach(stored, machine, host.settings.random());
        // A state machine may rely on these two calls coming first.
        boolean isPersistent = machine.isPersistent();
        AppliedState unusedState = machine.recover();
        var saved = new BufferedInputStream(exported);
        saved.mark(1);
        boolean isEmpty = saved.read() < 0;
        saved.reset();
        if (isEmpty && Generations.isEmptyStart(tail.base().last()) && !isPersistent) {
            machine.initialize(tail.base()); // The group had failed before its first snapshot.
        } else {
            machine.restore(tail.base(), saved);
        }
        tail.applyTo(machine, config);
        SnapshotMark first = markAlone(term,
                tail.last().index() + host.settings.random().nextLong(GAP_MIN, GAP_MAX));
        host.snapshots.store().deleteBefore(config.group(), Long.MAX_VALUE); // Left by an interrupted attempt.
        try (StateSnapshot state = machine.snapshot()) {
            data.writeSnapshot(config.group(), first, state);
        }
        EXPORT_LOGGER.log(
                host.bursts.of(Level.INFO, "restoring group from an export", config.group()),
                "restoring group from an export group=" + config.group()
                        + " oldCluster=" + Long.toHexString(head.clusterId()) + " oldGroup="
                        + head.group() + " oldLast=" + tail.last() + " index=" + first.index());
        return first;
    }

    private SnapshotMark markAlone(long term, long index) {
        return new SnapshotMark(new EntryId(term, index),
                ConfState.ofVoters(List.of(data.memberId())));
    }
}
