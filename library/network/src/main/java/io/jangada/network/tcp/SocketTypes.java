// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.internal.JarCheck;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;

/**
 * The types of sockets for a group of event loops. Immutable.
 *
 * @param isEpoll whether the loops use epoll; otherwise they use NIO
 */
record SocketTypes(boolean isEpoll) {

    /**
     * If more than 1 MiB of a connection waits for the operating system, nothing more is written
     * until this is below 256 KiB.
     */
    private static final WriteBufferWaterMark WATERMARKS = new WriteBufferWaterMark(256 << 10,
            1 << 20);
    /**
     * Netty's defaults for sockets, but with a larger minimum. Heartbeats would shrink the buffers, and each longer message would then take
     * two reads.
     */
    private static final RecvByteBufAllocator READ_BUFFERS = new AdaptiveRecvByteBufAllocator(
            1 << 10, 2 << 10, 64 << 10).maxMessagesPerRead(16);
    @SuppressWarnings("deprecation") // Netty 4.1 has only this name.
    private static final ChannelOption<RecvByteBufAllocator> READS = ChannelOption.RCVBUF_ALLOCATOR;

    static SocketTypes of(EventLoopGroup loops) {
        JarCheck.requireNetty();
        return new SocketTypes(NettyLoops.isEpoll(loops));
    }

    /** The address of a Unix domain socket. */
    SocketAddress at(Path socket) {
        if (isEpoll) {
            return new DomainSocketAddress(socket.toString());
        }
        return UnixDomainSocketAddress.of(socket);
    }

    /** Prepares a connection to {@code address}. */
    Bootstrap connecting(SocketAddress address) {
        Bootstrap bootstrap = new Bootstrap().option(ChannelOption.WRITE_BUFFER_WATER_MARK,
                WATERMARKS).option(READS, READ_BUFFERS);
        if (address instanceof InetSocketAddress) {
            return bootstrap.channel(isEpoll ? EpollSocketChannel.class : NioSocketChannel.class)
                    .option(ChannelOption.TCP_NODELAY, true);
        }
        return bootstrap.channel(
                isEpoll ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class);
    }

    /** Prepares to listen on {@code address}. */
    ServerBootstrap listening(SocketAddress address) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATERMARKS)
                .childOption(READS, READ_BUFFERS);
        if (address instanceof InetSocketAddress) {
            return bootstrap
                    .channel(isEpoll
                            ? EpollServerSocketChannel.class
                            : NioServerSocketChannel.class)
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childOption(ChannelOption.TCP_NODELAY, true);
        }
        return bootstrap.channel(isEpoll
                ? EpollServerDomainSocketChannel.class
                : NioServerDomainSocketChannel.class);
    }
}
