// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The order of the main table's fills, warm-ups and runs, for clusters of one size. Main thread. */
final class DeployedComparison {
    private static final int WARM_UP_STEP_SECONDS = 2;

    private final Compare options;
    private final int members;
    private final Results results;

    private record Run(Deployment deployment, Workload workload, int number, Sample sample) {}

    DeployedComparison(Compare options, int members, Results results) {
        this.options = options;
        this.members = members;
        this.results = results;
    }

    /** Measures {@code clusters}, which must be running and have no pods. */
    void run(Map<String, Cluster> clusters, EventLoop loop)
            throws IOException, InterruptedException {
        List<Deployment> deployments = new ArrayList<>();
        Values first = options.values.getFirst();
        try {
            for (var cluster : clusters.entrySet()) {
                Deployment deployment = new Deployment(cluster.getKey(), cluster.getValue(), loop,
                        options);
                deployments.add(deployment);
                results.announce("filling " + deployment.server());
                deployment.create(first);
                deployment.overwrite(first);
                warmUp(deployment, first);
            }
            compare(deployments, first);
            for (Values values : options.values.subList(1, options.values.size())) {
                for (Deployment deployment : deployments) {
                    results.announce("overwriting " + deployment.server());
                    deployment.overwrite(values);
                }
                compare(deployments, values);
            }
        } finally {
            deployments.forEach(Deployment::close);
        }
    }

    /* The workloads take turns, because a new kind of request makes the JVM discard code that it compiled for the others. */
    private void warmUp(Deployment deployment, Values values)
            throws IOException, InterruptedException {
        results.announce("warming up " + deployment.server());
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.settleSeconds);
        List<Workload> cold = new ArrayList<>(options.workloads());
        for (int seconds = 0; seconds < options.warmUpSeconds()
                || (!cold.isEmpty()
                        && System.nanoTime() - endNanos < 0); seconds += WARM_UP_STEP_SECONDS) {
            for (Workload workload : List.copyOf(cold)) {
                Sample step = deployment.run(workload, values, WARM_UP_STEP_SECONDS);
                results.addWarmUp(row(deployment, workload, values), step);
                if (step.areMembersWarm()
                        && seconds + WARM_UP_STEP_SECONDS >= options.warmUpSeconds()) {
                    cold.remove(workload);
                }
            }
        }
    }

    private void compare(List<Deployment> deployments, Values values)
            throws IOException, InterruptedException {
        List<Run> runs = new ArrayList<>();
        for (int number = 1; number <= options.runs; number++) {
            results.announce("run " + number + " with " + values.text());
            for (Workload workload : options.workloads()) {
                for (Deployment deployment : deployments) {
                    runs.add(new Run(deployment, workload, number,
                            deployment.run(workload, values, options.seconds())));
                }
            }
        }
        for (Run run : runs) {
            results.addRun(row(run.deployment, run.workload, values), run.number,
                    run.deployment.charge(run.workload, values, run.sample));
        }
    }

    private Results.Row row(Deployment deployment, Workload workload, Values values) {
        return new Results.Row(members, workload.text() + " " + values.text(), deployment.server());
    }
}
