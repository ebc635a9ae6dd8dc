// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static io.jangada.benchmarks.features.Checks.requireEqual;

import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.benchmarks.servers.Calls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** The HTTP API of one member, over lasting HTTP/1.1 connections. Thread-safe. */
record Gateway(HttpClient http, String url) {
    private static final String WATCH = "/v3/watch";

    String get(String path) throws IOException, InterruptedException {
        return send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    String post(String path, String body) throws IOException, InterruptedException {
        return post(path, body, HttpResponse.BodyHandlers.ofString());
    }

    /** Opens a watch whose response has a line for each message. */
    WatchFeatures.Watcher watchLines(WatchRequest request)
            throws IOException, InterruptedException {
        InputStream body = post(WATCH, Json.watch(request),
                HttpResponse.BodyHandlers.ofInputStream());
        BufferedReader lines = new BufferedReader(
                new InputStreamReader(body, StandardCharsets.UTF_8));
        return new WatchFeatures.Watcher() {
            @Override
            public WatchResponse next() throws IOException {
                return Json.watchResponse(Objects.requireNonNullElse(lines.readLine(), "{}"));
            }

            @Override
            public void close() throws IOException {
                body.close();
            }
        };
    }

    WatchFeatures.Watcher watchSocket(WatchRequest request)
            throws IOException, InterruptedException {
        Messages messages = new Messages();
        WebSocket socket = Calls.await(http.newWebSocketBuilder().connectTimeout(Site.PATIENCE)
                .buildAsync(URI.create(url.replaceFirst("http", "ws") + WATCH), messages));
        Calls.await(socket.sendText(Json.watch(request), true));
        return new WatchFeatures.Watcher() {
            @Override
            public WatchResponse next() throws IOException, InterruptedException {
                return Json.watchResponse(messages.received.take());
            }

            @Override
            public void close() {
                socket.abort();
            }
        };
    }

    private <T> T post(String path, String body, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)).build(), handler);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(Site.PATIENCE);
    }

    private <T> T send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        HttpResponse<T> response = http.send(request, handler);
        requireEqual("the HTTP status", 200, response.statusCode());
        return response.body();
    }

    /** Collects the messages of a WebSocket. Its end becomes a message without a result. */
    private static final class Messages implements WebSocket.Listener {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final StringBuilder parts = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part,
                boolean isLast) {
            parts.append(part);
            if (isLast) {
                received.add(parts.toString());
                parts.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            received.add("{\"closed\":" + status + "}");
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            received.add("{\"failed\":\"" + error.getClass().getName() + "\"}");
        }
    }
}
