// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.network.internal.ChannelTimers;
import io.jangada.server.internal.transport.calls.ClientChannel;
import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.jangada.server.internal.transport.exchange.HttpOutput;
import io.jangada.server.internal.transport.exchange.HttpService;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/1.1 connection. It serves one request at a time, from its headers until the socket has taken its answer. The handler stops
 * reading while a body waits for its turn, and while later requests wait. So the queue holds at most the requests of one read. Belongs to
 * the connection's loop.
 */
public final class HttpHandler extends SimpleChannelInboundHandler<HttpObject>
        implements
            HttpOutput {
    private static final long LINGER_SECONDS = 2;
    /** An estimate of the objects of a message in the queue. */
    private static final int MESSAGE_BYTES = 256;
    /** The codec has unfinished headers in its input, in a line buffer, and as strings. */
    private static final int HEADER_COPIES = 3;

    private final HttpService http;
    private final HttpBytes bytes;
    private final Deque<HttpObject> waiting = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private @Nullable HttpExchange current;
    /** The memory that belongs to no call yet. */
    private long heldBytes;
    private boolean hasDecoded;
    private long undecodedBytes;
    /** The codec's line buffer never shrinks, so the longest headers count until the connection closes. */
    private long undecodedBytesMax;
    private long idleSinceNanos;

    /** The handler for the connection of {@code bytes}. */
    public HttpHandler(HttpService http, HttpBytes bytes) {
        this.http = http;
        this.bytes = bytes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        idleSinceNanos = nowNanos();
        bytes.onRead(this::countUndecoded);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ignored, HttpObject message) {
        hasDecoded = true;
        if (waiting.isEmpty() && takesMessages()) {
            receive(message);
        } else {
            waiting.add(ReferenceCountUtil.retain(message));
            hold(bytesOf(message));
        }
        adjustReading();
    }

    /** How long the connection has been waiting for its next request; empty during a request. */
    OptionalLong idleNanos() {
        return current == null
                ? OptionalLong.of(nowNanos() - idleSinceNanos)
                : OptionalLong.empty();
    }

    private long nowNanos() {
        return LoopClock.of(context()).nanos();
    }

    private boolean takesMessages() {
        return current == null || !current.hasArrived();
    }

    private void receive(HttpObject message) {
        if (current == null && message instanceof HttpRequest head) {
            current = new HttpExchange(http, this, head);
            bytes.writeFor(current.ticket());
            begin(current);
        }
        HttpExchange exchange = current;
        if (exchange == null) {
            return;
        }
        if (message instanceof HttpContent content) {
            exchange.receive(content.content());
        }
        if (message.decoderResult().isFailure()) {
            exchange.request().setDecoderResult(message.decoderResult());
            exchange.arrived();
        } else if (message instanceof LastHttpContent) {
            exchange.arrived();
        }
    }

    private void begin(HttpExchange exchange) {
        HttpRequest head = exchange.request();
        exchange.expectBody();
        if (exchange.isOver() || !head.headers().contains(HttpHeaderNames.EXPECT)) {
            return;
        }
        if (HttpUtil.is100ContinueExpected(head)) {
            var _ = context().writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        } else if (head.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
            exchange.send(HttpResponseStatus.EXPECTATION_FAILED, HttpExchange.TEXT, "");
        }
    }

    @Override
    public void resume() {
        while (!waiting.isEmpty() && takesMessages()) {
            HttpObject message = waiting.remove();
            hold(-bytesOf(message));
            try {
                receive(message);
            } finally {
                ReferenceCountUtil.release(message);
            }
        }
        adjustReading();
    }

    private void adjustReading() {
        context().channel().config()
                .setAutoRead(waiting.isEmpty() && (current == null || !current.isWaiting()));
    }

    private void countUndecoded(int readBytes) {
        undecodedBytes = hasDecoded ? 0 : undecodedBytes + readBytes;
        hasDecoded = false;
        if (undecodedBytes > undecodedBytesMax) {
            hold((undecodedBytes - undecodedBytesMax) * HEADER_COPIES);
            undecodedBytesMax = undecodedBytes;
        }
    }

    private void hold(long more) {
        heldBytes += more;
        ClientChannel.of(context().channel()).ifPresent(
                client -> client.holdHeaders(Math.clamp(heldBytes, 0, Integer.MAX_VALUE)));
    }

    private static long bytesOf(HttpObject message) {
        return MESSAGE_BYTES
                + (message instanceof HttpRequest head ? HttpExchange.bytesOf(head) : 0)
                + (message instanceof HttpContent content ? content.content().readableBytes() : 0);
    }

    @Override
    public ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public ChannelFuture write(HttpObject part) {
        HttpExchange exchange = Objects.requireNonNull(current);
        return context().writeAndFlush(part).addListener(done -> {
            if (!done.isSuccess()) {
                exceptionCaught(context(), done.cause());
            } else if (part instanceof LastHttpContent) {
                answered(exchange);
            }
        });
    }

    private void answered(HttpExchange exchange) {
        exchange.close();
        if (!exchange.hasArrived()) {
            linger();
        } else if (!exchange.keepsAlive()) {
            var _ = context().close();
        } else {
            current = null;
            idleSinceNanos = nowNanos();
            if (!context().channel().config().isAutoRead()) {
                exchange.later(this::resume); // Otherwise a hundred requests that arrive at once would nest a hundred calls.
            }
        }
    }

    /* The client still sends its request. If the member closed the connection now, a reset would destroy the answer. */
    private void linger() {
        Channel channel = context().channel();
        channel.config().setAutoRead(true);
        if (channel instanceof DuplexChannel duplex
                && channel.pipeline().get(SslHandler.class) == null) {
            var _ = duplex.shutdownOutput();
        }
        ChannelTimers.schedule(channel, () -> {
            var _ = channel.close();
        }, LINGER_SECONDS, TimeUnit.SECONDS);
    }

    /* Closes below TLS, which would first wait for the client to read. */
    @Override
    public void reset() {
        if (context().channel().isOpen()) {
            var _ = context().pipeline().firstContext().close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext closed) {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        if (current != null) {
            current.close();
        }
        closed.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
        ConnectionErrors.log(failed.channel(), cause);
        reset();
    }
}
