// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves a JSON report, which exists only once the member has started. Thread-safe. */
public final class ReportEndpoint {
    /** The starting thread writes it once; the Netty loops read it. */
    private volatile @Nullable Supplier<CompletableFuture<String>> report;

    public void show(Supplier<CompletableFuture<String>> source) {
        report = source;
    }

    public void respond(HttpExchange exchange) {
        if (!exchange.isGet()) {
            return;
        }
        Supplier<CompletableFuture<String>> source = report;
        if (source == null) {
            exchange.send(HttpResponseStatus.SERVICE_UNAVAILABLE, HttpExchange.TEXT,
                    "the member is starting: retry later\n");
        } else {
            var _ = source.get()
                    .thenAccept(
                            json -> exchange.send(HttpResponseStatus.OK, HttpExchange.JSON, json));
        }
    }
}
