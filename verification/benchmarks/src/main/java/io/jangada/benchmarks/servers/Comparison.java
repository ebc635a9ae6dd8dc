// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs the workloads on one cluster of each server. The clusters take turns, so a change in the machine's speed meets them all. Main
 * thread.
 */
final class Comparison {
    private static final int WARM_UP_STEP_SECONDS = 3;

    private final Compare options;
    private final List<Program> programs;
    private final Path home;
    private final Results results;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1,
            EpollIoHandler.newFactory());

    /** A cluster with its part of a workload. */
    private record Side(Results.Row row, Cluster cluster, Traffic traffic) {}

    Comparison(Compare options, List<Program> programs, Path home,
            Results results) {
        this.options = options;
        this.programs = programs;
        this.home = home;
        this.results = results;
    }

    /** Call it once. */
    void run() throws IOException, InterruptedException {
        List<Workload> warm = options.workloads().stream()
                .filter(one -> one.operation() != Workload.Operation.FIRST).toList();
        try {
            for (int members : options.sizes) {
                if (warm.size() < options.workloads().size()) {
                    compareFirstSeconds(members);
                }
                if (!warm.isEmpty()) {
                    compareWarm(members, warm);
                }
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private void compareFirstSeconds(int members) throws IOException, InterruptedException {
        for (int run = 1; run <= options.runs; run++) {
            for (Program program : programs) {
                try (Cluster cluster = cluster(program, members, 0)) {
                    cluster.startAll();
                    results.addRun(new Results.Row(members, "first-5-s:1", program.name()), run,
                            jsonPuts(cluster, 5));
                    results.addRun(new Results.Row(members, "next-10-s:1", program.name()), run,
                            jsonPuts(cluster, 10));
                }
            }
        }
    }

    private Sample jsonPuts(Cluster cluster, int seconds) throws IOException, InterruptedException {
        Meter meter = new Meter(cluster.processes());
        return meter.sample(JsonPuts.run(cluster.httpUrl(0), seconds, home.resolve("puts")));
    }

    private void compareWarm(int members, List<Workload> workloads)
            throws IOException, InterruptedException {
        Map<String, Cluster> clusters = new LinkedHashMap<>();
        try (Distance distance = new Distance()) {
            Certificates tls = options.isDeployed ? new Certificates(home) : null;
            for (Program program : programs) {
                Cluster cluster = cluster(program, members, clusters.size());
                clusters.put(program.name(), cluster);
                if (tls != null) {
                    cluster.useTls(tls);
                }
                if (!options.roundTripsMillis.isEmpty()) {
                    cluster.separateBy(distance);
                }
                cluster.startAll();
            }
            if (tls == null) {
                comparePlain(clusters, members, workloads);
            } else if (options.controlPlaneSeconds > 0) {
                new ControlPlaneComparison(options, clusters, results).run(home, tls);
            } else {
                new DeployedComparison(options, members, results, distance).run(clusters,
                        loops.next());
            }
        } finally {
            for (Cluster cluster : clusters.values()) {
                cluster.close();
            }
        }
    }

    private void comparePlain(Map<String, Cluster> clusters, int members, List<Workload> workloads)
            throws IOException, InterruptedException {
        for (Workload workload : workloads) {
            List<Side> sides = new ArrayList<>();
            clusters.forEach((server, cluster) -> sides
                    .add(new Side(new Results.Row(members, workload.text(), server), cluster,
                            Traffic.of(workload.operation(), options.valueBytes()))));
            compare(sides, workload);
        }
    }

    private Cluster cluster(Program program, int members, int number) throws IOException {
        Cluster cluster = program.cluster(home,
                options.basePort + number * members * Cluster.PORTS_PER_MEMBER, members,
                options.flags);
        if (options.isHttpSeparate) {
            cluster.separateHttp();
        }
        return cluster;
    }

    private void compare(List<Side> sides, Workload workload)
            throws IOException, InterruptedException {
        for (Side side : sides) {
            List<Connection> connections = options.target.connect(side.cluster, loops.next());
            try (Load load = new Load(loops.next(), connections, side.traffic)) {
                load.preload();
            } finally {
                connections.forEach(Connection::close);
            }
            warmUp(side, workload);
        }
        for (int run = 1; run <= options.runs; run++) {
            for (Side side : sides) {
                results.addRun(side.row, run,
                        load(side, workload, options.seconds()));
            }
        }
    }

    /* Each step has new connections, as each run has. Otherwise the first run would reach code that is not compiled. */
    private void warmUp(Side side, Workload workload) throws IOException, InterruptedException {
        boolean isWarm = false;
        for (int seconds = 0; seconds < options.warmUpSeconds()
                || (!isWarm && seconds < options.settleSeconds); seconds += WARM_UP_STEP_SECONDS) {
            Sample step = load(side, workload, WARM_UP_STEP_SECONDS);
            results.addWarmUp(side.row, step);
            isWarm = step.isWarm();
        }
    }

    private Sample load(Side side, Workload workload, int seconds)
            throws IOException, InterruptedException {
        List<Connection> connections = options.target.connect(side.cluster, loops.next());
        try (Load load = new Load(loops.next(), connections, side.traffic)) {
            Meter meter = new Meter(side.cluster.processes());
            return meter.sampleAtRest(load.run(workload, seconds));
        } finally {
            connections.forEach(Connection::close);
        }
    }
}
