// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.jangada.network.internal.TcpKeepAlive;
import io.jangada.network.tcp.NettyLoops;
import io.jangada.network.tls.TlsContexts;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.SocketAddress;

/** An open port. Thread-safe. */
public final class HttpListener implements AutoCloseable {
    /**
     * Linux would queue megabytes for a slow client. Short responses would wait behind them, and the member would see no progress until much
     * of the queue is gone. Bytes in flight do not count, so a distant client keeps its speed.
     */
    private static final int UNSENT_BYTES_MAX = 128 << 10;

    private final Channel channel;

    private HttpListener(Channel channel) {
        this.channel = channel;
    }

    /**
     * Listens at {@code address}. Blocks until the port is open, so event loops must not call it.
     *
     * @param limit counts its connections
     * @throws IOException if the address cannot be bound
     */
    public static HttpListener bind(EventLoopGroup loops, Class<? extends ServerChannel> type,
            SocketAddress address, ConnectionLimit limit, HttpPipeline pipeline)
            throws IOException {
        return bind(loops, type, address, limit, pipeline.alone());
    }

    /** Listens at {@code address} with TLS. Blocks until the port is open. */
    public static HttpListener bind(EventLoopGroup loops, Class<? extends ServerChannel> type,
            SocketAddress address, ConnectionLimit limit, HttpPipeline pipeline,
            TlsContexts tls)
            throws IOException {
        return bind(loops, type, address, limit, pipeline.alone(tls));
    }

    static HttpListener bind(EventLoopGroup loops, Class<? extends ServerChannel> type,
            SocketAddress address, ConnectionLimit limit,
            ChannelInitializer<Channel> connections)
            throws IOException {
        ChannelFuture bound = new ServerBootstrap().group(loops).channel(type)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (limit.admit(channel)) {
                            configure(channel);
                            channel.pipeline().addLast(connections);
                        }
                    }
                }).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("address in use or not available", bound.cause());
        }
        return new HttpListener(bound.channel());
    }

    private static void configure(Channel connection) {
        TcpKeepAlive.enable(connection);
        if (NettyLoops.usesEpoll() && connection instanceof EpollSocketChannel socket) {
            socket.config().setTcpNotSentLowAt(UNSENT_BYTES_MAX);
        }
    }

    /** The address with the port number that was bound. */
    public SocketAddress address() {
        return channel.localAddress();
    }

    /** Closes the port. Open connections stay until their loop ends. */
    @Override
    public void close() {
        var _ = channel.close().awaitUninterruptibly();
    }
}
