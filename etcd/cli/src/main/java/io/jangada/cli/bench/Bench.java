// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import io.grpc.Status;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/** Runs one workload against a cluster, at one pace after the other. Used by one thread; blocks. */
public final class Bench {
    private static final int PRELOAD_IN_FLIGHT = 256;
    /** For the answers that are still open at the end of a run, and for each step before it. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration DRAIN_PAUSE = Duration.ofMillis(5);

    /**
     * How each run goes.
     *
     * @param warmUpSeconds of load that is not measured
     * @param seconds of load that is
     * @param connectionCount 0 to let the pace decide
     * @param threadCount the event loops
     * @param pids the server processes on this machine whose processor time and memory to report
     */
    public record Settings(int warmUpSeconds, int seconds, int connectionCount, int threadCount,
            List<Long> pids) {
        /** Copies the list. */
        public Settings {
            pids = List.copyOf(pids);
        }
    }

    private final EtcdClient etcd;
    private final Workload workload;
    private final Settings settings;
    private final Requests requests;
    private final Timeline timeline = new Timeline();

    /** A benchmark of all endpoints of {@code etcd}. */
    public Bench(EtcdClient etcd, Workload workload, Settings settings) {
        this.etcd = etcd;
        this.workload = workload;
        this.settings = settings;
        requests = new Requests(workload);
    }

    /**
     * Puts every key once, if the operation needs them.
     *
     * @throws CommandFailure if a put fails
     */
    public void preload() throws InterruptedException {
        if (!workload.operation().reads()) {
            return;
        }
        var permits = new Semaphore(PRELOAD_IN_FLIGHT);
        var failure = new CompletableFuture<Status>();
        var random = new SplittableRandom(workload.seed());
        try (Connections connections = connect(PRELOAD_IN_FLIGHT)) {
            for (long number = 0; number < workload.keys().count() && !failure.isDone(); number++) {
                acquire(permits, 1);
                requests.put(connections.channel(number), workload.keys().key(number), random, 0,
                        (_, status) -> {
                            if (!status.isOk()) {
                                failure.complete(status);
                            }
                            permits.release();
                        });
            }
            acquire(permits, PRELOAD_IN_FLIGHT);
        }
        if (failure.isDone()) {
            throw cannotPut(failure.join());
        }
    }

    private static void acquire(Semaphore permits, int count) throws InterruptedException {
        if (!permits.tryAcquire(count, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
            throw cannotPut(Status.DEADLINE_EXCEEDED);
        }
    }

    private static CommandFailure cannotPut(Status why) {
        return CommandFailure
                .error("cannot preload the keys for the benchmark: " + Refusals.text(why));
    }

    /**
     * Warms up, and measures.
     *
     * @param progress gets the seconds since the start, once a second
     * @throws IOException if one of the server processes cannot be observed
     */
    public Report run(Pace pace, IntConsumer progress) throws InterruptedException, IOException {
        var measurement = new Measurement(pace instanceof Pace.Fixed
                ? Measurement.CountedBy.START
                : Measurement.CountedBy.COMPLETION);
        var watchers = new Watchers(workload.watcherCount(), measurement, timeline);
        boolean watches = workload.operation() == Operation.WATCH;
        try (Connections connections = connect(
                Math.max(pace.inFlightMax(), watches ? workload.watcherCount() : 0))) {
            if (watches) {
                watchers.open(connections, workload.keys(), PATIENCE);
            }
            Requests.Completion answers = (startNanos, status) -> measurement.completed(startNanos,
                    timeline.nanos(), status);
            try (Loop loop = loop(pace, connections, watches ? watchers : answers)) {
                Report.Usage usage = measure(loop, measurement, progress);
                long unanswered = drain(() -> loop.inFlight() + watchers.missing());
                return new Report(
                        new Report.Run(workload, pace, connections.count(), etcd.endpoints().size(),
                                settings.seconds()),
                        measurement.latencyMicros(), measurement.errors(), unanswered, usage);
            }
        }
    }

    private Connections connect(int clientCount) {
        return new Connections(etcd, settings.connectionCount() > 0
                ? settings.connectionCount()
                : Connections.countFor(clientCount, etcd.endpoints().size()),
                settings.threadCount());
    }

    private Loop loop(Pace pace, Connections connections, Requests.Completion results) {
        return switch (pace) {
            case Pace.Closed closed ->
                new ClosedLoop(closed, connections, requests, results, timeline);
            case Pace.Fixed fixed -> new OpenLoop(fixed, connections, requests, results, timeline);
        };
    }

    private Report.Usage measure(Loop loop, Measurement measurement, IntConsumer progress)
            throws InterruptedException, IOException {
        loop.start();
        pass(settings.warmUpSeconds(), progress);
        ServerUsage before = ServerUsage.of(settings.pids());
        Duration ownBefore = ownCpu();
        long startNanos = timeline.nanos();
        measurement.open(startNanos, startNanos + TimeUnit.SECONDS.toNanos(settings.seconds()));
        pass(settings.seconds(), second -> progress.accept(settings.warmUpSeconds() + second));
        ServerUsage after = ServerUsage.of(settings.pids());
        loop.stop();
        return new Report.Usage(after.cpuMicros() - before.cpuMicros(),
                after.residentBytes().stream().mapToLong(Long::longValue).sum(),
                TimeUnit.MICROSECONDS.convert(ownCpu().minus(ownBefore)));
    }

    private void pass(int seconds, IntConsumer progress) throws InterruptedException {
        long startNanos = timeline.nanos();
        for (int second = 1; second <= seconds; second++) {
            TimeUnit.NANOSECONDS
                    .sleep(startNanos + TimeUnit.SECONDS.toNanos(second) - timeline.nanos());
            progress.accept(second);
        }
    }

    private static Duration ownCpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private long drain(LongSupplier open) throws InterruptedException {
        long endNanos = timeline.nanos() + PATIENCE.toNanos();
        while (open.getAsLong() > 0 && timeline.nanos() < endNanos) {
            Thread.sleep(DRAIN_PAUSE);
        }
        return open.getAsLong();
    }
}
