// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Keeps a fixed number of proposals open. The thread that delivers a result makes the next
 * proposal. The first proposal that is not applied ends the run as failed. Thread-safe.
 */
public final class ClosedLoop {
    private static final long LATENCY_NANOS_MAX = TimeUnit.SECONDS.toNanos(600);
    private static final int DIGITS = 3;
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_MILLIS = 5;

    private final Proposer group;
    private final Recorder latencyNanos = new Recorder(1, LATENCY_NANOS_MAX, DIGITS);
    private final AtomicInteger open = new AtomicInteger();
    private final LongAdder completed = new LongAdder();
    /** Written by any thread, read by the threads that deliver results. */
    private volatile boolean stopped;
    /** Written by the threads that deliver results, read by the main thread. */
    private volatile boolean refused;

    public ClosedLoop(Proposer group) {
        this.group = group;
    }

    public void start(int inFlight) {
        for (int i = 0; i < inFlight; i++) {
            new Slot().next();
        }
    }

    /** The latencies since the last call. Main thread. */
    public Histogram latencyNanos() {
        return latencyNanos.getIntervalHistogram();
    }

    /** The number of applied proposals since the start. */
    public long completed() {
        return completed.sum();
    }

    /**
     * Stops making proposals and waits for the open ones.
     *
     * @throws IOException if one was not applied, or is still open after 30 s
     */
    public void stop() throws IOException, InterruptedException {
        stopped = true;
        long begunNanos = System.nanoTime();
        while (open.get() > 0) {
            if (System.nanoTime() - begunNanos > DRAIN_NANOS) {
                throw new IOException(open.get() + " proposals without an answer after 30 s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        if (refused) {
            throw new IOException("a proposal was not applied");
        }
    }

    /** The place of one open proposal. One thread at a time uses it. */
    private final class Slot implements Completion {
        private long begunNanos;

        void next() {
            if (!stopped) {
                open.incrementAndGet();
                begunNanos = System.nanoTime();
                group.propose(this);
            }
        }

        @Override
        public void completed(boolean applied) {
            if (applied) {
                long tookNanos = System.nanoTime() - begunNanos;
                latencyNanos.recordValue(Math.clamp(tookNanos, 1, LATENCY_NANOS_MAX));
                completed.increment();
                next();
            } else {
                refused = true;
                stopped = true;
            }
            open.decrementAndGet();
        }
    }
}
