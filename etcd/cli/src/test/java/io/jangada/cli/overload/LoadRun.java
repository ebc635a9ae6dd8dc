// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** One run against one program: rounds of heavy clients beside a modest one. Only a member's exit ends it early. Used by one thread. */
final class LoadRun implements AutoCloseable {

    private static final Duration OBSERVATION_INTERVAL = Duration.ofMillis(100);
    private static final int SAMPLE_COUNT_MAX = 40;

    private final Plan plan;
    private final Server server;
    private final LimitedCluster cluster;
    private final ModestProcess modest;
    private final Rounds rounds;
    private final Operator operator = new Operator();
    private final Map<String, Long> work = new HashMap<>();
    private final List<String> failures = new ArrayList<>();
    private int roundCount;
    private Duration lastRoundEnd = Duration.ZERO;
    private long startNanos;
    private Duration startCpuTime = Duration.ZERO;

    private LoadRun(Plan plan, Server server, Path folder) throws IOException {
        this.plan = plan;
        this.server = server;
        cluster = new LimitedCluster(folder.resolve(server.name()));
        modest = new ModestProcess(cluster.folder());
        rounds = new Rounds(plan.seed());
    }

    /** Runs rounds for the plan's time. */
    static Outcome forTime(Plan plan, Server server, Path folder)
            throws IOException, InterruptedException {
        try (var run = new LoadRun(plan, server, folder)) {
            run.start();
            if (plan.isSoak()) {
                run.soak();
            } else {
                run.playWhile(run::hasTimeLeft);
            }
            return run.finish();
        }
    }

    /** Runs the first {@code count} rounds of the plan's seed, however long they take. */
    static Outcome forRounds(Plan plan, Server server, Path folder, int count)
            throws IOException, InterruptedException {
        try (var run = new LoadRun(plan, server, folder)) {
            run.start();
            run.playWhile(() -> run.roundCount < count);
            return run.finish();
        }
    }

    private void start() throws IOException {
        cluster.start(plan, server);
        LimitedMember leader = cluster.members().getFirst();
        log(leader.urls().name() + " leads");
        try (Client client = cluster.client("operator", leader)) {
            Requests.putAll(client.connect(), Requests.OBJECT_COUNT,
                    i -> Requests.put(Requests.OBJECTS + i, Requests.OBJECT_BYTES));
        }
        modest.start(cluster, plan.lockTtlSeconds());
        startNanos = System.nanoTime();
        startCpuTime = cpuTime();
    }

    private void soak() throws InterruptedException {
        var sampler = new Sampler(cluster,
                Path.of("target", "soak-" + plan.seed() + "-" + plan.memoryMib() + ".csv"));
        while (hasTimeLeft() && cluster.exits().isEmpty()) {
            Duration due = elapsed().plus(plan.time().dividedBy(SAMPLE_COUNT_MAX));
            do {
                playOrPause();
            } while (isBefore(due) && cluster.exits().isEmpty());
            try {
                sampler.sample(elapsed());
            } catch (IOException failed) {
                fail("no sample: " + failed);
            }
        }
        failures.addAll(Growth.failures(sampler.samples(), elapsed()));
        if (!isBefore(lastRoundEnd.multipliedBy(2))) {
            failures.add("the second half had no round: " + plan.cpuPercent()
                    + " % of a core is too little");
        }
    }

    private void playWhile(BooleanSupplier condition) throws InterruptedException {
        while (condition.getAsBoolean() && cluster.exits().isEmpty()) {
            playOrPause();
        }
    }

    private void playOrPause() throws InterruptedException {
        if (usesTooMuchCpu()) {
            Duration end = elapsed().plusSeconds(1);
            observeWhile(() -> isBefore(end));
        } else {
            play();
        }
    }

    private void play() throws InterruptedException {
        roundCount++;
        try (var round = new RunningRound(cluster)) {
            round.start(rounds.next(), operator, plan.scale());
            log("round " + roundCount + ": " + String.join(", ", round.names()));
            Duration limit = elapsed().plus(Polling.PATIENCE);
            observeWhile(() -> !round.isDone() && isBefore(limit));
            round.collect(work).forEach(this::fail);
        }
        lastRoundEnd = elapsed();
    }

    private void observeWhile(BooleanSupplier condition) throws InterruptedException {
        while (condition.getAsBoolean() && cluster.exits().isEmpty()) {
            Thread.sleep(OBSERVATION_INTERVAL);
            cluster.observeMemory();
        }
    }

    private Outcome finish() throws IOException {
        Duration time = elapsed();
        log("the members took " + cluster.cpuTime().toSeconds()
                + " s of CPU time, and all processes " + cpuTime().toSeconds() + " s");
        Outcome.Modest report = modest.finish();
        return new Outcome(server.name(), roundCount, time, cluster.memory(plan.memoryMib()),
                cluster.exits(), report, work, failures);
    }

    private boolean hasTimeLeft() {
        return roundCount < Rounds.COUNT_MIN || isBefore(plan.time());
    }

    private boolean usesTooMuchCpu() {
        return plan.cpuPercent() > 0 && isBefore(
                cpuTime().minus(startCpuTime).multipliedBy(100).dividedBy(plan.cpuPercent()));
    }

    private Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow()
                .plus(cluster.cpuTime()).plus(modest.cpuTime());
    }

    private boolean isBefore(Duration time) {
        return elapsed().compareTo(time) < 0;
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void fail(String failure) {
        failures.add("round " + roundCount + ", " + failure);
        log(failures.getLast());
    }

    private void log(String line) {
        System.out.println(
                Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + server.name() + ": " + line);
    }

    @Override
    public void close() {
        modest.close();
        cluster.close();
    }
}
