// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.loops.ThreadEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Event loops with one platform thread each, and platform threads for background work, one for each
 * task that runs at a time. Virtual threads would not do: while one forces a file or looks up a
 * name, it blocks its processor for others (JEP 444: pinning in native calls). Thread-safe.
 */
public final class ThreadEventLoops implements EventLoops, AutoCloseable {
    private final ExecutorService background = Executors.newCachedThreadPool(
            Interrupts.sharing(Thread.ofPlatform().daemon().name("raft-background-", 0).factory()));

    /** Starts without threads; each loop creates its own. */
    public ThreadEventLoops() {}

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        ThreadEventLoop loop = new ThreadEventLoop(name, clock(), failed);
        loop.start();
        return loop;
    }

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public Clock clock() {
        return System::nanoTime;
    }

    /** Lets running background work end, and accepts no more. Does not wait. */
    @Override
    public void close() {
        background.shutdown();
    }
}
