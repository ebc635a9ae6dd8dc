// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Calls in JSON, to Kubernetes and to members. Thread-safe. */
final class Http {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1).build();

    private Http() {}

    /** Throws unless the call succeeds. */
    static JsonNode call(String method, String url, Map<String, ?> body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT)
                .header("Content-Type",
                        method.equals("PATCH")
                                ? "application/merge-patch+json"
                                : "application/json")
                .method(method,
                        HttpRequest.BodyPublishers
                                .ofString(body.isEmpty() ? "" : JSON.writeValueAsString(body)))
                .build();
        HttpResponse<String> answer = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() / 100 != 2) {
            throw new IOException(request + ": " + answer.body());
        }
        return JSON.readTree(answer.body());
    }

    /** Whether {@code url} answers with 200 in time. */
    static CompletableFuture<Boolean> probe(String url, Duration timeout) {
        return CLIENT
                .sendAsync(HttpRequest.newBuilder(URI.create(url)).timeout(timeout).build(),
                        HttpResponse.BodyHandlers.discarding())
                .thenApply(answer -> answer.statusCode() == 200).exceptionally(ignored -> false);
    }
}
