// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The order of the main table's fills, warm-ups and runs, for clusters of one size. Main thread. */
final class DeployedComparison {
    private static final int WARM_UP_STEP_SECONDS = 2;
    private static final int SMALL_STORE_KEYS = 2_500;
    /** How often each key is overwritten before the lists under writes. */
    private static final int SMALL_STORE_OVERWRITES = 10;
    /** The small store's warm-up may take this share of {@code --settle}. */
    private static final double SMALL_STORE_SETTLE_SHARE = 0.6;
    private static final Duration LIGHT_GAP = Duration.ofSeconds(1)
            .dividedBy(Workload.LIGHT_RATE_MAX);

    private final Compare options;
    private final int members;
    private final Results results;
    private final Distance distance;
    private final List<Deployment> deployments = new ArrayList<>();

    private record Run(Deployment deployment, Workload workload, int number, Sample sample) {}

    DeployedComparison(Compare options, int members, Results results, Distance distance) {
        this.options = options;
        this.members = members;
        this.results = results;
        this.distance = distance;
    }

    /** Measures {@code clusters}, which must be running and have no pods. */
    void run(Map<String, Cluster> clusters, EventLoop loop)
            throws IOException, InterruptedException {
        clusters.forEach((server, cluster) -> deployments
                .add(new Deployment(server, cluster, loop, options)));
        List<Workload> small = only(options.workloads(), one -> one.operation().needsSmallStore());
        List<Workload> others = only(options.workloads(), one -> !small.contains(one));
        try {
            if (!small.isEmpty()) {
                compareSmallStores(small);
            }
            if (!others.isEmpty()) {
                compareFullStores(others);
            }
        } finally {
            deployments.forEach(Deployment::close);
        }
    }

    /* Writes would give a faster server a longer history, so the lists without writes come first. */
    private void compareSmallStores(List<Workload> workloads)
            throws IOException, InterruptedException {
        Values values = options.values.getFirst();
        for (Deployment deployment : deployments) {
            deployment.create(Math.min(SMALL_STORE_KEYS, options.keys), values);
        }
        compareLists(only(workloads, one -> !one.operation().listsUnderWrites()), 0);
        compareLists(only(workloads, one -> one.operation().listsUnderWrites()),
                SMALL_STORE_OVERWRITES);
    }

    private void compareLists(List<Workload> lists, int overwrites)
            throws IOException, InterruptedException {
        if (lists.isEmpty()) {
            return;
        }
        Values values = options.values.getFirst();
        List<Workload> reads = only(options.workloads(),
                one -> lists.contains(one) || one.operation() == Workload.Operation.RANGE);
        for (Deployment deployment : deployments) {
            deployment.age(values, overwrites);
            warmUp(deployment, reads, Math.round(SMALL_STORE_SETTLE_SHARE * options.settleSeconds));
        }
        compareAtEachDistance(lists, values);
    }

    private void compareFullStores(List<Workload> workloads)
            throws IOException, InterruptedException {
        Values first = options.values.getFirst();
        for (Deployment deployment : deployments) {
            results.announce("filling " + deployment.server());
            deployment.create(options.keys, first);
            deployment.overwrite(first);
            warmUp(deployment, only(workloads, one -> !one.isLight()), options.settleSeconds);
        }
        compareAtEachDistance(workloads, first);
        for (Values values : options.values.subList(1, options.values.size())) {
            for (Deployment deployment : deployments) {
                results.announce("overwriting " + deployment.server());
                deployment.overwrite(values);
            }
            compareAtEachDistance(only(workloads, one -> !one.isLight()), values);
        }
    }

    /* The workloads take turns, because a new kind of request makes the JVM discard code that it compiled for the others. */
    private void warmUp(Deployment deployment, List<Workload> workloads, long settleSeconds)
            throws IOException, InterruptedException {
        results.announce("warming up " + deployment.server());
        Values values = options.values.getFirst();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(settleSeconds);
        List<Workload> cold = new ArrayList<>(workloads);
        for (int seconds = 0; seconds < options.warmUpSeconds()
                || (!cold.isEmpty()
                        && System.nanoTime() - endNanos < 0); seconds += WARM_UP_STEP_SECONDS) {
            for (Workload workload : List.copyOf(cold)) {
                Sample step = deployment.run(workload, values, WARM_UP_STEP_SECONDS);
                results.addWarmUp(row(deployment, workload, values), step);
                if (step.members().isWarm()
                        && seconds + WARM_UP_STEP_SECONDS >= options.warmUpSeconds()) {
                    cold.remove(workload);
                }
            }
        }
    }

    private void compareAtEachDistance(List<Workload> workloads, Values values)
            throws IOException, InterruptedException {
        if (options.roundTripsMillis.isEmpty()) {
            compare(workloads, values);
        }
        for (int millis : options.roundTripsMillis) {
            distance.setRoundTrip(Duration.ofMillis(millis));
            compare(workloads, values);
        }
        distance.setRoundTrip(Duration.ZERO);
    }

    private void compare(List<Workload> workloads, Values values)
            throws IOException, InterruptedException {
        List<Run> runs = new ArrayList<>();
        for (int number = 1; number <= options.runs; number++) {
            results.announce("run " + number + " with " + values.text());
            for (Workload workload : only(workloads, one -> !one.isLight())) {
                for (Deployment deployment : deployments) {
                    runs.add(new Run(deployment, workload, number,
                            deployment.run(workload, values, options.seconds())));
                }
            }
            if (options.restSeconds > 0 && !workloads.getFirst().operation().needsSmallStore()) {
                rest(number, values);
            }
        }
        for (Workload workload : only(workloads, Workload::isLight)) {
            results.announce(workload.text() + " on all clusters");
            for (int number = 1; number <= options.runs; number++) {
                runs.addAll(runTogether(workload, values, number, options.lightSeconds));
            }
        }
        for (Run run : runs) {
            Results.Row row = row(run.deployment, run.workload, values);
            results.addRun(row, run.number,
                    run.deployment.charge(run.workload, values, run.sample));
            if (!run.workload.isRate() && options.roundTripsMillis.isEmpty()) {
                results.project(row);
            }
        }
    }

    private void rest(int number, Values values) throws IOException, InterruptedException {
        for (Run run : runTogether(Workload.IDLE, values, number, options.restSeconds)) {
            results.addRun(new Results.Row(members, "rest of " + options.restSeconds + " s",
                    run.deployment.server()), number, run.sample);
        }
    }

    /* Periodic work needs long runs, and light loads leave room for each other. The clusters start apart, so their requests interleave. */
    private List<Run> runTogether(Workload workload, Values values, int number, int seconds)
            throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Run>> started = new ArrayList<>();
            for (Deployment deployment : deployments) {
                started.add(threads.submit(() -> new Run(deployment, workload, number,
                        deployment.run(workload, values, seconds))));
                Thread.sleep(LIGHT_GAP.plus(LIGHT_GAP.dividedBy(deployments.size())));
            }
            List<Run> runs = new ArrayList<>();
            for (Future<Run> run : started) {
                runs.add(run.get());
            }
            return runs;
        } catch (ExecutionException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private static List<Workload> only(List<Workload> workloads, Predicate<Workload> isChosen) {
        return workloads.stream().filter(isChosen).toList();
    }

    private Results.Row row(Deployment deployment, Workload workload, Values values) {
        long millis = distance.roundTrip().toMillis();
        return new Results.Row(members, workload.text() + " " + values.text()
                + (millis == 0 ? "" : ", " + millis + " ms apart"), deployment.server());
    }
}
