// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Connections, with event loops that end when they are closed. gRPC's shared loops would stay in a system call, and the JVM waits 0.3 s for
 * such a thread before it exits. Thread-safe.
 */
public final class ClientLoops implements AutoCloseable {
    private static final long CLOSE_MILLIS = 100;

    private final EventLoopGroup loops;
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();

    /** Starts without connections. */
    public ClientLoops(int threadCount) {
        loops = new MultiThreadIoEventLoopGroup(threadCount,
                new DefaultThreadFactory("client", true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /** Builds the {@code prepared} connection to {@code endpoint}. */
    public ManagedChannel build(String endpoint, ManagedChannelBuilder<?> prepared) {
        // A Unix socket needs the channel type that gRPC has chosen.
        if (!endpoint.startsWith("unix") && prepared instanceof NettyChannelBuilder netty) {
            netty.eventLoopGroup(loops).channelType(
                    Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class);
        }
        ManagedChannel channel = prepared.build();
        channels.add(channel);
        return channel;
    }

    /** Prepares a TCP connection without gRPC. The caller closes it. */
    Bootstrap bootstrap() {
        return new Bootstrap().group(loops)
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    /** Runs the task on an event loop after the delay. */
    public void later(Runnable task, long delay, TimeUnit unit) {
        var _ = loops.schedule(task, delay, unit);
    }

    /** Closes the connections, and then the loops. */
    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        // A connection that is still closing needs its loop. Netty's default waits until the loops are quiet.
        var _ = channels.stream().allMatch(ClientLoops::ends)
                ? loops.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
                : loops.shutdownGracefully();
    }

    private static boolean ends(ManagedChannel channel) {
        try {
            return channel.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
