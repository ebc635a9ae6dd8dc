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

/** Calls in JSON, to Kubernetes and to members. Thread-safe. */
public final class Http {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1).build();

    private Http() {}

    /** Throws unless the call succeeds. */
    public static JsonNode call(String method, String url, Map<String, ?> body)
            throws IOException, InterruptedException {
        return JSON.readTree(send(CLIENT, request(method, url, body)));
    }

    /** Calls through a client with its own TLS settings. Throws unless the call succeeds. */
    public static JsonNode call(HttpClient client, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return JSON.readTree(send(client, request));
    }

    /** Returns the text at {@code url}. Throws unless the call succeeds. */
    public static String text(String url) throws IOException, InterruptedException {
        return send(CLIENT, request("GET", url, Map.of()));
    }

    /** A request to which the caller may add headers. */
    public static HttpRequest.Builder request(String method, String url, Map<String, ?> body)
            throws IOException {
        return HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT)
                .header("Content-Type",
                        method.equals("PATCH")
                                ? "application/merge-patch+json"
                                : "application/json")
                .method(method,
                        HttpRequest.BodyPublishers
                                .ofString(body.isEmpty() ? "" : JSON.writeValueAsString(body)));
    }

    private static String send(HttpClient client, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        HttpResponse<String> answer = client.send(request.build(),
                HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() / 100 != 2) {
            throw new IOException(answer.request() + ": " + answer.body());
        }
        return answer.body();
    }
}
