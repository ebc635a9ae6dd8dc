// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.platform;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.auth.Passwords;
import io.jangada.server.internal.lifecycle.Workers;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs all tasks of one member on the simulator's loops. Nothing blocks. For one thread. */
final class VirtualWorkers implements Workers {
    /** As long as {@link RaftHost#close} waits. */
    private static final Duration HOST_CLOSE_MAX = Duration.ofSeconds(5);

    private final EventLoops loops;
    private final SplittableRandom random;
    private final List<EventLoop> running = new ArrayList<>();
    private final EventLoop readers;
    private final EventLoop shortReaders;
    private final EventLoop hashers;
    /** Outlives the other loops. */
    private final EventLoop stopper;
    private boolean hasEnded;

    VirtualWorkers(String memberName, EventLoops loops, SplittableRandom random) {
        this.loops = loops;
        this.random = random;
        readers = loop("read-" + memberName, VirtualWorkers::rethrow);
        shortReaders = loop("short-read-" + memberName, VirtualWorkers::rethrow);
        hashers = loop("bcrypt-" + memberName, VirtualWorkers::rethrow);
        stopper = loops.loop("stop-" + memberName, VirtualWorkers::rethrow);
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        running.add(loops.loop(name, failed));
        return running.getLast();
    }

    @Override
    public EventLoop lastingLoop(String name, Consumer<Throwable> failed) {
        return loops.loop(name, failed);
    }

    @Override
    public Executor background() {
        return task -> loops.background().execute(() -> {
            if (!hasEnded) {
                task.run();
            }
        });
    }

    @Override
    public Clock clock() {
        return loops.clock();
    }

    @Override
    public Executor readers() {
        return readers;
    }

    @Override
    public Executor shortReaders() {
        return shortReaders;
    }

    @Override
    public Iterable<EventExecutor> clientLoops() {
        return List.of();
    }

    @Override
    public Passwords newPasswords(int cost) {
        return new Passwords(cost, clock()::nanos, hashers, random.split());
    }

    @Override
    public Executor stopper() {
        return stopper;
    }

    @Override
    public CompletableFuture<Boolean> await(CompletableFuture<?> event, Duration max) {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        var _ = event.thenRunAsync(() -> inTime.complete(true), stopper);
        stopper.schedule(() -> inTime.complete(false), max.toNanos());
        return inTime;
    }

    @Override
    public CompletableFuture<Void> close(RaftHost host) {
        return await(host.closeAsync(), HOST_CLOSE_MAX).thenRun(() -> {});
    }

    @Override
    public void end(Duration max) {
        hasEnded = true;
        running.forEach(EventLoop::close);
    }

    private static void rethrow(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw new IllegalStateException("a task of the member failed", thrown);
    }
}
