// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdNoticeTest {
    @Test
    void systemdIsNotifiedThatTheMemberIsReady(@TempDir Path folder) throws Exception {
        assertThat(heard(folder.resolve("notify").toString(), folder.resolve("notify").toString()))
                .isEqualTo("READY=1");
    }

    @Test
    void socketMayBeInTheAbstractNamespace() throws Exception {
        String name = "jangada-" + ProcessHandle.current().pid();
        assertThat(heard("\0" + name, "@" + name)).isEqualTo("READY=1");
    }

    @Test
    void missingSocketIsIgnored(@TempDir Path folder) {
        SystemdNotice.ready(folder.resolve("gone").toString());
        SystemdNotice.ready("");
    }

    private static String heard(String at, String variable) throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs Linux with epoll");
        var heard = new CompletableFuture<String>();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            new Bootstrap().group(loop).channel(EpollDomainDatagramChannel.class)
                    .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context,
                                DomainDatagramPacket packet) {
                            heard.complete(packet.content().toString(StandardCharsets.UTF_8));
                        }
                    }).bind(new DomainSocketAddress(at)).sync();
            SystemdNotice.ready(variable);
            return heard.get();
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
