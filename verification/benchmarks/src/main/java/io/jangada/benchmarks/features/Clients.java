// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The clients of one run. Each has a virtual thread, and performs one operation after the other. */
final class Clients {
    private final Work work;
    private final long endNanos;
    private final AtomicInteger begun;
    private final Histogram latencyMicros = new ConcurrentHistogram(3);

    private Clients(Work work, Duration span) {
        this.work = work;
        endNanos = System.nanoTime() + span.toNanos();
        begun = new AtomicInteger(work.clients());
    }

    /** Returns the latencies in microseconds. Each client performs at least one operation, and begins none after {@code span}. */
    static Histogram run(Site site, Work work, Duration span)
            throws IOException, InterruptedException {
        Clients clients = new Clients(work, span);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
            for (int client = 0; client < work.clients(); client++) {
                Work.Turn first = new Work.Turn(client, client, site.calls(client),
                        site.newRandom());
                var _ = ended.submit(() -> clients.perform(first));
            }
            try {
                for (int client = 0; client < work.clients(); client++) {
                    Future<Boolean> next = ended.poll(span.plus(Site.PATIENCE).toSeconds(),
                            TimeUnit.SECONDS);
                    if (next == null) {
                        throw new IOException("an operation hangs");
                    }
                    Calls.await(next);
                }
            } finally {
                threads.shutdownNow();
            }
        }
        return clients.latencyMicros;
    }

    private boolean perform(Work.Turn first) throws IOException, InterruptedException {
        int number = first.number();
        do {
            long beginNanos = System.nanoTime();
            work.operation()
                    .perform(new Work.Turn(first.client(), number, first.calls(), first.random()));
            latencyMicros
                    .recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beginNanos));
            number = begun.getAndIncrement();
        } while (number < work.countMax() && System.nanoTime() - endNanos < 0);
        return true;
    }
}
