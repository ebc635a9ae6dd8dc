// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An answer over HTTP: a single JSON text, or one line for each message, sent without a delay. */
final class LinesSink implements GatewaySink {
    private final HttpExchange exchange;
    private boolean hasBegun;

    LinesSink(HttpExchange exchange) {
        this.exchange = exchange;
    }

    @Override
    public boolean isWritable() {
        return exchange.isWritable();
    }

    @Override
    public void message(String json) {
        begin();
        exchange.piece(json + "\n");
    }

    private void begin() {
        if (!hasBegun) {
            hasBegun = true;
            exchange.begin(HttpResponseStatus.OK, HttpExchange.JSON);
        }
    }

    @Override
    public void part(String json, CompletableFuture<@Nullable Void> taken) {
        begin();
        exchange.piece(json, taken);
    }

    @Override
    public void only(String json) {
        exchange.send(HttpResponseStatus.OK, HttpExchange.JSON, json);
    }

    @Override
    public void failed(Status status, String json) {
        if (hasBegun) {
            exchange.piece(json + "\n");
            exchange.end();
        } else {
            exchange.send(GatewayError.httpStatus(status.getCode()), HttpExchange.JSON, json);
        }
    }

    @Override
    public void end() {
        if (hasBegun) {
            exchange.end();
        } else {
            exchange.send(HttpResponseStatus.OK, HttpExchange.JSON, "");
        }
    }
}
