// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The median of a figure of several runs. Stateless. */
public final class Medians {
    private Medians() {}

    /** {@code runs} must not be empty. */
    public static <R> double of(List<R> runs, ToDoubleFunction<R> figure) {
        double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** The ratio of the medians, and the lowest and highest ratio of two runs with the same number. */
    public static <R> String ratio(List<R> runs, List<R> baseline, ToDoubleFunction<R> figure) {
        DoubleSummaryStatistics ratios = IntStream.range(0, runs.size())
                .mapToDouble(run -> figure.applyAsDouble(runs.get(run))
                        / figure.applyAsDouble(baseline.get(run)))
                .summaryStatistics();
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)",
                of(runs, figure) / of(baseline, figure), ratios.getMin(), ratios.getMax());
    }
}
