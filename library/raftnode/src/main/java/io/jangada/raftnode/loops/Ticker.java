// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/** Counts a group's ticks. The count stands still while the group sleeps. Belongs to the node loop, except {@link #now}. */
public final class Ticker {
    private final EventLoop timer;
    private final Clock clock;
    private final Executor loop;
    private final long tickNanos;
    private final LongConsumer ticked;
    private long nextNanos;
    private boolean isAsleep;
    /** Written by the node loop, read by any thread. */
    private volatile long now;

    /**
     * Stays at 0 until {@link #start}.
     *
     * @param timer the node loop
     * @param loop the host's {@link TickQueue}, guarded for the group
     * @param ticked receives the number of each tick, on the loop
     */
    public Ticker(EventLoop timer, Clock clock, Executor loop, Duration tick, LongConsumer ticked) {
        this.timer = timer;
        this.clock = clock;
        this.loop = loop;
        this.ticked = ticked;
        tickNanos = tick.toNanos();
    }

    /** The number of ticks so far; any thread. */
    public long now() {
        return now;
    }

    /** The number of ticks in {@code nanos}, rounded up; at least 1. */
    public long in(long nanos) {
        return Math.max(1, Math.ceilDiv(nanos, tickNanos));
    }

    public void start() {
        nextNanos = clock.nanos() + tickNanos;
        schedule(tickNanos);
    }

    /** Makes the current tick the last one until {@link #wake}. */
    public void sleep() {
        isAsleep = true;
    }

    /**
     * Continues on a grid of ticks. So the groups of a host tick together, and their messages share packets.
     *
     * @param phaseNanos shifts the grid. Hosts that share a clock would otherwise campaign at the same instant, and split their votes
     */
    public void wake(long phaseNanos) {
        if (isAsleep) {
            isAsleep = false;
            long nowNanos = clock.nanos();
            nextNanos = nowNanos + tickNanos - Math.floorMod(nowNanos + phaseNanos, tickNanos);
            schedule(nextNanos - nowNanos);
        }
    }

    private void schedule(long delayNanos) {
        timer.schedule(() -> loop.execute(this::tick), delayNanos);
    }

    private void tick() {
        long tick = now + 1;
        now = tick;
        ticked.accept(tick);
        if (isAsleep) {
            return;
        }
        /*
         * After a pause (a stopped process, a suspended machine), the clock continues from now and
         * skips the missed ticks. If they all came at once, this member would campaign before it
         * could hear its leader.
         */
        long nowNanos = clock.nanos();
        nextNanos = Math.max(nextNanos + tickNanos, nowNanos);
        schedule(nextNanos - nowNanos);
    }
}
