// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.OneMember;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.internal.trace.KeptTrace;
import io.jangada.server.internal.trace.TraceStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the data that the console's page gets from a member, over real sockets. */
@Tag("slow")
class ConsoleTest {
    private final HttpClient client = HttpClient.newHttpClient();
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @AfterEach
    void stop() {
        client.shutdownNow();
    }

    @Test
    void consoleServesOnlyItsPage() throws Exception {
        try (OneMember member = start(ConsoleMode.READ_ONLY)) {
            HttpResponse<String> page = get(member, "/console");
            assertThat(page.body()).startsWith("<!doctype html>");
            assertThat(get(member, "/console/").body()).isEqualTo(page.body());
            assertThat(get(member, "/console/main.js").headers().firstValue("content-type"))
                    .contains("text/javascript; charset=utf-8");
            for (String path : List.of("/console/other.js", "/console/Console.class", "/consoles",
                    "/console/%2e%2e/ConsoleFiles.class")) {
                assertThat(get(member, path).statusCode()).as(path).isEqualTo(404);
            }
            assertThat(get(member, "/console/api/about").body()).contains("\"read-only\"");
        }
    }

    @Test
    void disabledConsoleIsNotServed() throws Exception {
        try (OneMember member = start(ConsoleMode.OFF)) {
            assertThat(get(member, "/console").statusCode()).isEqualTo(404);
            assertThat(get(member, "/console/api/about").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void otherSitesCannotUseTheConsole() throws Exception {
        try (OneMember member = start(ConsoleMode.ON)) {
            HttpResponse<String> page = get(member, "/console");
            assertThat(page.headers().firstValue("content-security-policy").orElse(""))
                    .contains("default-src 'none'").contains("frame-ancestors 'none'")
                    .doesNotContain("unsafe");
            assertThat(page.headers().map()).doesNotContainKey("access-control-allow-origin")
                    .doesNotContainKey("set-cookie");
            assertThat(get(member, "/console/api/member", "Sec-Fetch-Site", "cross-site")
                    .statusCode()).isEqualTo(403);
            HttpResponse<String> post = client.send(request(member, "/console/api/member")
                    .POST(HttpRequest.BodyPublishers.ofString("{}")).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(post.statusCode()).isEqualTo(405);
        }
    }

    @Test
    void consoleShowsTheStateOfTheMember() throws Exception {
        try (OneMember member = start(ConsoleMode.READ_ONLY)) {
            var _ = KVGrpc.newBlockingStub(member.channel()).put(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k")).build());
            JsonObject own = json(get(member, "/console/api/member"));
            assertThat(own.get("role").getAsString()).isEqualTo("LEADER");
            assertThat(own.get("revision").getAsLong()).isEqualTo(2);
            assertThat(own.getAsJsonObject("times").getAsJsonObject("Put").getAsJsonArray("counts"))
                    .anyMatch(count -> count.getAsLong() == 1);
            JsonObject cluster = json(get(member, "/console/api/cluster"));
            JsonObject only = cluster.getAsJsonArray("members").get(0).getAsJsonObject();
            assertThat(only.get("name").getAsString()).isEqualTo("m");
            assertThat(only.getAsJsonObject("figures").get("id")).isEqualTo(own.get("id"));
            assertThat(cluster.getAsJsonArray("events").toString()).contains("\"leader\"");
        }
    }

    @Test
    void consoleRequiresAUserIfAuthIsEnabled() throws Exception {
        try (OneMember member = start(ConsoleMode.READ_ONLY)) {
            var auth = AuthGrpc.newBlockingStub(member.channel());
            var user = auth.userAdd(
                    AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build());
            var role = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
            var granted = auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
            var enabled = auth.authEnable(AuthEnableRequest.getDefaultInstance());
            assertThat(List.of(user, role, granted, enabled)).hasSize(4);

            JsonObject about = json(get(member, "/console/api/about"));
            assertThat(about.keySet()).as("what anyone may know").containsExactly("console", "json",
                    "requests", "etcd", "quorumLost", "auth");
            assertThat(about.get("auth").getAsBoolean()).isTrue();
            for (String question : List.of("member", "cluster", "requests", "requests/1",
                    "next-write", "election")) {
                assertThat(get(member, "/console/api/" + question).body()).as(question)
                        .contains("user name is empty");
                assertThat(get(member, "/console/api/" + question, "Authorization", "made.up")
                        .statusCode()).as(question).isEqualTo(401);
            }
            String token = auth.authenticate(
                    AuthenticateRequest.newBuilder().setName("root").setPassword("p").build())
                    .getToken();
            assertThat(get(member, "/console/api/member", "Authorization", token).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void onlyRootAndItsOwnerSeeTheStepsOfARequest() {
        TraceStore store = new TraceStore();
        store.addAsked(new KeptTrace("1", "ann", "\"secret\"",
                CompletableFuture.completedFuture(List.of())));
        Requests ofBob = new Requests(store, "bob"::equals, () -> 0);

        assertThat(new Requests(store, "ann"::equals, () -> 0).answer("requests/1")).isPresent();
        assertThat(ofBob.answer("requests/1")).isEmpty();
        assertThat(ofBob.answer("next-write").orElseThrow().join()).doesNotContain("secret");
    }

    private OneMember start(ConsoleMode mode) throws Exception {
        return OneMember.start(OneMember.config(folder).http(new HttpConfig(List.of(), List.of(),
                Set.of("*"), Set.of("*"), true, false, mode)).build());
    }

    private HttpResponse<String> get(OneMember member, String path, String... headers)
            throws Exception {
        HttpRequest.Builder request = request(member, path);
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(OneMember member, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                + member.server().clientAddresses().get(0).getPort() + path));
    }

    private static JsonObject json(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }
}
