// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the member is ready (sd_notify). systemd restarts a service of type notify, such as etcd's own unit, if this message
 * does not come in time.
 */
final class SystemdNotice {
    /** The environment variable with the path of systemd's socket. It is missing for other types of services. */
    static final String VARIABLE = "NOTIFY_SOCKET";

    private static final Logger LOGGER = LoggerFactory.getLogger(SystemdNotice.class);
    private static final String READY = "READY=1";

    private SystemdNotice() {}

    /**
     * Sends the message to {@code socket}: a path, or an abstract name after an at sign. Does nothing if it is empty. Blocks for moments.
     */
    static void ready(String socket) {
        if (socket.isEmpty()) {
            return;
        }
        if (!Epoll.isAvailable()) {
            LOGGER.warn(
                    "cannot notify systemd that the member is ready, because Netty's native epoll transport is not"
                            + " available. systemd may time out and stop the member",
                    Epoll.unavailabilityCause());
            return;
        }
        String name = socket.startsWith("@") ? "\0" + socket.substring(1) : socket;
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            ChannelFuture sent = new Bootstrap().group(loop)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(new DomainSocketAddress(name)).awaitUninterruptibly();
            if (sent.isSuccess()) {
                sent = sent.channel()
                        .writeAndFlush(Unpooled.copiedBuffer(READY, StandardCharsets.UTF_8))
                        .awaitUninterruptibly();
            }
            if (!sent.isSuccess()) {
                LOGGER.warn(
                        "cannot notify systemd that the member is ready, so systemd may time out and stop the"
                                + " member. Check the socket in NOTIFY_SOCKET",
                        sent.cause());
            }
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
