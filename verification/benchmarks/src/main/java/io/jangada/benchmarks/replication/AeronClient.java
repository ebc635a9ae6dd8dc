// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.aeron.cluster.client.AeronCluster;
import io.jangada.benchmarks.load.Completion;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A session with Aeron Cluster, which sends proposals and receives their answers in the same order.
 * It allocates nothing for a proposal. Any thread may propose; all else belongs to the agent's
 * thread.
 */
final class AeronClient implements Agent {
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The time without an open proposal after which the group rests. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AeronCluster cluster;
    private final DirectBuffer payload;
    private final AtomicBoolean resting;
    /** The proposals without an answer, oldest first. Guarded by its own lock. */
    private final ArrayDeque<Completion> open = new ArrayDeque<>();
    private final AtomicInteger unsentCount = new AtomicInteger();
    private long busyNanos = System.nanoTime();
    private long keptAliveNanos = System.nanoTime();

    /** Connects, and blocks until the leader has opened the session. */
    AeronClient(AeronCluster.Context context, byte[] payload, AtomicBoolean resting) {
        this.payload = new UnsafeBuffer(payload);
        this.resting = resting;
        cluster = AeronCluster.connect(context.egressListener(
                (_, _, _, _, _, _) -> takeOldest()
                        .completed(true)));
    }

    void propose(Completion completion) {
        synchronized (open) {
            open.add(completion);
        }
        unsentCount.incrementAndGet();
    }

    private Completion takeOldest() {
        synchronized (open) {
            return open.remove();
        }
    }

    private boolean hasOpen() {
        synchronized (open) {
            return !open.isEmpty();
        }
    }

    @Override
    public int doWork() {
        int workCount = cluster.pollEgress();
        while (unsentCount.get() > 0 && cluster.offer(payload, 0, payload.capacity()) > 0) {
            unsentCount.decrementAndGet();
            workCount++;
        }
        long nowNanos = System.nanoTime();
        if (nowNanos - keptAliveNanos > KEEP_ALIVE_NANOS && cluster.sendKeepAlive()) {
            keptAliveNanos = nowNanos;
        }
        if (hasOpen()) {
            busyNanos = nowNanos;
        }
        boolean isQuiet = nowNanos - busyNanos > QUIET_NANOS;
        if (resting.get() != isQuiet) {
            resting.set(isQuiet);
        }
        return workCount;
    }

    @Override
    public void onClose() {
        cluster.close();
    }

    @Override
    public String roleName() {
        return "aeron-proposer";
    }
}
