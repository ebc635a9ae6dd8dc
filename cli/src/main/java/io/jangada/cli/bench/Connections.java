// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.cli.client.EtcdClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The connections of a run, distributed evenly over the endpoints. Callbacks run directly on the event loops. Thread-safe. */
final class Connections implements AutoCloseable {
    private static final int CONNECTION_COUNT_DEFAULT = 8;

    private final EventLoopGroup loops;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Connects to the endpoints of {@code etcd}, with its TLS and its user. */
    Connections(EtcdClient etcd, int connectionCount, int threadCount) {
        loops = new MultiThreadIoEventLoopGroup(threadCount,
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        List<String> endpoints = etcd.endpoints();
        for (int i = 0; i < connectionCount; i++) {
            String endpoint = endpoints.get(i % endpoints.size());
            var builder = etcd.prepare(endpoint).directExecutor().disableRetry();
            // A Unix socket needs the channel type that gRPC has chosen.
            if (!endpoint.startsWith("unix") && builder instanceof NettyChannelBuilder netty) {
                netty.eventLoopGroup(loops).channelType(
                        Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class);
            }
            channels.add(builder.build());
            ConnectivityState ignored = channels.getLast().getState(true);
        }
    }

    /** The number of connections: eight, or a few more so that every endpoint gets the same number, but at most one for each client. */
    static int countFor(int clientCount, int endpointCount) {
        int perEndpoint = Math.ceilDiv(CONNECTION_COUNT_DEFAULT, endpointCount);
        return Math.max(1, Math.min(clientCount, perEndpoint * endpointCount));
    }

    int count() {
        return channels.size();
    }

    /** The connection for the client or request {@code number}. */
    Channel channel(long number) {
        return channels.get((int) (number % channels.size()));
    }

    /** Runs the task on an event loop after the delay. */
    void later(Runnable task, long delay, TimeUnit unit) {
        var ignored = loops.schedule(task, delay, unit);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        var ignored = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
