// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import io.jangada.cli.internal.http.SmallHttpServer;
import io.jangada.server.internal.health.MemberView;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics port of a pod that runs no member yet. It fails all probes, and says why. */
final class WaitingPort implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(WaitingPort.class);

    private final SmallHttpServer server;
    /** The starting thread writes it; the server's threads read it. */
    private volatile PodReport.Empty report;

    WaitingPort(String name, InetSocketAddress address) throws IOException {
        report = new PodReport.Empty(name, "", "the pod has just started");
        server = new SmallHttpServer(address, "waiting-port", this::respond);
    }

    void propose(String cluster) {
        report = new PodReport.Empty(report.name(), cluster, report.waiting());
    }

    /** Also logs {@code reason}, if it is new. */
    void explain(String reason) {
        if (!reason.equals(report.waiting())) {
            LOGGER.info("the data directory is empty, waiting: {}", reason);
            report = new PodReport.Empty(report.name(), report.proposal(), reason);
        }
    }

    /* If /livez passed, the startup probe would end, and leave the member only a minute to start. */
    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.getRequestURI().getPath().equals(MemberView.PATH)) {
                send(exchange, HttpURLConnection.HTTP_OK, "application/json",
                        new Gson().toJson(report));
            } else {
                send(exchange, HttpURLConnection.HTTP_UNAVAILABLE, "text/plain",
                        "waiting: " + report.waiting());
            }
        }
    }

    private static void send(HttpExchange exchange, int status, String type, String line)
            throws IOException {
        byte[] body = (line + "\n").getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.close();
    }
}
