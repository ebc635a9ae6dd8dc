// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * A counter with many series. It keeps their labels in order, while the library's counters validate and sort them at each scrape.
 * Thread-safe.
 */
final class LabeledCounters implements Collector {
    private final String name;
    private final String help;
    private final Map<Labels, LongSupplier> series = new ConcurrentSkipListMap<>();

    private LabeledCounters(String name, String help) {
        this.name = name;
        this.help = help;
    }

    /** Registers a counter without series. Its {@code name} lacks {@code _total}. */
    static LabeledCounters register(PrometheusRegistry registry, String name, String help) {
        LabeledCounters made = new LabeledCounters(name, help);
        registry.register(made);
        return made;
    }

    /** Adds a series, and returns its count. */
    LongAdder add(Labels labels) {
        LongAdder count = new LongAdder();
        add(labels, count::sum);
        return count;
    }

    /** Adds a series that shows {@code count}. */
    void add(Labels labels, LongSupplier count) {
        series.put(labels, count);
    }

    /* With a name, the registry skips this counter when a caller wants only other metrics. */
    @Override
    @SuppressWarnings("deprecation") // The client of Spring Boot 3.5 has only this method.
    public String getPrometheusName() {
        return name;
    }

    @Override
    public MetricSnapshot collect() {
        CounterSnapshot.Builder all = CounterSnapshot.builder().name(name).help(help);
        series.forEach((labels, count) -> all.dataPoint(CounterDataPointSnapshot.builder()
                .labels(labels).value((double) count.getAsLong()).build()));
        return all.build();
    }
}
