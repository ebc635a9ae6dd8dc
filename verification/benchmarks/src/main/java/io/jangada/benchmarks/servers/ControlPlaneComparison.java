// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Gives each cluster an idle {@link ControlPlane}, waits, and then measures all clusters at the same time. Main thread. */
final class ControlPlaneComparison {
    private final Compare options;
    private final Map<String, Cluster> clusters;
    private final Results results;

    ControlPlaneComparison(Compare options, Map<String, Cluster> clusters, Results results) {
        this.options = options;
        this.clusters = clusters;
        this.results = results;
    }

    /** The clusters must be running, with {@code tls}. */
    void run(Path home, Certificates tls) throws IOException, InterruptedException {
        List<ControlPlane> planes = new ArrayList<>();
        try {
            for (var cluster : clusters.entrySet()) {
                results.announce("starting the control plane of " + cluster.getKey());
                planes.add(new ControlPlane(Files.createTempDirectory(home, "kubernetes"), tls));
                planes.getLast().start(cluster.getValue());
            }
            waitAndMeasure();
            for (ControlPlane plane : planes) {
                plane.requireRunning();
            }
        } finally {
            planes.forEach(ControlPlane::close);
        }
    }

    /* A scrape costs a member much more than an idle second, so the count of requests begins well before the runs. */
    private void waitAndMeasure() throws IOException, InterruptedException {
        Duration wait = Duration.ofSeconds(options.controlPlaneSeconds);
        Duration lastTenth = wait.dividedBy(10);
        results.announce("waiting for " + wait.toSeconds() + " s");
        Thread.sleep(wait.minus(lastTenth));
        options.awaitedPids.forEach(
                pid -> ProcessHandle.of(pid).ifPresent(process -> process.onExit().join()));
        Map<String, Double> before = requestCounts();
        long beginNanos = System.nanoTime();
        Thread.sleep(lastTenth);
        for (int run = 1; run <= options.runs; run++) {
            measure(run);
        }
        Map<String, Double> after = requestCounts();
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        after.forEach((server,
                count) -> results.addNote(String.format(Locale.ROOT,
                        "%s received %.1f gRPC messages per second.", server,
                        (count - before.getOrDefault(server, 0.0)) / seconds)));
    }

    private void measure(int run) throws IOException, InterruptedException {
        results.announce("run " + run);
        Map<Results.Row, Meter> meters = new LinkedHashMap<>();
        for (var cluster : clusters.entrySet()) {
            List<ProcessHandle> members = cluster.getValue().processes();
            meters.put(new Results.Row(members.size(), "idle control plane", cluster.getKey()),
                    new Meter(members));
        }
        Tally idle = Tally.idle(options.lightSeconds);
        for (var meter : meters.entrySet()) {
            results.addRun(meter.getKey(), run, meter.getValue().sample(idle));
        }
    }

    private Map<String, Double> requestCounts() throws IOException, InterruptedException {
        Map<String, Double> counts = new LinkedHashMap<>();
        for (var cluster : clusters.entrySet()) {
            for (Client member : cluster.getValue().clients()) {
                String metrics = member.get("/metrics").orElseThrow(
                        () -> new IOException(cluster.getKey() + " serves no metrics"));
                metrics.lines().filter(line -> line.startsWith("grpc_server_msg_received_total{"))
                        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' '))))
                        .forEach(count -> counts.merge(cluster.getKey(), count, Double::sum));
            }
        }
        return counts;
    }
}
