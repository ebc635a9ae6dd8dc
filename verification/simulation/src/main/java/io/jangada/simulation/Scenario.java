// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.GroupLimits;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The parameters of a run, which a seed decides: the cluster's size, the members' configuration,
 * and the faults. Immutable.
 *
 * @param seed the seed
 * @param sizes the value of each {@link Size}
 * @param options the configuration of members and clients
 * @param faults the faults that happen
 * @param calm the average time between two faults
 * @param span how long faults happen
 */
public record Scenario(long seed, Map<Size, Integer> sizes, Options options, Set<Fault> faults,
        Duration calm,
        Duration span) {

    private static final int CROWD_MAX = 10;
    private static final Duration MILD_PAUSE_MIN = Duration.ofMillis(20);
    private static final int MILD_RATE = 200;
    /** Leaves most of the processor time to the shards. */
    private static final int RATE_BESIDE_SHARDS = 30;

    /**
     * The configuration of the members' group, and the load by the clients.
     *
     * @param electionTicks ticks without a leader after which a member campaigns
     * @param snapshotCount entries between two snapshots
     * @param catchUpEntries entries kept before a snapshot
     * @param preVote whether members use pre-vote
     * @param leaseReads whether the leader answers reads by its lease
     * @param segmentBytes the size of a log segment
     * @param appendBytesMax the maximum size of the entries in one append
     * @param pause the maximum time between two requests of a client
     * @param keys the number of keys
     */
    public record Options(int electionTicks, long snapshotCount, long catchUpEntries,
            boolean preVote, boolean leaseReads, long segmentBytes, int appendBytesMax,
            Duration pause, int keys) {}

    /**
     * Copies sizes and faults, in the order of their declaration.
     *
     * @throws IllegalArgumentException if a size is too small
     */
    public Scenario {
        Map<Size, Integer> counts = new EnumMap<>(Size.class);
        for (Size size : Size.values()) {
            counts.put(size, size.checked(sizes.getOrDefault(size, size.least())));
        }
        sizes = Collections.unmodifiableMap(counts);
        Set<Fault> ordered = EnumSet.noneOf(Fault.class);
        ordered.addAll(faults);
        faults = Collections.unmodifiableSet(ordered);
    }

    /**
     * Returns the scenario of {@code seed}. The seed chooses some of the {@code allowed} faults.
     */
    public static Scenario of(long seed, Set<Fault> allowed, Duration span) {
        Chance chance = Chance.of(seed, "scenario");
        Set<Fault> chosen = EnumSet.noneOf(Fault.class);
        Chance faults = Chance.of(seed, "faults");
        for (Fault fault : Fault.values()) {
            if (faults.permille(600) && allowed.contains(fault)) {
                chosen.add(fault);
            }
        }
        boolean isMild = Chance.of(seed, "mild").once(8);
        if (isMild) {
            chosen.retainAll(Seeds.MILD_FAULTS); // The promises about time need mild faults.
        }
        Map<Size, Integer> sizes = new EnumMap<>(Size.class);
        sizes.put(Size.VOTERS,
                Math.max(1, 1 + 2 * chance.between(0, 3) - (chance.once(6) ? 1 : 0)));
        if (Seeds.hasShards(seed)) {
            sizes.put(Size.VOTERS, Chance.of(seed, "hosts of shards").between(3, 6));
        }
        sizes.put(Size.LEARNERS, chance.once(3) ? chance.between(1, 3) : 0);
        sizes.put(Size.TICK, chance.between(20, 100));
        int electionTicks = chance.between(5, 15);
        long snapshotCount = chance.between(10, 400);
        long catchUpEntries = chance.between(0, 60);
        boolean preVote = !chance.once(4);
        boolean leaseReads = chance.once(3);
        long segmentBytes = 1L << chance.between(13, 18);
        Chance logs = Chance.of(seed, "logs");
        if (Seeds.hasSmallLogs(seed) || Seeds.hasQuietGroups(seed)) {
            segmentBytes = 1L << logs.between(13, 14); // The log must fill many segments.
        }
        if (Seeds.hasSmallLogs(seed) && !logs.once(3)) {
            catchUpEntries = Seeds.LONG_LOG_ENTRIES;
        }
        Chance crowds = Chance.of(seed, "crowds");
        int together = crowds.once(4) ? crowds.between(2, CROWD_MAX) : 1;
        sizes.put(Size.CROWD, together);
        sizes.put(Size.CLIENTS, Math.max(together, chance.between(1, 8)));
        sizes.put(Size.WATCHERS, Chance.of(seed, "watchers").between(1, 3));
        Chance appends = Chance.of(seed, "appends");
        int appendBytesMax = appends.once(3)
                ? appends.between(1, 2_000)
                : GroupLimits.DEFAULT.appendBytesMax();
        Options options = new Options(electionTicks, snapshotCount, catchUpEntries, preVote,
                leaseReads, segmentBytes, appendBytesMax,
                Duration.ofMillis(chance.between(1, 200)),
                chance.between(1, 30));
        if (isMild && options.pause().compareTo(MILD_PAUSE_MIN) < 0) {
            sizes.put(Size.RATE, MILD_RATE); // No outage slows these clients, so the run would take long.
        }
        if (Seeds.hasShards(seed)) {
            sizes.put(Size.RATE, RATE_BESIDE_SHARDS);
        }
        return new Scenario(seed, sizes, options, chosen,
                Duration.ofMillis(chance.between(200, 5_000)), span);
    }

    /** The value of {@code size}. */
    public int count(Size size) {
        return sizes.getOrDefault(size, 0);
    }

    /**
     * Returns the same scenario with {@code count} for {@code size}.
     *
     * @throws IllegalArgumentException if {@code count} is too small
     */
    public Scenario with(Size size, int count) {
        Map<Size, Integer> changed = new EnumMap<>(sizes);
        changed.put(size, count);
        return new Scenario(seed, changed, options, faults, calm, span);
    }

    /** Returns the same scenario with these faults. */
    public Scenario withFaults(Set<Fault> only) {
        return new Scenario(seed, sizes, options, only, calm, span);
    }

    /** Returns the same scenario with faults that happen for {@code time}. */
    public Scenario withSpan(Duration time) {
        return new Scenario(seed, sizes, options, faults, calm, time);
    }
}
