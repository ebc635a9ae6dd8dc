// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;

/**
 * Turns on TCP keep-alive with etcd's times (etcd: keepaliveListener; Go: net/dial.go). The probes keep an idle connection in the tables of
 * NAT and firewalls, and detect a host that has vanished. Linux would send the first probe after two hours. Any thread.
 */
public final class TcpKeepAlive {
    private static final int IDLE_SECONDS = 30;
    private static final int INTERVAL_SECONDS = 15;
    private static final int PROBES_MAX = 9;
    /** An application may have built its runtime without this module. NIO then has the system's times. */
    private static final boolean NIO_HAS_TIMES = ModuleLayer.boot().findModule("jdk.net")
            .isPresent();

    private TcpKeepAlive() {}

    /** Does nothing unless {@code channel} is an open TCP socket. */
    public static void enable(Channel channel) {
        if (!(channel instanceof SocketChannel) || !channel.isOpen()) {
            return;
        }
        ChannelConfig socket = channel.config();
        socket.setOption(ChannelOption.SO_KEEPALIVE, true);
        if (!(channel instanceof NioSocketChannel)) {
            socket.setOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_SECONDS);
            socket.setOption(EpollChannelOption.TCP_KEEPINTVL, INTERVAL_SECONDS);
            socket.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES_MAX);
        } else if (NIO_HAS_TIMES) {
            socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_SECONDS);
            socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                    INTERVAL_SECONDS);
            socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES_MAX);
        }
    }
}
