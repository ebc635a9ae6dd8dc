// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import io.grpc.Status;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends requests at a fixed rate, whether or not earlier ones were answered. The latency of a
 * request begins when it was due. So if a server stalls, all delayed requests count: there is no
 * coordinated omission. One thread sends the requests. If {@code inFlightMax} are open, it waits
 * for answers, and this wait counts as latency too.
 */
final class OpenLoop implements Loop, Requests.Completion {
    private static final long PAUSE_NANOS_MAX = 200_000;

    private final double perSecond;
    private final int inFlightMax;
    private final SplittableRandom random;
    private final Connections connections;
    private final Requests requests;
    private final Requests.Completion results;
    private final Timeline timeline;
    private final AtomicLong inFlight = new AtomicLong();
    private final Thread pacer = new Thread(this::pace, "load-pacer");
    private volatile long stopNanos = Long.MAX_VALUE; // Written by the main thread, read by the pacer.
    private volatile long nextDueNanos; // Written by the pacer, read by the main thread.

    OpenLoop(Pace.Fixed pace, Connections connections, Requests requests,
            Requests.Completion results, Timeline timeline) {
        this.perSecond = pace.perSecond();
        this.inFlightMax = pace.inFlightMax();
        this.random = new SplittableRandom(requests.seed());
        this.connections = connections;
        this.requests = requests;
        this.results = results;
        this.timeline = timeline;
        pacer.setDaemon(true);
    }

    @Override
    public void start() {
        nextDueNanos = timeline.nanos();
        pacer.start();
    }

    /**
     * If the sending thread is late, requests that were due before now are still sent. Leaving them
     * out would make the server look better.
     */
    @Override
    public void stop() {
        stopNanos = timeline.nanos();
    }

    @Override
    public void close() {
        stopNanos = 0;
    }

    /** This includes the requests that are due but not sent yet. */
    @Override
    public long inFlight() {
        double lateNanos = Math.min(stopNanos, timeline.nanos()) - nextDueNanos;
        return inFlight.get() + (long) Math.ceil(Math.max(0, lateNanos) * perSecond / 1e9);
    }

    private void pace() {
        long originNanos = nextDueNanos;
        long dueNanos = originNanos;
        for (long n = 1; await(dueNanos); n++) {
            inFlight.incrementAndGet();
            requests.send(connections.channel(n), random, dueNanos, this);
            dueNanos = originNanos + (long) (n * 1e9 / perSecond);
            nextDueNanos = dueNanos;
        }
    }

    /** Waits until the request is due and may be sent. Returns false if it is due after the end. */
    private boolean await(long dueNanos) {
        while (dueNanos < stopNanos) {
            long earlyNanos = dueNanos - timeline.nanos();
            if (earlyNanos <= 0 && inFlight.get() < inFlightMax) {
                return true;
            }
            LockSupport.parkNanos(Math.clamp(earlyNanos, 1_000, PAUSE_NANOS_MAX));
        }
        return false;
    }

    @Override
    public void completed(long startNanos, Status status) {
        results.completed(startNanos, status);
        inFlight.decrementAndGet();
    }
}
