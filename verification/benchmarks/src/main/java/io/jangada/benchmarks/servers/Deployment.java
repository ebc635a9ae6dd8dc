// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A running cluster with pods, and the lasting connections of its clients. Any failed request throws. Main thread. */
final class Deployment implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final String server;
    private final Cluster cluster;
    private final EventLoop loop;
    private final Compare options;
    private final Pods pods;
    private final List<Connection> connections;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Values, StorageCost> storageCosts = new EnumMap<>(Values.class);

    /** The CPU time of RocksDB's threads, and the writes that caused it. */
    private record StorageCost(long micros, long writes) {
        StorageCost plus(StorageCost other) {
            return new StorageCost(micros + other.micros, writes + other.writes);
        }
    }

    Deployment(String server, Cluster cluster, EventLoop loop, Compare options)
            throws IOException, InterruptedException {
        this.server = server;
        this.cluster = cluster;
        this.loop = loop;
        this.options = options;
        pods = new Pods(options.keys);
        connections = options.target.connect(cluster, loop);
        loop.execute(() -> connections.forEach(connection -> connection.useDeadline(DEADLINE)));
    }

    String server() {
        return server;
    }

    /** Creates all pods. A store that grows merges less than a full one, so {@link #charge} ignores these writes. */
    void create(Values values) throws IOException, InterruptedException {
        fill(values);
    }

    /** Overwrites all pods in random order, and compacts the history. */
    void overwrite(Values values) throws IOException, InterruptedException {
        addStorageCost(values, fill(values), pods.count());
        repeat("the compaction", requests(values).compaction(), 1);
    }

    private Sample fill(Values values) throws IOException, InterruptedException {
        PodRequests requests = requests(values);
        return repeat("the fill", requests.fill(), requests.fillRequests());
    }

    private Sample repeat(String name, Traffic traffic, int count)
            throws IOException, InterruptedException {
        try (Load load = new Load(loop, connections, traffic)) {
            Meter meter = new Meter(cluster.processes());
            return finish(name, meter, load.repeat(count));
        }
    }

    Sample run(Workload workload, Values values, int seconds)
            throws IOException, InterruptedException {
        try (Load load = new Load(loop, connections,
                requests(values).traffic(workload.operation()))) {
            Meter meter = new Meter(cluster.processes());
            Sample sample = finish(workload.text(), meter, load.run(workload, seconds));
            addStorageCost(values, sample, writes(workload) ? sample.tally().answers() : 0);
            return sample;
        }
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
                sample.generator(), sample.residentBytes());
    }

    private static boolean writes(Workload workload) {
        return workload.operation() == Workload.Operation.PUT
                || workload.operation() == Workload.Operation.UPDATE;
    }

    private void addStorageCost(Values values, Sample sample, long writes) {
        storageCosts.merge(values, new StorageCost(sample.members().storageMicros(), writes),
                StorageCost::plus);
    }

    private PodRequests requests(Values values) {
        return new PodRequests(pods, values, options.valueBytes(), random.split());
    }

    private Sample finish(String name, Meter meter, Tally tally)
            throws IOException, InterruptedException {
        if (tally.errors() > 0) {
            throw new IOException(server + " had " + tally.errors() + " error(s) in " + name + ": "
                    + loop.submit(this::failure).sync().getNow());
        }
        meter.awaitRest();
        return meter.sample(tally);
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
