// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.log.GroupRecovery;
import io.jangada.raftnode.log.TailEnd;
import io.jangada.raftnode.loops.GuardedMachine;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Moves a survivor into a new generation (ADR 30), in three durable steps:
 *
 * <ol>
 * <li>The host's record ends the old generation. After a crash here, the survivor is fenced like any old member, and needs a new plan.
 * <li>The log gets a term of the new generation beside the old entries, with the survivor's own vote.
 * <li>The next start turns those entries into the first snapshot.
 * </ol>
 *
 * <p>The caller holds the group's lock, and the group does not run. The methods block.
 */
record RecoveryInPlace(OpenHost host, GroupData data, StoredGroup stored) {

    private static final Logger LOGGER = Loggers.named("RaftHost");

    /** Gives the old generation up, and commits the survivor's whole log. */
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
        LOGGER.log(Level.WARNING, "this member recovers a group alone: " + plan);
    }

    static IllegalArgumentException outdated(long group) {
        return new IllegalArgumentException("group " + group
                + " has changed on this host since the plan was made, or the plan is another host's: start the group, and plan again if it still has no majority");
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
        var first = new SnapshotMark(
                new EntryId(term, Generations.stateStart(Generations.of(term)).index()),
                ConfState.ofVoters(List.of(data.memberId())));
        if (host.snapshots.store().newest(group).filter(file -> file.id().equals(first.id()))
                .isEmpty()) {
            writeState(config, machine, first);
        }
        host.storedMembers.destroyed(group);
        host.ledger.forget(group);
        data.writeNow(group, true, first, new HardState(term, 0, first.index()));
    }

    private void writeState(GroupConfig config, StateMachine<?> machine, SnapshotMark first)
            throws IOException {
        UnaryOperator<Entry> standIn = host.settings.standIn(machine);
        StateMachine<?> guarded = new GuardedMachine<>(machine);
        boolean unusedKind = guarded.isPersistent(); // A state machine may rely on this call coming first.
        GroupRecovery.Recovered recovered = GroupRecovery.stopped(config, guarded,
                host.snapshots.store(),
                (resets, mark, hardState) -> data.writeNow(stored.group(), resets, mark, hardState),
                stored);
        TailEnd.read(recovered, stored,
                page -> page.skipping(config, standIn).applyTo(guarded, config));
        try (StateSnapshot state = guarded.snapshot()) {
            NewGroup.write(host.snapshots.store(), stored.group(), first, state);
        }
    }
}
