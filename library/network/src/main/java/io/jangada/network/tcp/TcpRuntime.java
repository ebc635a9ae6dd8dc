// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The shared resources of a {@link TcpNetwork}, which outlive it. Immutable.
 *
 * @param loops event loops that use epoll or NIO
 * @param blocking runs blocking work: reading and writing snapshots, compressing, and looking up names. It
 *     needs several platform threads, because virtual threads would block their processor
 * @param random chooses the pauses between attempts to connect; only used while a peer is added
 * @param clock provides the connection times in the statistics; no decision depends on it
 */
public record TcpRuntime(EventLoopGroup loops, Executor blocking, RandomGenerator random,
        InstantSource clock) {

    private static final int SHUTDOWN_SECONDS = 5;

    /**
     * The I/O handlers for event loops: epoll if available, otherwise NIO. Needs Netty 4.2;
     * {@link NettyLoops#create} works with 4.1 too. Any thread.
     */
    public static IoHandlerFactory ioHandlers() {
        return NettyLoops.usesEpoll() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    /**
     * A runtime for a single network: one event loop, with epoll if available, and threads for
     * blocking work.
     */
    public static TcpRuntime standalone() {
        var loops = NettyLoops.create(1, new DefaultThreadFactory("network", true));
        var blocking = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("network-blocking-", 0).factory());
        return new TcpRuntime(loops, blocking, new SplittableRandom(), InstantSource.system());
    }

    /** Ends the event loops and waits for that. Close the networks first. */
    public void shutdown() {
        boolean _ = loops.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(2 * SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    }
}
