// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.GuardedLoop;
import io.jangada.raftnode.loops.TickQueue;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The node loop as one group uses it: for tasks, events and ticks. Each task wakes the group. If a task throws, this group stops and the
 * loop goes on. After the stop, the group's tasks are dropped. Thread-safe, unless a method says otherwise.
 */
public final class GroupLoop implements Executor {
    /** Runs the group. */
    public interface Driver {
        /** Node loop. */
        void tick(long nowTick);

        /** Gives {@code event} to the {@link Group}, and performs the effects. Node loop. */
        void handle(GroupEvent event);

        /** Called once, by the thread that stops the group. */
        void stopping(@Nullable Throwable failure);
    }

    private final EventLoop nodeLoop;
    private final Clock clock;
    private final TickQueue ticks;
    private final long tickNanos;
    private final Driver driver;
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final Executor waking;
    private final Executor inPlace = new GuardedLoop(Runnable::run, isStopped::get, this::fail);
    private long nextTickNanos;
    private boolean isAsleep;
    /** Written by the node loop, read by all. */
    private volatile long now;
    /** Written by the node loop, read by all. */
    private volatile long requestNow;
    /** Written by the state machine's thread, read by all. */
    private volatile boolean isThrottled;

    /** A loop that does not tick before {@link #start}. */
    public GroupLoop(EventLoop nodeLoop, Clock clock, TickQueue ticks, Duration tick,
            Driver driver) {
        this.nodeLoop = nodeLoop;
        this.clock = clock;
        this.ticks = ticks;
        this.driver = driver;
        tickNanos = tick.toNanos();
        waking = new GuardedLoop(nodeLoop::executeInPlace, isStopped::get, this::fail, this::wake);
    }

    @Override
    public void execute(Runnable task) {
        waking.execute(task);
    }

    /** An executor like this one that still runs its tasks after the stop. */
    public Executor outlivingStop() {
        return new GuardedLoop(nodeLoop::executeInPlace, () -> false, this::fail, this::wake);
    }

    /** Like {@link #execute}, but a sleeping group sleeps on. */
    public void executeAsleep(Runnable task) {
        nodeLoop.execute(() -> inPlace.execute(task));
    }

    /** Runs {@code task} even after the stop, so that it can answer a call. It does not wake the group, and must not throw. */
    public void executeAlways(Runnable task) {
        nodeLoop.execute(task);
    }

    /** Like {@link #executeAsleep}, after a delay. */
    public void schedule(Runnable task, long delayNanos) {
        nodeLoop.schedule(() -> inPlace.execute(task), delayNanos);
    }

    /** Wakes the group, and gives it {@code event}. */
    public void submit(GroupEvent event) {
        execute(() -> handle(event));
    }

    /** Gives the group {@code event} at once. Node loop. */
    public void handle(GroupEvent event) {
        driver.handle(event);
    }

    /** Stops the group for good. Its data stays. */
    public void stop() {
        end(null);
    }

    /** Like {@link #stop}, with a reason. */
    public void fail(Throwable failure) {
        end(failure);
    }

    private void end(@Nullable Throwable failure) {
        if (isStopped.compareAndSet(false, true)) {
            driver.stopping(failure);
        }
    }

    /** Whether the group has stopped, or is stopping. */
    public boolean isStopped() {
        return isStopped.get();
    }

    /** The time by the host's clock. */
    public long nanos() {
        return clock.nanos();
    }

    /** The number of ticks so far. It stands still while the group sleeps. */
    public long now() {
        return now;
    }

    /** The clock for the timeouts of proposals and reads. Unlike {@link #now}, it also stands still while the group is throttled. */
    public long requestNow() {
        return requestNow;
    }

    /** Records whether the state machine's storage holds its writes back on purpose. */
    public void throttled(boolean isNow) {
        isThrottled = isNow;
    }

    /** See {@link #throttled}. */
    public boolean isThrottled() {
        return isThrottled;
    }

    /** The number of ticks in {@code nanos}, rounded up; at least 1. */
    public long ticksIn(long nanos) {
        return Math.max(1, Math.ceilDiv(nanos, tickNanos));
    }

    /** Begins to tick. Node loop. */
    public void start() {
        tickAfter(tickNanos, clock.nanos());
    }

    /** Makes the current tick the last one until {@link #wake}. */
    void sleep() {
        isAsleep = true;
        handle(new GroupEvent.SleepChanged(true));
    }

    /** Lets the group tick again, if it sleeps. Node loop. */
    public void wake() {
        if (isAsleep && !isStopped()) {
            isAsleep = false;
            handle(new GroupEvent.SleepChanged(false));
            long nowNanos = clock.nanos();
            tickAfter(ticks.nanosToGrid(nowNanos, tickNanos), nowNanos);
        }
    }

    private void tickAfter(long delayNanos, long nowNanos) {
        nextTickNanos = nowNanos + delayNanos;
        nodeLoop.schedule(() -> ticks.execute(() -> inPlace.execute(this::tick)), delayNanos);
    }

    private void tick() {
        long tick = now + 1;
        now = tick;
        long requestTick = requestNow + (isThrottled ? 0 : 1);
        requestNow = requestTick;
        driver.tick(tick);
        if (!isAsleep) {
            /* After a pause (a stopped process, a suspended machine), the clock continues from now and skips the missed ticks. If they all
             * came at once, this member would campaign before it could hear its leader. */
            long nowNanos = clock.nanos();
            tickAfter(Math.max(0, nextTickNanos + tickNanos - nowNanos), nowNanos);
        }
    }
}
