// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP/1.1 connection. It answers the requests one after the other, in their order. A request waits until the client has read enough of
 * the earlier answers. While requests wait, the handler stops reading. So the queue holds at most the requests of one read. Belongs to the
 * connection's loop.
 */
final class HttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpHandler.class);

    private final HttpAccess access;
    private final HttpEndpoint endpoint;
    private final Deque<FullHttpRequest> waiting = new ArrayDeque<>();
    private @Nullable HttpExchange current;

    /**
     * The handler for one connection.
     *
     * @param endpoint answers its requests
     */
    HttpHandler(HttpAccess access, HttpEndpoint endpoint) {
        this.access = access;
        this.endpoint = endpoint;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (current == null && waiting.isEmpty() && context.channel().isWritable()) {
            answer(context, request.retain());
        } else {
            waiting.add(request.retain());
            context.channel().config().setAutoRead(false);
        }
    }

    private void answer(ChannelHandlerContext context, FullHttpRequest request) {
        HttpExchange exchange = new HttpExchange(new HttpOutput.Connection(context), request,
                access.answer(request.headers()), () -> {
                    current = null;
                    next(context);
                });
        current = exchange;
        access.pass(exchange, endpoint);
    }

    /* Runs as a separate task: a hundred requests that arrive at once would otherwise nest a hundred calls. */
    private void next(ChannelHandlerContext context) {
        if (waiting.isEmpty()) {
            return;
        }
        context.executor().execute(() -> {
            if (current != null || waiting.isEmpty() || !context.channel().isWritable()) {
                return;
            }
            FullHttpRequest request = waiting.remove();
            if (waiting.isEmpty()) {
                context.channel().config().setAutoRead(true);
            }
            answer(context, request);
        });
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        HttpExchange exchange = current;
        if (exchange == null) {
            next(context);
        } else if (context.channel().isWritable()) {
            exchange.becameWritable();
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        HttpExchange exchange = current;
        if (exchange != null) {
            exchange.goneAway();
        }
        waiting.forEach(FullHttpRequest::release);
        waiting.clear();
        context.fireChannelInactive();
    }

    /* An IOException only means that the client has disconnected. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOGGER.warn("request failed unexpectedly", cause);
        }
        var ignored = context.close();
    }
}
