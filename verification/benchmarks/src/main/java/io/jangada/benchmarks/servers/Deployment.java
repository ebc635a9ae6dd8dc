// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A running cluster with pods, and the lasting connections of its clients. Any failed request throws. For one thread at a time. */
final class Deployment implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final String server;
    private final Cluster cluster;
    private final EventLoop loop;
    private final Compare options;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Values, StorageCost> storageCosts = new EnumMap<>(Values.class);
    private Pods pods = new Pods(0);
    private List<Integer> targets = List.of();
    private List<Connection> connections = List.of();

    /** The CPU time of RocksDB's threads, and the writes that caused it. */
    private record StorageCost(long micros, long writes) {
        StorageCost plus(StorageCost other) {
            return new StorageCost(micros + other.micros, writes + other.writes);
        }
    }

    Deployment(String server, Cluster cluster, EventLoop loop, Compare options) {
        this.server = server;
        this.cluster = cluster;
        this.loop = loop;
        this.options = options;
    }

    String server() {
        return server;
    }

    /** Grows the store to {@code podCount} pods. A store that grows merges less than a full one, so {@link #charge} ignores these writes. */
    void create(int podCount, Values values) throws IOException, InterruptedException {
        pods = new Pods(podCount);
        fill(values);
    }

    /** Overwrites all pods in random order, and compacts the history. */
    void overwrite(Values values) throws IOException, InterruptedException {
        addStorageCost(values, fill(values), pods.count());
        repeat("the compaction", requests(values).compaction(), 1);
    }

    /** Overwrites all pods {@code times} times, and keeps their history. */
    void age(Values values, int times) throws IOException, InterruptedException {
        for (int i = 0; i < times; i++) {
            fill(values);
        }
    }

    private Sample fill(Values values) throws IOException, InterruptedException {
        PodRequests requests = requests(values);
        return repeat("the fill", requests.fill(), requests.fillRequests());
    }

    private Sample repeat(String name, Traffic traffic, int count)
            throws IOException, InterruptedException {
        try (Load load = new Load(loop, connections(), traffic)) {
            Meter meter = new Meter(cluster.processes());
            return meter.sampleAtRest(checked(name, load.repeat(count)));
        }
    }

    Sample run(Workload workload, Values values, int seconds)
            throws IOException, InterruptedException {
        try (Load load = new Load(loop, connections(),
                requests(values).traffic(workload.operation()))) {
            Meter meter = new Meter(cluster.processes());
            Tally tally = checked(workload.text(), load.run(workload, seconds));
            Sample sample = workload.isLight() ? meter.sample(tally) : meter.sampleAtRest(tally);
            if (!workload.operation().needsSmallStore()) {
                addStorageCost(values, sample, writes(workload) ? sample.tally().answers() : 0);
            }
            return sample;
        }
    }

    /* The clients of the leader follow it after an election. */
    private List<Connection> connections() throws IOException, InterruptedException {
        List<Integer> current = options.target.members(cluster);
        if (!current.equals(targets)) {
            close();
            targets = current;
            connections = options.target.connect(cluster, loop);
            connections.forEach(connection -> loop.execute(() -> connection.useDeadline(DEADLINE)));
        }
        return connections;
    }

    /**
     * Gives a run of writes the mean cost of RocksDB's flushes and merges, in place of its own. These come seldom, so a median of short
     * runs would leave them out. Call it after the last run with {@code values}.
     */
    Sample charge(Workload workload, Values values, Sample sample) {
        StorageCost cost = storageCosts.get(values);
        if (cost == null || !writes(workload)) {
            return sample;
        }
        return new Sample(sample.tally(),
                sample.members()
                        .withStorageMicros(cost.micros * sample.tally().answers() / cost.writes),
                sample.generator(), sample.memory());
    }

    private static boolean writes(Workload workload) {
        return workload.operation() == Workload.Operation.PUT
                || workload.operation() == Workload.Operation.WATCH
                || workload.operation() == Workload.Operation.UPDATE;
    }

    private void addStorageCost(Values values, Sample sample, long writes) {
        storageCosts.merge(values, new StorageCost(sample.members().storageMicros(), writes),
                StorageCost::plus);
    }

    private PodRequests requests(Values values) {
        return new PodRequests(pods, values, options.valueBytes(), random.split());
    }

    private Tally checked(String name, Tally tally)
            throws IOException, InterruptedException {
        if (tally.errors() > 0) {
            throw new IOException(server + " had " + tally.errors() + " error(s) in " + name + ": "
                    + loop.submit(this::failure).sync().getNow());
        }
        return tally;
    }

    private String failure() {
        return connections.stream().flatMap(connection -> connection.firstFailure().stream())
                .findFirst().orElse("responses or events are missing");
    }

    /** Closes the connections; the cluster keeps running. */
    @Override
    public void close() {
        connections.forEach(Connection::close);
    }
}
