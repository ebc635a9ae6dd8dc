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
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Moves a group that has lost its majority into a new generation, on the survivor and on the old members (ADR 30). On each, one record of
 * the log decides it: a hard state with a term of the new generation, beside the entries of the old one. The survivor has voted for itself
 * there. The caller holds the group's lock, and the group does not run. The methods block.
 */
record RecoveryInPlace(OpenHost host, GroupData data, StoredGroup stored) {

    private static final Logger LOGGER = Loggers.named("RaftHost");

    /** Whether the entries belong to a generation that a recovery has replaced. */
    boolean isSuperseded() {
        return Generations.supersedes(stored.hardState().term(),
                new EntryId(stored.mark().id().term(), stored.lastIndex()));
    }

    /** Gives the old generation up, and commits the survivor's whole log. */
    void decide(RecoveryPlanner.Plan plan) throws IOException {
        RunningNode<?> node = plan.node();
        if (isSuperseded() || node.group().status().failure().isPresent()
                || !node.status().last().equals(plan.last())
                || stored.lastIndex() != plan.last().index()) {
            throw outdated(stored.group());
        }
        data.writeNow(stored.group(), false, stored.mark(),
                new HardState(plan.first().term(), data.memberId(), stored.lastIndex()));
        LOGGER.log(Level.WARNING, "this member recovers a group alone: " + plan);
    }

    static IllegalArgumentException outdated(long group) {
        return new IllegalArgumentException("group " + group
                + " has changed on this host since the plan was made, or the plan is another host's: start the group, and plan again if it still has no majority");
    }

    /** Keeps an old member from running its generation again. */
    void fence(long term) throws IOException {
        if (!isSuperseded()) {
            data.writeNow(stored.group(), false, stored.mark(),
                    new HardState(term, 0, stored.hardState().commit()));
        }
    }

    /** On a survivor, turns the state after the old log into the first snapshot of the new generation. A start repeats this after a crash. */
    void maybeFinish(GroupConfig config, StateMachine<?> machine) throws IOException {
        if (!isSuperseded() || stored.hardState().vote() != data.memberId()) {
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
