// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.socket;

import io.jangada.raftnode.Clock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.TimeUnit;

/**
 * Runs Netty's tasks and timers on a simulated loop, and ends with that loop. Netty's {@code EmbeddedChannel} would take every caller for its
 * own thread, and so hide the races between loops.
 */
public final class NettyLoop extends AbstractScheduledEventExecutor implements EventLoop, Clock {
    private final io.jangada.raftnode.EventLoop loop;
    private final VirtualTicker ticker;
    private long alarmNanos = Long.MAX_VALUE;

    private record VirtualTicker(Clock clock) implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return clock.nanos();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException("a loop must not sleep");
        }
    }

    /** {@code clock} is the one of {@code loop}. */
    public NettyLoop(io.jangada.raftnode.EventLoop loop, Clock clock) {
        this.loop = loop;
        ticker = new VirtualTicker(clock);
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(() -> run(task));
    }

    /** Unlike {@code schedule}, this lets an exception of {@code task} end the run. */
    void later(long delayNanos, Runnable task) {
        loop.schedule(() -> run(task), delayNanos);
    }

    private void run(Runnable task) {
        task.run();
        long dueNanos = nextScheduledTaskDeadlineNanos();
        if (dueNanos >= 0 && dueNanos < alarmNanos) {
            alarmNanos = dueNanos;
            later(Math.max(0, dueNanos - ticker.nanoTime()), () -> runTimers(dueNanos));
        }
    }

    private void runTimers(long dueNanos) {
        if (dueNanos == alarmNanos) {
            alarmNanos = Long.MAX_VALUE;
            for (Runnable due = pollScheduledTask(); due != null; due = pollScheduledTask()) {
                due.run();
            }
        }
    }

    @Override
    public long nanos() {
        return ticker.nanoTime();
    }

    @Override
    public long wallNanos() {
        return ticker.clock.wallNanos();
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return loop.inLoop();
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's interface demands it.
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
        return newSucceededFuture(true);
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's interface demands it.
    public void shutdown() {}

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return true;
    }
}
