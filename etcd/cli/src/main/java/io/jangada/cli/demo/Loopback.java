// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.function.Consumer;

/** Sockets on 127.0.0.1, all served by one event loop. Thread-safe. */
final class Loopback {
    private static final String ADDRESS = "127.0.0.1";

    private final EventLoop loop;

    /** Starts the loop, which runs until the process ends. */
    Loopback(String threadName) {
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true),
                NioIoHandler.newFactory()).next();
    }

    EventLoop loop() {
        return loop;
    }

    /** Opens {@code port}, or any port for 0. The loop passes each connection to {@code accepted}. The loop must not call this. */
    Channel listen(int port, Consumer<Channel> accepted) throws IOException {
        ChannelFuture bound = new ServerBootstrap().group(loop)
                .channel(NioServerSocketChannel.class).childHandler(initializer(accepted))
                .bind(ADDRESS, port).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on " + ADDRESS + ":" + port + ": "
                    + bound.cause().getMessage(), bound.cause());
        }
        return bound.channel();
    }

    /** Begins to connect to {@code port}, with {@code handlers} in the pipeline. */
    ChannelFuture connect(int port, ChannelHandler... handlers) {
        return new Bootstrap().group(loop).channel(NioSocketChannel.class)
                .handler(initializer(channel -> channel.pipeline().addLast(handlers)))
                .connect(ADDRESS, port);
    }

    private static ChannelHandler initializer(Consumer<Channel> prepare) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                prepare.accept(channel);
            }
        };
    }
}
