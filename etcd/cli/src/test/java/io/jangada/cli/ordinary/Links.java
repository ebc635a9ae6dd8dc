// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The links of one cluster, whose delay is counted in steps. While the links {@linkplain #hold hold}, bytes arrive only at the next
 * {@link #step}, so a round trip takes two steps. Bandwidth is unlimited, unlike with a blocking filter of the harness's {@code TcpProxy}.
 * The test's thread calls the methods, and one event loop owns the state.
 */
final class Links implements AutoCloseable {
    static final int ROUND_TRIP_STEPS = 2;

    private record Delivery(long dueStep, Runnable action) {}

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1,
            NioIoHandler.newFactory());
    private final List<Delivery> inFlight = new ArrayList<>();
    private boolean isHolding;
    private int fsyncSteps;
    private long stepCount;

    /** Opens a link to {@code url}, and returns the URL of its near end. */
    String to(String url) {
        return "http://127.0.0.1:" + listen(near -> {
            ChannelFuture far = new Bootstrap().group(loop).channel(NioSocketChannel.class)
                    .handler(new Forwarder(near, () -> 1))
                    .connect("127.0.0.1", URI.create(url).getPort());
            near.config().setAutoRead(false);
            near.pipeline().addLast(new Forwarder(far.channel(), () -> 1));
            var _ = far.addListener(_ -> near.config().setAutoRead(true));
        });
    }

    /** Opens a port for {@code slow-fsync.py}, which echoes each call after the delay of an fsync. */
    int disk() {
        return listen(member -> member.pipeline().addLast(new Forwarder(member, () -> fsyncSteps)));
    }

    private int listen(Consumer<Channel> accepted) {
        Channel port = new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted.accept(channel);
                    }
                }).bind("127.0.0.1", 0).syncUninterruptibly().channel();
        return ((InetSocketAddress) port.localAddress()).getPort();
    }

    /** Delays all bytes by one step, and each fsync by {@code fsyncSteps}, until {@link #release}. */
    void hold(int fsyncSteps) {
        loop.submit(() -> {
            this.fsyncSteps = fsyncSteps;
            isHolding = true;
        }).syncUninterruptibly();
    }

    /** Delivers the bytes that are due. Returns false if none were in flight: a wait for a timer is no round trip. */
    boolean step() {
        return loop.submit(() -> {
            boolean wasInUse = !inFlight.isEmpty();
            deliverTo(++stepCount);
            return wasInUse;
        }).syncUninterruptibly().getNow();
    }

    /** Ends all delays. */
    void release() {
        loop.submit(() -> {
            isHolding = false;
            deliverTo(Long.MAX_VALUE);
        }).syncUninterruptibly();
    }

    private void deliverTo(long step) {
        List<Delivery> due = inFlight.stream().filter(one -> one.dueStep() <= step).toList();
        inFlight.removeIf(one -> one.dueStep() <= step);
        due.forEach(one -> one.action().run());
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** One direction of a connection. */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the connection.
    private final class Forwarder extends ChannelInboundHandlerAdapter {
        private final Channel receiver;
        private final IntSupplier delaySteps;

        Forwarder(Channel receiver, IntSupplier delaySteps) {
            this.receiver = receiver;
            this.delaySteps = delaySteps;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            delay(() -> receiver.writeAndFlush(bytes));
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            delay(() -> receiver.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
            context.close();
        }

        private void delay(Runnable action) {
            int steps = delaySteps.getAsInt();
            if (isHolding && steps > 0) {
                inFlight.add(new Delivery(stepCount + steps, action));
            } else {
                action.run();
            }
        }
    }
}
