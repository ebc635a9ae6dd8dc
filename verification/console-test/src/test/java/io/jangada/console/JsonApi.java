// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Calls a member's JSON API, like another client beside the page. */
final class JsonApi {
    private JsonApi() {}

    static void put(URI member, String key, String value) throws IOException, InterruptedException {
        post(member, "kv/put", "{'key': '" + base64(key) + "', 'value': '" + base64(value) + "'}");
    }

    /** Calls {@code method}, which must succeed. {@code json} has single quotes in place of double ones. */
    static void post(URI member, String method, String json)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create(member + "/v3/" + method))
                            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        }
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
