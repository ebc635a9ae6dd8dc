// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.ThreadEventLoops;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The host's event loops. The server also needs the apply loop, for compactions. Thread-safe. */
final class ServerLoops implements EventLoops, AutoCloseable {
    private final ThreadEventLoops threads = new ThreadEventLoops();
    private final Map<String, EventLoop> byName = new ConcurrentHashMap<>();
    private final Map<EventLoop, Thread> running = new ConcurrentHashMap<>();

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        EventLoop loop = threads.loop(name, failed);
        running.put(loop,
                CompletableFuture.supplyAsync(Thread::currentThread, loop).join());
        byName.put(name, loop);
        return loop;
    }

    /** The apply loop; empty until the group has started. */
    Optional<EventLoop> applyLoop() {
        return byName.entrySet().stream().filter(loop -> loop.getKey().startsWith("apply"))
                .map(Map.Entry::getValue).findAny();
    }

    @Override
    public Executor background() {
        return threads.background();
    }

    @Override
    public Clock clock() {
        return threads.clock();
    }

    /** Closes all loops, and waits until they have run their last tasks, or until {@code deadlineNanos}. */
    void stop(long deadlineNanos) throws InterruptedException {
        running.keySet().forEach(EventLoop::close);
        for (Thread thread : running.values()) {
            if (!thread.equals(Thread.currentThread())) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - clock().nanos());
            }
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
