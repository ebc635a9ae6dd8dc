// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Relays on loopback that delay each direction by half of a round trip. Unlike a filter of {@code TcpProxy}, they keep reading meanwhile, so
 * the delay limits no bandwidth. The main thread calls its methods, and one event loop serves all relays.
 */
final class Distance implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1,
            EpollIoHandler.newFactory());
    /** Written by the main thread, read by the loop. */
    private volatile Duration roundTrip = Duration.ZERO;

    Duration roundTrip() {
        return roundTrip;
    }

    /** Affects the open connections too. */
    void setRoundTrip(Duration time) {
        roundTrip = time;
    }

    /** Forwards the connections to {@code port} until {@link #close}. */
    void relay(int port, int targetPort) throws InterruptedException {
        new ServerBootstrap().group(loop).channel(EpollServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        connect(client, targetPort);
                    }
                }).bind(InetAddress.getLoopbackAddress(), port).sync();
    }

    private void connect(Channel client, int targetPort) {
        ChannelFuture target = new Bootstrap().group(loop).channel(EpollSocketChannel.class)
                .handler(new Direction(client))
                .connect(InetAddress.getLoopbackAddress(), targetPort);
        client.pipeline().addLast(new Direction(target.channel()));
        target.addListener(connected -> client.config().setAutoRead(connected.isSuccess()));
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Passes on the bytes of one channel, and then its end. */
    private final class Direction extends ChannelInboundHandlerAdapter {
        private final Channel receiver;
        private final Queue<Runnable> inTransit = new ArrayDeque<>();

        Direction(Channel receiver) {
            this.receiver = receiver;
        }

        @Override
        public void channelRead(ChannelHandlerContext ignored, Object bytes) {
            delay(() -> receiver.writeAndFlush(bytes)
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext ignored) {
            delay(() -> receiver.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
            var _ = context.close();
        }

        /* Each timer takes the oldest delivery, so a shorter round trip reorders nothing. */
        private void delay(Runnable delivery) {
            inTransit.add(delivery);
            var _ = loop.schedule(() -> inTransit.remove().run(), roundTrip.toNanos() / 2,
                    TimeUnit.NANOSECONDS);
        }
    }
}
