// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.network.tcp.NettyLoops;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.ThreadEventLoops;
import io.jangada.server.internal.auth.Passwords;
import io.jangada.server.internal.sizes.Sizes;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The threads of one member. docs/reference/threads.md says what each may wait for. Thread-safe. */
final class ThreadWorkers implements Workers {
    private static final int UNSCHEDULED_TASKS_MAX = 10_000;

    private final String memberName;
    private final ThreadEventLoops loops = new ThreadEventLoops();
    private final Map<EventLoop, Thread> running = new ConcurrentHashMap<>();
    private final EventLoopGroup clientLoops;
    /** Apart from the clients' loops, so that heartbeats and entries do not wait behind requests. */
    private final EventLoopGroup peerLoop;
    private final ThreadPoolExecutor readers;
    private final ThreadPoolExecutor shortReaders;

    ThreadWorkers(String memberName, Sizes sizes) {
        this.memberName = memberName;
        clientLoops = NettyLoops.create(sizes.clientLoops(), new DefaultThreadFactory("clients"));
        peerLoop = NettyLoops.create(1, new DefaultThreadFactory("peers"));
        readers = pool("read-" + memberName, sizes.readers());
        shortReaders = pool("short-read-" + memberName, sizes.readers());
    }

    /* The scheduler gives the turns, and each turn must find a thread. The spare threads stand in for short reads that have become long, and
     * for the member's own hashes. Only work without a turn can fill the queue. */
    private static ThreadPoolExecutor pool(String prefix, int turns) {
        int count = 2 * turns;
        return new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(UNSCHEDULED_TASKS_MAX),
                Thread.ofPlatform().daemon().name(prefix + "-", 0).factory());
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        EventLoop loop = loops.loop(name, failed);
        running.put(loop, CompletableFuture.supplyAsync(Thread::currentThread, loop).join());
        return loop;
    }

    @Override
    public EventLoop lastingLoop(String name, Consumer<Throwable> failed) {
        return loops.loop(name, failed);
    }

    @Override
    public Executor background() {
        return loops.background();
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
    public EventLoopGroup clientLoops() {
        return clientLoops;
    }

    @Override
    public Passwords newPasswords(int cost) {
        return new Passwords(cost, clock()::nanos);
    }

    @Override
    public Executor stopper() {
        return task -> new Thread(task, "stop-" + memberName).start();
    }

    /** The threads, clock and randomness for connections to peers. */
    TcpRuntime peerRuntime() {
        return new TcpRuntime(peerLoop, background(), new SplittableRandom(),
                InstantSource.system());
    }

    /* An interrupt ends the wait, and does not count as a timeout. */
    @Override
    public CompletableFuture<Boolean> await(CompletableFuture<?> event, Duration max) {
        try {
            event.get(max.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException _) {
            return CompletableFuture.completedFuture(false);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Void> close(RaftHost host) {
        host.close();
        return CompletableFuture.completedFuture(null);
    }

    /* Netty's loops end last, since the other threads hand their results to them. */
    @Override
    public void end(Duration max) {
        try {
            finish(clock().nanos() + max.toNanos());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        running.keySet().forEach(EventLoop::close);
        readers.shutdown();
        shortReaders.shutdown();
        loops.close();
        for (EventLoopGroup group : List.of(clientLoops, peerLoop)) {
            boolean _ = group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(250, TimeUnit.MILLISECONDS);
        }
    }

    private void finish(long deadlineNanos) throws InterruptedException {
        drainClientLoops(deadlineNanos);
        running.keySet().forEach(EventLoop::close);
        for (Thread thread : running.values()) {
            if (!thread.equals(Thread.currentThread())) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - clock().nanos());
            }
        }
        for (ThreadPoolExecutor pool : List.of(readers, shortReaders)) {
            pool.shutdown();
            boolean _ = pool.awaitTermination(deadlineNanos - clock().nanos(),
                    TimeUnit.NANOSECONDS);
        }
        drainClientLoops(deadlineNanos);
    }

    private void drainClientLoops(long deadlineNanos) throws InterruptedException {
        for (EventExecutor loop : clientLoops) {
            if (!loop.inEventLoop()) {
                boolean _ = loop.submit(() -> {}).await(deadlineNanos - clock().nanos(),
                        TimeUnit.NANOSECONDS);
            }
        }
    }
}
