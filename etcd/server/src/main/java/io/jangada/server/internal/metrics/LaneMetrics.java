// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.jangada.server.internal.health.LoadNames;
import io.jangada.server.internal.scheduler.Load;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The metrics of the scheduler, all from one moment. Anyone may read metrics, so no label names a client. Thread-safe. */
record LaneMetrics(Supplier<Load> source) implements MultiCollector {
    private static final String PREFIX = "jangada_scheduler_";
    private static final double NANOS_PER_SECOND = 1e9;

    @Override
    public MetricSnapshots collect() {
        Load load = source.get();
        return MetricSnapshots.of(
                gauge(load, "used",
                        "Threads (for read queues) or bytes (for other queues) in use by calls admitted from"
                                + " each request queue. The lane label names the queue.",
                        lane -> (double) lane.used()),
                gauge(load, "capacity",
                        "Threads (for read queues) or bytes (for other queues) available to calls admitted from each"
                                + " request queue. The lane label names the queue.",
                        lane -> (double) lane.capacity()),
                gauge(load, "waiting_calls", "Calls waiting in each request queue.",
                        Load.OfLane::waiting),
                gauge(load, "longest_wait_seconds",
                        "How long the oldest call in each request queue has been waiting.",
                        lane -> lane.longestWaitNanos() / NANOS_PER_SECOND),
                total(load, "wait_seconds",
                        "Total time that calls spent in each request queue, excluding calls"
                                + " that are still waiting.",
                        lane -> lane.waitedNanos() / NANOS_PER_SECOND),
                total(load, "refusals",
                        "Calls and connections refused under overload.",
                        lane -> (double) lane.refusals()),
                CounterSnapshot.builder().name(PREFIX + "rate_limit_refusals")
                        .help("Requests refused by rate limits.")
                        .dataPoint(CounterDataPointSnapshot.builder()
                                .value((double) load.rateRefusals()).build())
                        .build());
    }

    private static MetricSnapshot gauge(Load load, String name, String help,
            ToDoubleFunction<Load.OfLane> figure) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(PREFIX + name).help(help);
        load.lanes().forEach(lane -> gauge.dataPoint(
                GaugeDataPointSnapshot.builder().labels(labels(lane))
                        .value(figure.applyAsDouble(lane)).build()));
        return gauge.build();
    }

    private static MetricSnapshot total(Load load, String name, String help,
            ToDoubleFunction<Load.OfLane> figure) {
        CounterSnapshot.Builder total = CounterSnapshot.builder().name(PREFIX + name).help(help);
        load.lanes().forEach(lane -> total.dataPoint(
                CounterDataPointSnapshot.builder().labels(labels(lane))
                        .value(figure.applyAsDouble(lane)).build()));
        return total.build();
    }

    private static Labels labels(Load.OfLane lane) {
        return Labels.of("lane", LoadNames.label(lane.lane()));
    }
}
