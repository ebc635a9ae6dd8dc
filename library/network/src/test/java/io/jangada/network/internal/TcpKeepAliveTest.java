// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.jangada.network.tcp.NettyLoops;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;

class TcpKeepAliveTest {
    @Test
    void socketsOfEachTransportHaveTheTimesOfEtcd() {
        assertTimes(new NioSocketChannel(),
                List.of(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT)));
        if (NettyLoops.usesEpoll()) {
            assertTimes(new EpollSocketChannel(),
                    List.of(EpollChannelOption.TCP_KEEPIDLE, EpollChannelOption.TCP_KEEPINTVL,
                            EpollChannelOption.TCP_KEEPCNT));
        }
    }

    /** A network that is closing closes each new socket before its handlers are added. */
    @Test
    void closedSocketIsLeftAlone() {
        Channel socket = new NioSocketChannel();
        socket.unsafe().closeForcibly();

        assertThatNoException().isThrownBy(() -> TcpKeepAlive.enable(socket));
    }

    private static void assertTimes(Channel socket, List<ChannelOption<Integer>> options) {
        try {
            TcpKeepAlive.enable(socket);
            assertThat(socket.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
            assertThat(options.stream().map(socket.config()::getOption)).containsExactly(30, 15, 9);
        } finally {
            socket.unsafe().closeForcibly();
        }
    }
}
