// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Histograms whose bounds double, like nearly all of etcd's, for measurements of each request. The highest bit of a value determines its
 * bucket, so counting a value costs only two additions. Thread-safe.
 */
final class DoublingHistogram implements Collector {
    private static final double NANOS_PER_SECOND = 1e9;

    private final String name;
    private final String help;
    private final List<String> labels;
    private final long least;
    private final int bounds;
    private final double unit;
    private final Map<List<String>, Series> series = new ConcurrentHashMap<>();

    /** The series for one combination of labels. */
    final class Series {
        private final LongAdder[] counts = Stream.generate(LongAdder::new).limit(bounds + 1L)
                .toArray(LongAdder[]::new);
        private final LongAdder sum = new LongAdder();

        void observe(long value) {
            observe(value, 1);
        }

        /** Counts {@code value} several times. */
        void observe(long value, long times) {
            int place = value <= 0 ? 0 : Long.SIZE - Long.numberOfLeadingZeros((value - 1) / least);
            counts[Math.min(place, bounds)].add(times);
            sum.add(value * times);
        }

        private HistogramDataPointSnapshot snapshot(Labels of) {
            ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
            double bound = least / unit;
            for (int i = 0; i < bounds; i++) {
                buckets.bucket(bound, counts[i].sum());
                bound *= 2;
            }
            buckets.bucket(Double.POSITIVE_INFINITY, counts[bounds].sum());
            return HistogramDataPointSnapshot.builder().classicHistogramBuckets(buckets.build())
                    .sum(sum.sum() / unit).labels(of).build();
        }
    }

    private DoublingHistogram(String name, String help, long least, int bounds, double unit,
            String... labels) {
        this.name = ExpositionText.registered(name);
        this.help = help;
        this.least = least;
        this.bounds = bounds;
        this.unit = unit;
        this.labels = List.of(labels);
        if (labels.length == 0) {
            series.put(List.of(), new Series());
        }
    }

    /**
     * A histogram in seconds; it observes nanoseconds.
     *
     * @param leastNanos the first bound
     */
    static DoublingHistogram seconds(PrometheusRegistry registry, String name, String help,
            long leastNanos, int bounds, String... labels) {
        DoublingHistogram made = new DoublingHistogram(name, help, leastNanos, bounds,
                NANOS_PER_SECOND, labels);
        registry.register(made);
        return made;
    }

    /** A histogram of whole numbers; the first bound is 1. */
    static DoublingHistogram numbers(PrometheusRegistry registry, String name, String help,
            int bounds) {
        DoublingHistogram made = new DoublingHistogram(name, help, 1, bounds, 1);
        registry.register(made);
        return made;
    }

    /** The series with these label values. Frequent callers should keep it. */
    Series of(String... values) {
        return series.computeIfAbsent(List.of(values), _ -> new Series());
    }

    @Override
    public MetricSnapshot collect() {
        HistogramSnapshot.Builder all = HistogramSnapshot.builder().name(name).help(help);
        series.forEach((values, one) -> all.dataPoint(one.snapshot(Labels.of(labels, values))));
        return all.build();
    }
}
