// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.harness.Polling;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.JdkSslContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;

/** The connections of one certificate to one member. They have their own event loop, so no other client delays them. Thread-safe. */
final class Client implements AutoCloseable {

    private final JdkSslContext tls;
    private final String endpoint;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1,
            NioIoHandler.newFactory());
    private final Queue<Runnable> closers = new ConcurrentLinkedQueue<>();

    Client(Identity identity, String endpoint) throws SSLException {
        this.tls = identity.clientTls();
        this.endpoint = endpoint;
    }

    /** Opens another connection. */
    ManagedChannel connect() {
        return open(builder().channelType(NioSocketChannel.class));
    }

    /** Opens a connection that reads steadily, at about {@code bytesPerSecond}. It slows this client's other connections too. */
    ManagedChannel connectSlowly(int bytesPerSecond) {
        return open(builder().flowControlWindow(64 << 10).channelFactory(() -> {
            var socket = new NioSocketChannel();
            socket.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object bytes) {
                    LockSupport
                            .parkNanos(TimeUnit.SECONDS.toNanos(((ByteBuf) bytes).readableBytes())
                                    / bytesPerSecond);
                    context.fireChannelRead(bytes);
                }
            });
            return socket;
        }));
    }

    private NettyChannelBuilder builder() {
        return NettyChannelBuilder.forTarget(endpoint).proxyDetector(_ -> null)
                .sslContext(tls).eventLoopGroup(loop).directExecutor()
                .disableRetry().maxInboundMessageSize(Integer.MAX_VALUE);
    }

    private ManagedChannel open(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        closers.add(channel::shutdownNow);
        return channel;
    }

    /** Stops reading the sockets until {@link #close}, like a process that has got SIGSTOP. */
    void freeze() {
        var closed = new Semaphore(0);
        closers.add(closed::release);
        loop.execute(closed::acquireUninterruptibly);
    }

    HttpClient http(HttpClient.Version version) {
        HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(tls.context()).version(version).build();
        closers.add(http::shutdownNow);
        return http;
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://" + endpoint + path))
                .timeout(Polling.PATIENCE);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        var _ = loop.shutdownGracefully();
    }
}
