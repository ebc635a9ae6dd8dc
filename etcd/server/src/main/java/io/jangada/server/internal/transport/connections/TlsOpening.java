// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsFailure;
import io.jangada.server.internal.transport.calls.ClientChannel;
import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds TLS to an accepted connection. After the handshake, it replaces itself by {@code next}. It reads nothing before it has checked
 * whether the certificate files have changed. Belongs to the connection's loop.
 */
public final class TlsOpening extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(TlsOpening.class);

    private final TlsContexts contexts;
    private final ChannelHandler next;
    private final boolean isOptional;

    /** For one connection. */
    public TlsOpening(TlsContexts contexts, ChannelHandler next) {
        this(contexts, next, false);
    }

    private TlsOpening(TlsContexts contexts, ChannelHandler next, boolean isOptional) {
        this.contexts = contexts;
        this.next = next;
        this.isOptional = isOptional;
    }

    /** For one connection that may also be without TLS. Its first byte decides. */
    public static TlsOpening optional(TlsContexts contexts, ChannelHandler next) {
        return new TlsOpening(contexts, next, true);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(false);
        contexts.current(now -> {
            if (context.executor().inEventLoop()) {
                open(context, now);
            } else {
                context.executor().execute(() -> open(context, now));
            }
        });
    }

    private void open(ChannelHandlerContext context, TlsContexts.Contexts now) {
        if (context.isRemoved()) {
            return; // The client has disconnected in the meantime.
        }
        context.pipeline().addBefore(context.name(), null, isOptional
                ? new FirstByte(context, now)
                : newTls(now, context.channel()));
        context.channel().config().setAutoRead(true);
    }

    private SslHandler newTls(TlsContexts.Contexts now, Channel channel) {
        SslHandler tls = contexts.accept(now, channel);
        tls.setHandshakeTimeout(FirstBytes.OPENING_SECONDS_MAX, TimeUnit.SECONDS); // It includes the wait for a thread.
        ClientChannel.of(channel).ifPresent(client -> client.beginTls(tls));
        return tls;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case SslHandshakeCompletionEvent done when done.isSuccess() -> giveWay(context);
            case SslHandshakeCompletionEvent failed -> {
                String reason = TlsFailure.reason(failed.cause());
                // Load balancers and monitors connect every few seconds only to test the port, and send nothing.
                if (!reason.equals(TlsFailure.CLOSED)) {
                    LOGGER.warn("rejected connection on client endpoint remote-addr={} error={}",
                            context.channel().remoteAddress(), reason);
                }
                var _ = context.close();
            }
            default -> context.fireUserEventTriggered(event);
        }
    }

    private void giveWay(ChannelHandlerContext context) {
        context.pipeline().replace(this, null, next);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ConnectionErrors.close(context, cause);
    }

    /** Waits for the first byte, and then gives way to TLS or to the protocol itself. It passes on the bytes that it has read. */
    private final class FirstByte extends FirstBytes {
        /** TLS begins with a handshake record (RFC 8446, 5.1). No request of HTTP begins with this control character. */
        private static final byte HANDSHAKE = 22;

        private final ChannelHandlerContext opening;
        private final TlsContexts.Contexts now;

        FirstByte(ChannelHandlerContext opening, TlsContexts.Contexts now) {
            this.opening = opening;
            this.now = now;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.getByte(in.readerIndex()) == HANDSHAKE) {
                context.pipeline().replace(this, null, newTls(now, context.channel()));
            } else {
                giveWay(opening);
                context.pipeline().remove(this);
            }
        }
    }
}
