// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoint {@code /metrics}. It answers any method, and compresses on request, like Prometheus' own handler in etcd. A scrape reads
 * files of the system, so it has a thread of its own, and never holds up the clients' loops. Thread-safe.
 */
public final class MetricsEndpoint implements HttpEndpoint {
    /** More scrapes than these, beside the one that runs, get 503. */
    static final int WAITING_MAX = 64;

    private static final Logger LOGGER = LoggerFactory.getLogger(MetricsEndpoint.class);
    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";
    /** An element of Accept-Encoding that allows gzip: its weight is not 0 (RFC 9110, 12.5.3). */
    private static final Pattern GZIP = Pattern
            .compile("(?i)(^|,)\\s*gzip\\s*(;\\s*q=[0.]*[1-9][0-9.]*\\s*)?(,|$)");

    private final Supplier<byte[]> metrics;
    /** Its thread ends by itself when no scrape waits. */
    private final Executor scrapes = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MILLISECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            Thread.ofPlatform().daemon().name("metrics").factory());

    /** An endpoint for {@code metrics}, which have Prometheus' text format. The supplier may block. */
    public MetricsEndpoint(Supplier<byte[]> metrics) {
        this.metrics = metrics;
    }

    @Override
    public void handle(HttpExchange exchange) {
        boolean compresses = exchange.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING).stream()
                .anyMatch(GZIP.asPredicate());
        try {
            CompletableFuture<?> _ = CompletableFuture
                    .supplyAsync(() -> compresses ? gzip(metrics.get()) : metrics.get(), scrapes)
                    .whenCompleteAsync((body, failure) -> {
                        if (failure == null) {
                            answer(exchange, body, compresses);
                        } else {
                            LOGGER.warn(
                                    "cannot read the metrics, so this scrape fails with HTTP 500",
                                    failure);
                            exchange.send(HttpResponseStatus.INTERNAL_SERVER_ERROR,
                                    HttpExchange.TEXT,
                                    "cannot read the metrics: see the member's log\n");
                        }
                    }, exchange::inLoop);
        } catch (RejectedExecutionException _) {
            exchange.send(HttpResponseStatus.SERVICE_UNAVAILABLE, HttpExchange.TEXT,
                    WAITING_MAX + " metrics requests are already queued: retry later\n");
        }
    }

    private static void answer(HttpExchange exchange, byte[] body, boolean isCompressed) {
        if (isCompressed) {
            exchange.addedHeaders().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        exchange.send(HttpResponseStatus.OK, TYPE, body);
    }

    private static byte[] gzip(byte[] text) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return compressed.toByteArray();
    }
}
