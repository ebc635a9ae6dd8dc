// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import io.grpc.Status;
import io.jangada.server.internal.transport.calls.JsonSink;
import io.jangada.server.internal.transport.calls.LocalCall;
import io.jangada.server.internal.transport.connections.HttpBytes;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.jangada.server.internal.transport.exchange.RequestText;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A JSON call over a web socket. Each message has one request or response. The socket is closed when the call ends. It is not read while a
 * large message waits for its turn, the service takes no more requests, or a pong waits for the client. Belongs to the connection's loop.
 */
final class GatewaySocket extends SimpleChannelInboundHandler<WebSocketFrame> implements JsonSink {
    private final HttpExchange exchange;
    private final Channel channel;
    private final GatewayRoute route;
    private final RequestText text;
    private final GatewayRequests requests;
    private @Nullable LocalCall<?, ?> call;
    /** The bytes of an incomplete frame, which Netty's decoder holds. */
    private long undecodedBytes;
    private int waitingPongs;
    private boolean isInMessage;
    private boolean isClosing;

    private GatewaySocket(HttpExchange exchange, GatewayRoute route, int messageBytesMax) {
        this.exchange = exchange;
        this.channel = exchange.context().channel();
        this.route = route;
        this.text = new RequestText(exchange.ticket(), exchange::later, messageBytesMax,
                () -> count(0));
        this.requests = new GatewayRequests(route, exchange.ticket(), this::adjustReading);
    }

    /** Turns the connection of {@code exchange} into a web socket. If that is impossible, answers with the reason and returns null. */
    static @Nullable GatewaySocket open(HttpExchange exchange, GatewayRoute route,
            int messageBytesMax) {
        ChannelHandlerContext http = exchange.context();
        HttpRequest head = exchange.request();
        WebSocketServerHandshaker handshaker = new WebSocketServerHandshakerFactory(head.uri(),
                "Bearer", false, messageBytesMax).newHandshaker(head);
        if (handshaker == null || handshaker.version() == WebSocketVersion.V00) { // That draft has frames without a length.
            exchange.addedHeaders().set(HttpHeaderNames.SEC_WEBSOCKET_VERSION,
                    WebSocketVersion.V13.toHttpHeaderValue());
            exchange.send(HttpResponseStatus.UPGRADE_REQUIRED, HttpExchange.TEXT, "");
            return null;
        }
        try {
            var _ = handshaker.handshake(http.channel(),
                    new DefaultFullHttpRequest(head.protocolVersion(), head.method(), head.uri(),
                            Unpooled.EMPTY_BUFFER, head.headers(), EmptyHttpHeaders.INSTANCE));
        } catch (WebSocketHandshakeException malformed) {
            exchange.send(HttpResponseStatus.BAD_REQUEST, HttpExchange.TEXT,
                    malformed.getMessage() + "\n");
            return null;
        }
        exchange.letGo();
        GatewaySocket socket = new GatewaySocket(exchange, route, messageBytesMax);
        // HttpHandler stays last, and handles the errors and the end of the connection.
        http.pipeline().addBefore(http.name(), null, socket).get(HttpBytes.class)
                .onRead(socket::count);
        return socket;
    }

    GatewayRequests requests() {
        return requests;
    }

    /** Connects this socket with its call. */
    void start(LocalCall<?, ?> started) {
        call = started;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
        undecodedBytes -= wireBytes(frame.content().readableBytes());
        LocalCall<?, ?> open = call;
        if (open == null || isClosing || frame instanceof PongWebSocketFrame) {
            return;
        }
        if (frame instanceof PingWebSocketFrame) {
            waitingPongs++;
            channel.writeAndFlush(new PongWebSocketFrame(frame.content().retain()))
                    .addListener(_ -> {
                        waitingPongs--;
                        adjustReading();
                    });
        } else if (frame instanceof CloseWebSocketFrame) {
            open.cancel();
            close(WebSocketCloseStatus.NORMAL_CLOSURE);
        } else if (!text.add(frame.content())) {
            open.cancel();
            close(WebSocketCloseStatus.MESSAGE_TOO_BIG);
        } else if (frame.isFinalFragment()) {
            requests.add(text.take());
            open.receive();
        }
    }

    /* A client's frame has two bytes, the shortest form of its length, and a mask (RFC 6455, 5.2). Netty's decoder refuses others. */
    private static long wireBytes(int payloadBytes) {
        int lengthBytes = payloadBytes > 0xFFFF ? Long.BYTES : payloadBytes > 125 ? Short.BYTES : 0;
        return 2L + lengthBytes + Integer.BYTES + payloadBytes;
    }

    private void count(int readBytes) {
        exchange.ticket().received(readBytes);
        undecodedBytes += readBytes;
        text.endNeedlessTurn(undecodedBytes);
        text.count(undecodedBytes);
        adjustReading();
    }

    private void adjustReading() {
        channel.config().setAutoRead(!text.isWaiting() && requests.isEmpty() && waitingPongs == 0);
    }

    @Override
    public ChannelFuture message(ByteBuf json) {
        return channel.writeAndFlush(new TextWebSocketFrame(json)).addListener(this::checkWrite);
    }

    @Override
    public void only(ByteBuf json) {
        var _ = message(json);
        end();
    }

    @Override
    public void failed(Status status) {
        only(Unpooled.copiedBuffer(route.error(status), StandardCharsets.UTF_8));
    }

    @Override
    public ChannelFuture part(ByteBuf json) {
        WebSocketFrame frame = isInMessage
                ? new ContinuationWebSocketFrame(false, 0, json)
                : new TextWebSocketFrame(false, 0, json);
        isInMessage = true;
        return channel.writeAndFlush(frame).addListener(this::checkWrite);
    }

    private void checkWrite(Future<?> written) {
        if (!written.isSuccess() && channel.isOpen()) {
            channel.pipeline().fireExceptionCaught(written.cause());
        }
    }

    @Override
    public void end() {
        if (isInMessage) {
            channel.write(new ContinuationWebSocketFrame(true, 0, ""))
                    .addListener(this::checkWrite);
        }
        close(WebSocketCloseStatus.NORMAL_CLOSURE);
    }

    private void close(WebSocketCloseStatus why) {
        isClosing = true;
        channel.writeAndFlush(new CloseWebSocketFrame(why))
                .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void reset() {
        exchange.reset();
    }
}
