// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.network.tcp.NettyLoops;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.internal.Sizes;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The event loops and the readers of one member. docs/reference/threads.md says what each may wait for. Thread-safe. */
final class ServerThreads implements AutoCloseable {
    private static final int UNSCHEDULED_TASKS_MAX = 10_000;

    private final ServerLoops loops = new ServerLoops();
    private final EventLoopGroup clientLoops;
    /** Apart from the clients' loops, so that heartbeats and entries do not wait behind requests. */
    private final EventLoopGroup peerLoop;
    private final EventLoop serverLoop;
    private final EventLoop watchLoop;
    private final ThreadPoolExecutor readers;
    private final ThreadPoolExecutor shortReaders;

    /** Makes the threads. {@code failed} gets each exception that ends the server loop or the watch loop. */
    ServerThreads(ServerConfig config, Consumer<Throwable> failed) {
        Sizes sizes = Sizes.ofProcess();
        clientLoops = NettyLoops.create(sizes.clientLoops(), new DefaultThreadFactory("clients"));
        peerLoop = NettyLoops.create(1, new DefaultThreadFactory("peers"));
        serverLoop = loops.loop("server-" + config.name(), failed);
        watchLoop = loops.loop("watch-" + config.name(), failed);
        readers = pool("read-", sizes.readers(), config);
        shortReaders = pool("short-read-", sizes.readers(), config);
    }

    /* The scheduler gives the turns, and each turn must find a thread. The spare threads stand in for short reads that have become long, and
     * for the member's own hashes. Only work without a turn can fill the queue. */
    private static ThreadPoolExecutor pool(String prefix, int turns, ServerConfig config) {
        int count = 2 * turns;
        return new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(UNSCHEDULED_TASKS_MAX),
                Thread.ofPlatform().daemon().name(prefix + config.name() + "-", 0).factory());
    }

    /** The loops of the Raft host. */
    ServerLoops loops() {
        return loops;
    }

    Clock clock() {
        return loops.clock();
    }

    /** Runs tasks that block. */
    Executor background() {
        return loops.background();
    }

    /** The loop for leases and timers. An exception on it stops the member. */
    EventLoop serverLoop() {
        return serverLoop;
    }

    /** The server loop for tasks of requests. Their exceptions are only logged. */
    EventLoop requestLoop() {
        return new RequestLoop(serverLoop);
    }

    EventLoop watchLoop() {
        return watchLoop;
    }

    EventLoopGroup clientLoops() {
        return clientLoops;
    }

    Executor readers() {
        return task -> readers.execute(RequestLoop.guarded(task));
    }

    Executor shortReaders() {
        return task -> shortReaders.execute(RequestLoop.guarded(task));
    }

    /** The threads, clock and randomness for connections to peers. */
    TcpRuntime peerRuntime() {
        return new TcpRuntime(peerLoop, background(), new SplittableRandom(),
                InstantSource.system());
    }

    /**
     * Lets the threads finish their tasks, for at most {@code max}. Close the connections first, so that no new work arrives. Netty's loops
     * stay until {@link #close}, since the other threads hand their results to them.
     */
    void finish(Duration max) throws InterruptedException {
        long deadlineNanos = clock().nanos() + max.toNanos();
        drainClientLoops(deadlineNanos);
        loops.stop(deadlineNanos);
        for (ThreadPoolExecutor pool : List.of(readers, shortReaders)) {
            pool.shutdown();
            boolean ignored = pool.awaitTermination(deadlineNanos - clock().nanos(),
                    TimeUnit.NANOSECONDS);
        }
        drainClientLoops(deadlineNanos);
    }

    private void drainClientLoops(long deadlineNanos) throws InterruptedException {
        for (EventExecutor loop : clientLoops) {
            if (!loop.inEventLoop()) {
                boolean ignored = loop.submit(() -> {}).await(deadlineNanos - clock().nanos(),
                        TimeUnit.NANOSECONDS);
            }
        }
    }

    @Override
    public void close() {
        serverLoop.close();
        watchLoop.close();
        readers.shutdown();
        shortReaders.shutdown();
        loops.close();
        for (EventLoopGroup group : List.of(clientLoops, peerLoop)) {
            boolean ignored = group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(250, TimeUnit.MILLISECONDS);
        }
    }
}
