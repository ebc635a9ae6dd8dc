// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import io.grpc.Status;
import io.jangada.server.internal.transport.calls.JsonSink;
import io.jangada.server.internal.transport.exchange.GatewayError;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;

/**
 * An answer over HTTP: a single JSON text, or one line for each message, sent without a delay. Each line is one chunk, since a client may
 * parse each chunk by itself.
 */
record LinesSink(HttpExchange exchange, GatewayRoute route) implements JsonSink {
    @Override
    public ChannelFuture message(ByteBuf json) {
        return exchange.piece(json.writeByte('\n'));
    }

    @Override
    public ChannelFuture part(ByteBuf json) {
        if (!exchange.hasBegun()) {
            exchange.output().longAnswerBegins();
        }
        return exchange.piece(json);
    }

    @Override
    public void only(ByteBuf json) {
        exchange.sendCounted(HttpResponseStatus.OK, HttpExchange.JSON, json);
    }

    @Override
    public void failed(Status status) {
        String json = route.error(status);
        if (exchange.hasBegun()) {
            var _ = exchange
                    .piece(Unpooled.copiedBuffer(json + "\n", StandardCharsets.UTF_8));
            exchange.end();
        } else {
            exchange.send(GatewayError.httpStatus(status.getCode()), HttpExchange.JSON, json);
        }
    }

    @Override
    public void end() {
        if (exchange.hasBegun()) {
            exchange.end();
        } else {
            only(Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    public void reset() {
        exchange.reset();
    }
}
