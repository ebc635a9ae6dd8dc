// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP API of one member, or of an API server. Thread-safe. */
public final class Client {
    private static final Pattern LEADS = Pattern
            .compile("\"member_id\":\\s*\"(\\d+)\".*\"leader\":\\s*\"\\1\"", Pattern.DOTALL);
    /** A client that waited longer would measure its own patience. */
    private static final Duration TIMEOUT = Duration.ofMillis(200);
    /** The first handshake of a new JVM is slow. */
    private static final Duration TLS_TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient http;
    private final Duration timeout;
    private final String url;
    private final String put;

    Client(String url, int valueBytes, @Nullable Certificates tls) {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        http = (tls == null ? builder : builder.sslContext(tls.clientContext())).build();
        timeout = tls == null ? TIMEOUT : TLS_TIMEOUT;
        this.url = url;
        put = "{\"key\":\"aw==\",\"value\":\""
                + Base64.getEncoder().encodeToString(new byte[valueBytes]) + "\"}";
    }

    /** Puts a value, and returns whether the member has acknowledged it in time. */
    public boolean put() throws InterruptedException {
        return call("/v3/kv/put", put).isPresent();
    }

    boolean leads() throws InterruptedException {
        return call("/v3/maintenance/status", "{}").filter(LEADS.asPredicate()).isPresent();
    }

    /** The body of the response, if its status is 200. */
    Optional<String> get(String path) throws InterruptedException {
        return send(request(path).build());
    }

    private Optional<String> call(String path, String body) throws InterruptedException {
        return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)).build());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(timeout);
    }

    private Optional<String> send(HttpRequest request) throws InterruptedException {
        try {
            return Optional.of(http.send(request, HttpResponse.BodyHandlers.ofString()))
                    .filter(response -> response.statusCode() == 200).map(HttpResponse::body);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
