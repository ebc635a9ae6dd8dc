// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import com.google.common.net.HostAndPort;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.GoText;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves {@code /metrics} over plain HTTP. Each request has its own thread, so a stalled client delays no other. */
final class MetricsPort implements AutoCloseable {
    static final String FLAG = "--metrics-address";
    private static final int CONNECTIONS_MAX = 64;
    private static final int EXCHANGE_SECONDS_MAX = 30;
    private static final int NO_BODY = -1;
    private static final int CHUNKED = 0;

    private final HttpServer server;
    private final ExecutorService threads = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("backup-metrics").factory());

    /**
     * Listens at {@code address}.
     *
     * @throws CommandFailure if the address is invalid or taken
     */
    MetricsPort(String address, PrometheusRegistry registry) {
        limit("jdk.httpserver.maxConnections", CONNECTIONS_MAX);
        limit("sun.net.httpserver.maxReqTime", EXCHANGE_SECONDS_MAX);
        limit("sun.net.httpserver.maxRspTime", EXCHANGE_SECONDS_MAX);
        try {
            server = HttpServer.create(parse(address), 0, "/",
                    exchange -> respond(exchange, registry));
        } catch (IOException failed) {
            throw CommandFailure.error(
                    "cannot listen at " + FLAG + " " + GoText.quoted(address) + ": "
                            + failed.getMessage());
        }
        server.setExecutor(threads);
        server.start();
    }

    /* The JDK's server has no limits by default, and takes them only from system properties. */
    private static void limit(String property, int value) {
        System.getProperties().putIfAbsent(property, Integer.toString(value));
    }

    private static InetSocketAddress parse(String address) {
        HostAndPort parts;
        try {
            parts = HostAndPort.fromString(address);
        } catch (IllegalArgumentException ignored) {
            throw invalid(address);
        }
        if (parts.getPortOrDefault(0) == 0) {
            throw invalid(address);
        }
        return parts.getHost().isEmpty()
                ? new InetSocketAddress(parts.getPort())
                : new InetSocketAddress(parts.getHost(), parts.getPort());
    }

    private static CommandFailure invalid(String address) {
        return CommandFailure.badArguments(FLAG + " is " + GoText.quoted(address)
                + ", not HOST:PORT with a port from 1 to 65535, such as 127.0.0.1:2382");
    }

    private static void respond(HttpExchange exchange, PrometheusRegistry registry)
            throws IOException {
        try (exchange) {
            if (!exchange.getRequestURI().getPath().equals("/metrics")) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_NOT_FOUND, NO_BODY);
            } else if (!exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseHeaders().set("Allow", "GET");
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, NO_BODY);
            } else {
                PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
                exchange.getResponseHeaders().set("Content-Type", writer.getContentType());
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, CHUNKED);
                writer.write(exchange.getResponseBody(), registry.scrape());
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
