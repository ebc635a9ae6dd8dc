// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of one window, or the medians of several.
 *
 * @param perSecond the number of applied proposals per second
 * @param p50Micros the median latency, from the proposing call to the answer
 * @param p99Micros the latency that one proposal in a hundred exceeds
 * @param cpuMicros the CPU time of the process for each proposal, with all members and the load
 * @param allocatedBytes the allocated bytes on the Java heap for each proposal, by all threads
 */
record Figures(double perSecond, double p50Micros, double p99Micros, double cpuMicros,
        double allocatedBytes) {

    private static final String MARK = "figures";
    private static final int FIELDS = 8;

    /** The line in which a measured process prints its results for {@code point}. */
    String line(Point point) {
        return String.format(Locale.ROOT, "%s %d %d %.3f %.3f %.3f %.3f %.3f", MARK,
                point.payloadBytes(), point.inFlight(), perSecond, p50Micros, p99Micros, cpuMicros,
                allocatedBytes);
    }

    /** The results that a measured process has printed. */
    record Told(Point point, Figures figures) {}

    /** Parses {@code line}; empty if it is other output. */
    static Optional<Told> parse(String line) {
        String[] words = line.strip().split(" ", -1);
        if (words.length != FIELDS || !words[0].equals(MARK)) {
            return Optional.empty();
        }
        double[] values = new double[FIELDS - 1];
        for (int i = 0; i < values.length; i++) {
            values[i] = Double.parseDouble(words[i + 1]);
        }
        return Optional.of(new Told(new Point((int) values[0], (int) values[1]),
                new Figures(values[2], values[3], values[4], values[5], values[6])));
    }

    /**
     * The medians of all values, each computed separately. For an even number of rounds, it is the
     * mean of the two middle values.
     */
    static Figures median(List<Figures> rounds) {
        return new Figures(median(rounds, Figures::perSecond), median(rounds, Figures::p50Micros),
                median(rounds, Figures::p99Micros), median(rounds, Figures::cpuMicros),
                median(rounds, Figures::allocatedBytes));
    }

    private static double median(List<Figures> rounds, ToDoubleFunction<Figures> of) {
        double[] sorted = rounds.stream().mapToDouble(of).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1
                ? sorted[middle]
                : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
