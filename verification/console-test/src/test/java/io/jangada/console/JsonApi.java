// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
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

    /** Adds the user root with the password {@code right}, and enables authentication. */
    static void enableUsers(URI member) throws IOException, InterruptedException {
        post(member, "auth/user/add", "{'name': 'root', 'password': 'right'}");
        post(member, "auth/user/grant", "{'user': 'root', 'role': 'root'}");
        post(member, "auth/enable", "{}");
    }

    /** Undoes {@link #enableUsers}. */
    static void disableUsers(URI member) throws IOException, InterruptedException {
        postAsRoot(member, "auth/disable", "{}");
        post(member, "auth/user/delete", "{'name': 'root'}");
    }

    /** Calls {@code method}, which must succeed. {@code json} has single quotes in place of double ones. */
    static void post(URI member, String method, String json)
            throws IOException, InterruptedException {
        var _ = send(HttpRequest.newBuilder(), member + "/v3/" + method, json);
    }

    /** The same after {@link #enableUsers}. */
    static void postAsRoot(URI member, String method, String json)
            throws IOException, InterruptedException {
        String token = JsonParser.parseString(send(HttpRequest.newBuilder(),
                member + "/v3/auth/authenticate", "{'name': 'root', 'password': 'right'}"))
                .getAsJsonObject().get("token").getAsString();
        var _ = send(HttpRequest.newBuilder().header("Authorization", token),
                member + "/v3/" + method, json);
    }

    private static String send(HttpRequest.Builder request, String url, String json)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    request.uri(URI.create(url))
                            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            return answer.body();
        }
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
