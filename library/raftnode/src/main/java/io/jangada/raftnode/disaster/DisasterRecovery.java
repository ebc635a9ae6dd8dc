// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.disaster;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.log.GroupLoader;
import io.jangada.raftnode.log.TailEnd;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.snapshots.StartCheck;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Begins a group again after the loss of its majority, with this member as its only voter. The old state and the old log become the first
 * snapshot.
 *
 * <p>The caller holds the group's lock, and the group does not run. The methods block.
 *
 * @param marksState see {@link StartCheck}
 */
public record DisasterRecovery(GroupData data, RandomGenerator random, StoredGroup stored,
        boolean marksState) {

    private static final Logger LOGGER = System.getLogger(DisasterRecovery.class.getName());

    /**
     * Moves a survivor into a new generation (ADR 30), and commits its whole log. This takes three durable steps:
     *
     * <ol>
     * <li>The host's record ends the old generation. After a crash here, the survivor is fenced like any old member, and needs a new plan.
     * <li>The log gets a term of the new generation beside the old entries, with the survivor's own vote.
     * <li>The next start turns those entries into the first snapshot.
     * </ol>
     * In this order, the uncommitted entries become visible only in the recovered group, never in the old one.
     */
    public void decide(RecoveryPlanner.Plan plan) throws IOException {
        OwnSurvivor survivor = plan.survivor();
        boolean isBeyondLog = survivor.votingRight().isMismatched()
                && plan.last().index() > stored.lastIndex();
        if (!data.generations().of(stored.group()).equals(plan.known())
                || (survivor.group().status().failure().isPresent() && !survivor.isFenced())
                || !survivor.status().get().last().equals(plan.last())
                || !(isBeyondLog || (stored.lastIndex() == plan.last().index()
                        && !survivor.votingRight().isMismatched()))) {
            throw outdated(stored.group());
        }
        data.lossScope().volumes().tie();
        var recovery = new Lineage.Recovery(Generations.of(plan.first().term()), data.memberId(),
                random.nextLong());
        data.generations().decide(stored.group(),
                plan.known().merge(Lineage.ofTerm(plan.last().term())).replacedBy(recovery));
        // The operator has chosen the state, so a log that does not reach it gives way.
        data.writeNow(stored.group(), isBeyondLog,
                isBeyondLog
                        ? new SnapshotMark(plan.last(), survivor.status().get().confState())
                        : stored.mark(),
                new HardState(plan.first().term(), data.memberId(), plan.last().index()));
        data.lossScope().declareNew(stored.group()); // No earlier run can have promised anything in this generation.
        LOGGER.log(Level.WARNING,
                "recovering from quorum loss, with this member as the only voter: " + plan);
    }

    public static IllegalArgumentException outdated(long group) {
        return new IllegalArgumentException("group " + group
                + " has changed on this host since the recovery plan was made, or the plan was made on a different"
                + " host. Start the group. If the group still has no majority, create a new recovery plan");
    }

    /**
     * On a survivor, turns the state after the old log into the first snapshot of the new generation. A start repeats this after a crash.
     * Returns whether this call has written that snapshot from {@code machine}.
     */
    public boolean maybeFinish(GroupConfig config, StateMachine<?> machine) throws IOException {
        EntryId end = new EntryId(stored.mark().id().term(), stored.lastIndex());
        if (!Generations.supersedes(stored.hardState().term(), end)
                || stored.hardState().vote() != data.memberId()) {
            return false;
        }
        long group = stored.group();
        long term = stored.hardState().term();
        SnapshotMark first = data.markAlone(term,
                Generations.stateStart(Generations.of(term)).index());
        SnapshotStore snapshots = data.snapshots().store();
        boolean lacksSnapshot = !snapshots.hasAfter(group, first.index() - 1)
                || snapshots.newest(group).filter(file -> file.id().equals(first.id())).isEmpty();
        if (lacksSnapshot) {
            writeState(config, machine, first);
        }
        data.snapshots().restoreMarks(group).setFirst(); // The state machine still has its position in the old generation.
        data.members().destroyed(group);
        data.ledger().forget(group);
        data.writeNow(group, true, first, new HardState(term, 0, first.index()));
        return lacksSnapshot;
    }

    private void writeState(GroupConfig config, StateMachine<?> machine, SnapshotMark first)
            throws IOException {
        UnaryOperator<Entry> standIn = SessionSearch.standIn(machine);
        StateMachine<?> guarded = new GuardedMachine<>(machine);
        // This calls isPersistent, which a state machine may expect first.
        WorkingState<?> working = data.snapshots().maybeAttach(stored, guarded, random);
        GroupLoader.Loaded loaded = GroupLoader.stopped(config,
                new StartCheck(config, stored, data.snapshots(), guarded, working, null, marksState,
                        null)
                        .plan(),
                stored);
        TailEnd.read(loaded, stored,
                page -> page.skipping(config, standIn).applyTo(guarded, config));
        try (StateSnapshot state = guarded.snapshot()) {
            data.writeSnapshot(stored.group(), first, state);
        }
    }
}
