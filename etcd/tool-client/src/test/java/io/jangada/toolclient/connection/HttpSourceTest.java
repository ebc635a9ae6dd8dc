// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class HttpSourceTest {
    private static final String LINE = "etcd_server_has_leader 1\n";

    @Test
    void pageTravelsCompressed() throws IOException {
        String page = LINE.repeat(30_000);

        assertThat(fetchCompressed(page)).contains(page);
    }

    @Test
    void limitAppliesToTheUncompressedPage() throws IOException {
        assertThat(fetchCompressed(LINE.repeat(50_000))).isEmpty();
    }

    private static Optional<String> fetchCompressed(String page) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer server = HttpServer.create(address, 0);
        server.createContext("/metrics", exchange -> sendCompressed(exchange, page));
        server.start();
        String endpoint = "127.0.0.1:" + server.getAddress().getPort();
        try (var client = new EtcdClient(List.of(endpoint), 30_000)) {
            return client.metrics(endpoint);
        } finally {
            server.stop(0);
        }
    }

    private static void sendCompressed(HttpExchange exchange, String page) throws IOException {
        boolean acceptsGzip = "gzip"
                .equals(exchange.getRequestHeaders().getFirst("Accept-Encoding"));
        exchange.getResponseHeaders().set("Content-Encoding", "gzip");
        exchange.sendResponseHeaders(acceptsGzip ? 200 : 406, 0);
        try (var body = new GZIPOutputStream(exchange.getResponseBody())) {
            body.write(page.getBytes(UTF_8));
        }
    }
}
