// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.grpc.Status;
import io.jangada.server.internal.transport.ConnectionErrors;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A JSON call over a web socket. Each frame has one message, in both directions. The socket is closed when the call ends. While the service
 * accepts no more messages, the socket is not read. Belongs to the connection's loop.
 */
final class GatewaySocket extends SimpleChannelInboundHandler<WebSocketFrame>
        implements
            GatewaySink {
    private final ChannelHandlerContext http;
    private @Nullable GatewayCall call;
    private boolean isInMessage;

    private GatewaySocket(ChannelHandlerContext http) {
        this.http = http;
    }

    /** Turns the connection of {@code exchange} into a web socket. If that is impossible, answers with the reason and returns null. */
    static @Nullable GatewaySocket open(HttpExchange exchange, int messageBytesMax) {
        ChannelHandlerContext http = exchange.context();
        WebSocketServerHandshaker handshaker = new WebSocketServerHandshakerFactory(
                exchange.request().uri(), "Bearer", false, messageBytesMax)
                .newHandshaker(exchange.request());
        if (handshaker == null) {
            var ignored = WebSocketServerHandshakerFactory
                    .sendUnsupportedVersionResponse(http.channel())
                    .addListener(ChannelFutureListener.CLOSE);
            exchange.letGo();
            return null;
        }
        GatewaySocket socket = new GatewaySocket(http);
        http.pipeline().addAfter(http.name(), "gateway-socket", socket)
                .addAfter(http.name(), null, new WebSocketFrameAggregator(messageBytesMax));
        var ignored = handshaker.handshake(http.channel(), exchange.request(),
                new DefaultHttpHeaders(), http.channel().newPromise());
        return socket;
    }

    /** Connects this socket with its call. */
    void start(GatewayCall started) {
        call = started;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
        GatewayCall open = call;
        if (open == null) {
            return;
        }
        if (frame instanceof PingWebSocketFrame) {
            var ignored = context.writeAndFlush(new PongWebSocketFrame(frame.content().retain()),
                    context.voidPromise());
        } else if (frame instanceof CloseWebSocketFrame) {
            open.cancel();
            close(WebSocketCloseStatus.NORMAL_CLOSURE);
        } else if (!(frame instanceof PongWebSocketFrame) && !open.isHalfClosed()) {
            open.send(frame.content().toString(StandardCharsets.UTF_8));
            boolean takesMore = open.isReady(
                    () -> context.channel().config().setAutoRead(true));
            context.channel().config().setAutoRead(takesMore);
        }
    }

    @Override
    public boolean isWritable() {
        return http.channel().isWritable();
    }

    @Override
    public void message(String json) {
        var ignored = http.channel().writeAndFlush(new TextWebSocketFrame(json),
                http.channel().voidPromise());
    }

    @Override
    public void only(String json) {
        message(json);
        end();
    }

    @Override
    public void failed(Status status, String json) {
        message(json);
        end();
    }

    @Override
    public void part(String json, CompletableFuture<@Nullable Void> taken) {
        WebSocketFrame frame = isInMessage
                ? new ContinuationWebSocketFrame(false, 0, json)
                : new TextWebSocketFrame(false, 0, json);
        isInMessage = true;
        http.channel().writeAndFlush(frame)
                .addListener(written -> HttpExchange.complete(taken, written));
    }

    @Override
    public void end() {
        if (isInMessage) {
            var ignored = http.channel().write(new ContinuationWebSocketFrame(true, 0, ""),
                    http.channel().voidPromise());
        }
        close(WebSocketCloseStatus.NORMAL_CLOSURE);
    }

    private void close(WebSocketCloseStatus why) {
        var ignored = http.channel().writeAndFlush(new CloseWebSocketFrame(why))
                .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        GatewayCall open = call;
        if (open != null && context.channel().isWritable()) {
            open.resume();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        GatewayCall open = call;
        if (open != null) {
            open.cancel();
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ConnectionErrors.close(context, cause);
    }
}
