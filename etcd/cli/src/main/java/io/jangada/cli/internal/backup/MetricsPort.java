// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import com.google.common.net.HostAndPort;
import com.sun.net.httpserver.HttpExchange;
import io.jangada.cli.internal.http.SmallHttpServer;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;

/** Serves {@code /metrics} over plain HTTP. */
final class MetricsPort implements AutoCloseable {
    static final String FLAG = "--metrics-address";
    private static final int NO_BODY = -1;
    private static final int CHUNKED = 0;

    private final SmallHttpServer server;

    /**
     * Listens at {@code address}.
     *
     * @throws CommandFailure if the address is invalid or taken
     */
    MetricsPort(String address, PrometheusRegistry registry) {
        try {
            server = new SmallHttpServer(parse(address), "backup-metrics",
                    exchange -> respond(exchange, registry));
        } catch (IOException failed) {
            throw CommandFailure.error(
                    "cannot listen at " + FLAG + " " + GoText.quoted(address) + ": "
                            + failed.getMessage());
        }
    }

    private static InetSocketAddress parse(String address) {
        HostAndPort parts;
        try {
            parts = HostAndPort.fromString(address);
        } catch (IllegalArgumentException _) {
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
                + ", but must be HOST:PORT with a port from 1 to 65535, such as 127.0.0.1:2382");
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
        server.close();
    }
}
