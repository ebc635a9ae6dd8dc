// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.seed.Chance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A group of a {@link LongRun}, with the voters that the operator wants. */
final class AgingGroup extends SimGroup {
    /** The voters of the valid generation. */
    final Set<Long> voters;
    /** By voter, an index that it has stored and applied. */
    final Map<Long, Long> held = new TreeMap<>();
    private boolean mayHaveRivals;

    AgingGroup(SimCluster cluster, long number, Collection<Long> founders) {
        super(cluster, number, 0, founders, draw(cluster.bed.chance));
        voters = new TreeSet<>(founders);
    }

    private static Settings draw(Chance chance) {
        long snapshotCount = chance.oneOf(List.of(7L, 40L, 100_000L));
        long catchUpEntries = chance.oneOf(List.of(0L, 5_000L));
        return Settings.inMemory(
                config -> config.snapshotCount(snapshotCount).catchUpEntries(catchUpEntries));
    }

    /** Whether an outdated member has recovered the group. If it had not heard of the recovery before, all members stop. */
    boolean mayHaveRivals() {
        return mayHaveRivals;
    }

    boolean mayFence(long host) {
        return mayHaveRivals || outdated().contains(host);
    }

    /** Gives up all other members for {@code survivor}, whose {@code generation} must continue {@code kept}. */
    void recoveredOn(long survivor, int generation, Journal.Sum kept) {
        mayHaveRivals |= outdated().contains(survivor);
        recovered(survivor, voters, generation);
        history().beginsWith(kept);
        voters.clear();
        voters.add(survivor);
        held.clear();
    }

    /** Notes that only the valid generation is left. */
    void cleared() {
        outdated().clear();
        mayHaveRivals = false;
    }

    @Override
    public String toString() {
        return super.toString() + " on " + voters;
    }
}
