// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs one scenario for each of many seeds, several at the same time. Immutable.
 *
 * @param firstSeed the first seed
 * @param seeds the number of seeds, at least 1
 * @param limit a limit in real time; after it no further run begins, but the first seed always
 *     runs
 * @param jobs the number of runs at the same time, at least 1
 * @param span the virtual time during which each run injects faults
 * @param allowed the faults that may happen
 * @param sizes sizes that override the seed's choices
 */
public record Campaign(long firstSeed, int seeds, Duration limit, int jobs, Duration span,
        Set<Fault> allowed, Map<Size, Integer> sizes) {

    private static final double HOUR_NANOS = 3.6e12;
    private static final double MINUTE_NANOS = 6e10;

    /**
     * The result of a campaign.
     *
     * @param seeds the number of seeds that were run
     * @param broken the number of seeds that broke a promise
     * @param firstBroken the verdict of the first seed that broke a promise
     * @param marks for each rare point, how often the runs reached it
     * @param simulated the virtual time of the runs that kept every promise
     * @param operations the client requests in these runs
     * @param applied the entries applied in these runs
     * @param took the real time
     */
    public record Result(long seeds, long broken, Optional<Verdict.Broken> firstBroken,
            SortedMap<String, Long> marks, Duration simulated, long operations, long applied,
            Duration took) {
        /** Copies the map. */
        public Result {
            marks = Collections.unmodifiableSortedMap(new TreeMap<>(marks));
        }

        /**
         * Returns one line with the figures.
         *
         * @param worked the CPU time of all processors
         */
        public String summary(Duration worked) {
            double hours = simulated.toNanos() / HOUR_NANOS;
            return String.format(Locale.ROOT,
                    "%d seeds, %d broken: %.2f simulated hours, %d operations, %d entries;"
                            + " %.2f simulated hours a minute, %.2f a minute of one processor",
                    seeds, broken, hours, operations, applied, aMinute(hours, took),
                    aMinute(hours, worked));
        }

        private static double aMinute(double hours, Duration span) {
            return hours * MINUTE_NANOS / Math.max(1, span.toNanos());
        }
    }

    /** The sums over the runs so far. */
    private static final class Sum {
        private final SortedMap<String, Long> marks = new TreeMap<>();
        private Optional<Verdict.Broken> firstBroken = Optional.empty();
        private Duration simulated = Duration.ZERO;
        private long seeds;
        private long broken;
        private long operations;
        private long applied;

        void add(Verdict verdict) {
            seeds++;
            verdict.marks().forEach((name, count) -> marks.merge(name, count, Long::sum));
            switch (verdict) {
                case Verdict.Kept kept -> {
                    simulated = simulated.plus(kept.simulated());
                    operations += kept.operations();
                    applied += kept.applied();
                }
                case Verdict.Broken one -> {
                    broken++;
                    firstBroken = firstBroken.or(() -> Optional.of(one));
                }
            }
        }

        Result result(Duration took) {
            return new Result(seeds, broken, firstBroken, marks, simulated, operations, applied,
                    took);
        }
    }

    /** Throws if an argument is out of bounds. */
    public Campaign {
        allowed = Set.copyOf(allowed);
        sizes = Map.copyOf(sizes);
        sizes.forEach(Size::checked);
        if (seeds < 1 || jobs < 1 || !span.isPositive() || !limit.isPositive()) {
            throw new IllegalArgumentException("seeds, jobs and times must be positive: " + seeds
                    + ", " + jobs + ", " + span + ", " + limit);
        }
    }

    /** Returns the scenario of {@code seed}. */
    public Scenario scenario(long seed) {
        Scenario scenario = Scenario.of(seed, allowed, span);
        for (Map.Entry<Size, Integer> size : sizes.entrySet()) {
            scenario = scenario.with(size.getKey(), size.getValue());
        }
        return scenario;
    }

    /**
     * Runs all seeds. Passes each verdict to {@code told}, in the order of the seeds and in the
     * caller's thread.
     *
     * @param nowNanos returns the real time, for the limit and the figures
     */
    public Result run(Consumer<Verdict> told, LongSupplier nowNanos) {
        long begin = nowNanos.getAsLong();
        var sum = new Sum();
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            Queue<Future<Verdict>> open = new ArrayDeque<>();
            long next = 0;
            do {
                while (next < seeds && open.size() < 2 * jobs
                        && (next == 0 || nowNanos.getAsLong() - begin < limit.toNanos())) {
                    Scenario scenario = scenario(firstSeed + next++);
                    open.add(workers.submit(() -> Simulation.run(scenario)));
                }
                Verdict verdict = await(open.remove());
                told.accept(verdict);
                sum.add(verdict);
            } while (!open.isEmpty());
        }
        return sum.result(Duration.ofNanos(nowNanos.getAsLong() - begin));
    }

    private static Verdict await(Future<Verdict> run) {
        try {
            return run.get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(ended);
        }
    }
}
