// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raft.ReadOnlyMode;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.seed.Chance;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A group of a {@link RepairRun}, with the voters that the operator wants. */
final class RepairGroup extends SimGroup {
    /** Half of the default, so that a run needs less virtual time. */
    private static final int ELECTION_TICKS = 5;
    private static final List<Integer> OPENING_LIMITS_MILLIS = List.of(0, 30, 300, 600);

    /** The kind of state machines that the groups of a run have. */
    enum States {
        PLAIN, DIRECTORIES, SLOW_TO_OPEN
    }

    /** The voters after the operator's last finished change. A repair must not change them for good. */
    final Set<Long> voters;
    /** The founders that have not applied a leader's entry yet. */
    final Set<Long> founding;
    /** The members that have joined, and were not seen to vote yet. */
    final Set<Long> joining = new TreeSet<>();

    RepairGroup(SimCluster cluster, long number, Collection<Long> founders, States states) {
        super(cluster, number, 0, founders, draw(cluster.bed, states));
        voters = new TreeSet<>(founders);
        founding = new TreeSet<>(founders);
    }

    private static Settings draw(Testbed bed, States states) {
        Chance chance = bed.chance;
        Storage storage = states == States.DIRECTORIES
                ? Storage.DIRECTORY
                : chance.oneOf(List.of(Storage.MEMORY, Storage.DATABASE));
        long snapshotCount = chance.oneOf(List.of(5L, 30L, 100_000L));
        long catchUpEntries = chance.oneOf(List.of(2L, 5_000L));
        ReadOnlyMode reads = chance.oneOf(List.of(ReadOnlyMode.values()));
        bed.tell("the next group has storage=%s snapshotCount=%s catchUpEntries=%s reads=%s"
                .formatted(storage, snapshotCount, catchUpEntries, reads));
        return new Settings(storage,
                states == States.SLOW_TO_OPEN ? chance.oneOf(OPENING_LIMITS_MILLIS) : 0,
                config -> config.snapshotCount(snapshotCount).catchUpEntries(catchUpEntries)
                        .readOnly(reads).electionTimeoutTicks(ELECTION_TICKS));
    }

    @Override
    public String toString() {
        return super.toString() + " of " + voters;
    }
}
