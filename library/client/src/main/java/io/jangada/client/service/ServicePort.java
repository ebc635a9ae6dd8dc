// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.jangada.client.internal.FairLimit;
import io.jangada.client.internal.Frames;
import io.jangada.network.HostPort;
import io.jangada.network.ListenException;
import io.jangada.network.internal.TcpKeepAlive;
import io.jangada.network.tls.TlsContexts;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Accepts the connections of clients. Belongs to the service's loop, once it listens. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a channel to close.
final class ServicePort extends ChannelInitializer<Channel> {
    /** The room in a frame for the fields beside a command or query. */
    private static final int FIELD_BYTES_MAX = 1_024;
    private static final int WRITE_SECONDS_MAX = 60;
    private static final int READ_SECONDS_MAX = 60;

    private final ServiceParts parts;
    private final @Nullable TlsContexts tls;
    private final FairLimit requestBytes = new FairLimit(ByteBudget.TOTAL_BYTES_MAX);
    private final FairLimit answerBytes = new FairLimit(ByteBudget.TOTAL_BYTES_MAX);
    private int connectionCount;

    ServicePort(ServiceParts parts, @Nullable TlsContexts tls) {
        this.parts = parts;
        this.tls = tls;
    }

    /** Listens at {@code address}, and returns it with the actual port. Blocks. */
    HostPort listen(HostPort address) throws ListenException {
        ChannelFuture bound = new ServerBootstrap().group(parts.threads().loop())
                .channel(NioServerSocketChannel.class).option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.AUTO_READ, false).childHandler(this)
                .bind(new InetSocketAddress(address.host(), address.port())).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String reason = bound.cause().getMessage();
            throw new ListenException(address, reason == null ? "unknown host" : reason,
                    bound.cause());
        }
        return new HostPort(address.host(),
                ((InetSocketAddress) bound.channel().localAddress()).getPort());
    }

    @Override
    protected void initChannel(Channel channel) {
        if (connectionCount >= parts.settings().connectionsMax()) {
            parts.warnings().warn("refused a client, because there are too many connections",
                    "connectionsMax=" + connectionCount);
            channel.close();
            return;
        }
        TcpKeepAlive.enable(channel);
        connectionCount++;
        channel.closeFuture().addListener(_ -> connectionCount--);
        TlsContexts contexts = tls;
        if (contexts == null) {
            serve(channel);
            return;
        }
        contexts.current(now -> parts.threads().maybeExecute(() -> {
            // A client without TLS gets as far as its rejection, and so learns the reason.
            channel.pipeline().addLast(new OptionalSslHandler(now.acceptor()) {
                @Override
                protected SslHandler newSslHandler(ChannelHandlerContext context,
                        SslContext ignored) {
                    return contexts.accept(now, channel);
                }
            });
            serve(channel);
        }));
    }

    private void serve(Channel channel) {
        int frameBytesMax = parts.settings().messageBytesMax() + FIELD_BYTES_MAX;
        ByteBudget requests = new ByteBudget(requestBytes);
        channel.pipeline().addLast(new IdleStateHandler(READ_SECONDS_MAX, 0, 0),
                new LongFrames(requests, frameBytesMax));
        Frames.addTo(channel.pipeline(), frameBytesMax);
        channel.pipeline().addLast(new WriteTimeoutHandler(WRITE_SECONDS_MAX),
                new ServedClient(parts, channel, requests, new ByteBudget(answerBytes)));
        channel.config().setAutoRead(true);
    }
}
