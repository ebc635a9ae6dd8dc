// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/**
 * Runs the due ticks of a host's groups in small batches, between the node loop's other tasks. If thousands of ticks went first, each step
 * of an election would wait for all of them, and the elections would time out again and again. So on an overloaded host the groups' time
 * slows down, while their messages stay quick. Belongs to the node loop.
 */
public final class TickQueue implements Executor {
    static final int BATCH_MAX = 64;
    /** The pause after a batch, as a multiple of its duration. Ticks therefore take about a quarter of the time of an overloaded loop. */
    private static final int PAUSE_FACTOR = 3;
    /** A batch that the collector or the system has interrupted must not cause a long pause. */
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(20).toNanos();

    /** The distance between the moments for checks: the default tick. */
    private static final long CHECK_STEP_NANOS = Duration.ofMillis(100).toNanos();
    /** A check this close to such a moment counts as on time, because a loop's timers may round. */
    private static final long ROUNDING_NANOS = 1_000;

    private final EventLoop loop;
    private final Clock clock;
    private final long phaseNanos;
    private final ArrayDeque<Runnable> due = new ArrayDeque<>();
    private boolean isScheduled;
    /** When the host's first group began to tick. The node loop writes it once, and any thread reads it. */
    private volatile OptionalLong firstStartNanos = OptionalLong.empty();

    /**
     * @param phaseNanos shifts the grid of ticks. Hosts that share a clock would otherwise campaign at the same instant, and split their
     *     votes
     */
    public TickQueue(EventLoop loop, Clock clock, long phaseNanos) {
        this.loop = loop;
        this.clock = clock;
        this.phaseNanos = phaseNanos;
    }

    /**
     * The time to the first tick of a group that wakes. On one grid, the groups of a host tick together, and their messages share packets.
     */
    public long nanosToGrid(long nowNanos, long tickNanos) {
        return tickNanos - Math.floorMod(nowNanos + phaseNanos, tickNanos);
    }

    /** Records that a group begins to tick. */
    public void started(long nowNanos) {
        if (firstStartNanos.isEmpty()) {
            firstStartNanos = OptionalLong.of(nowNanos);
        }
    }

    /**
     * Runs one of the host's periodic checks together with a tick of its first group, so that an idle loop wakes once for all. The check
     * runs up to 100 ms before {@code delayNanosMax}, and never later. Any thread.
     */
    public void scheduleCheck(Runnable check, long delayNanosMax) {
        long dueNanos = clock.nanos() + delayNanosMax;
        long earlyNanos = Math.floorMod(
                dueNanos - firstStartNanos.orElse(dueNanos) + ROUNDING_NANOS,
                CHECK_STEP_NANOS) - ROUNDING_NANOS;
        boolean meetsTick = earlyNanos > 0 && earlyNanos < delayNanosMax;
        loop.schedule(check, meetsTick ? delayNanosMax - earlyNanos : delayNanosMax);
    }

    @Override
    public void execute(Runnable tick) {
        due.add(tick);
        if (!isScheduled) {
            isScheduled = true;
            queueBatch();
        }
    }

    private void queueBatch() {
        loop.executeInPlace(this::runBatch);
    }

    private void runBatch() {
        long begunNanos = clock.nanos();
        try {
            for (int i = 0; i < BATCH_MAX && !due.isEmpty(); i++) {
                due.remove().run();
            }
        } finally {
            isScheduled = !due.isEmpty();
            if (isScheduled) {
                loop.schedule(this::queueBatch,
                        Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * (clock.nanos() - begunNanos)));
            }
        }
    }
}
