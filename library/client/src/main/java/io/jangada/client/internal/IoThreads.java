// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The threads of a client or a service: one event loop, and threads on demand for names, certificate files and recoveries. Thread-safe. */
public final class IoThreads {
    private static final long CLOSE_SECONDS = 5;

    private final EventLoop loop;
    private final ExecutorService blocking;

    /** The threads are daemons, and their names begin with {@code name}. */
    @SuppressWarnings("deprecation") // Netty 4.1 has no other group for NIO.
    public IoThreads(String name) {
        // Netty 4.1 and 4.2 have the same next() only in the interface.
        EventLoopGroup group = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
        loop = group.next();
        blocking = Executors
                .newCachedThreadPool(new DefaultThreadFactory(name + "-blocking", true));
    }

    public EventLoop loop() {
        return loop;
    }

    public Executor blocking() {
        return blocking;
    }

    /** Gives {@code task} to the loop. Returns false if the loop has ended. */
    public boolean maybeExecute(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Runs the remaining tasks, closes all channels, and ends the threads. Waits for that, unless the loop itself calls. */
    public void close() {
        var ended = loop.parent().shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .addListener(_ -> blocking.shutdown());
        if (!loop.inEventLoop()) {
            ended.awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }
}
