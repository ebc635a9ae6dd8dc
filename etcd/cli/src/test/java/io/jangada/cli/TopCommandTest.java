// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.jangada.harness.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code jangada top}, and who may learn the names of clients. */
@Tag("thorough")
class TopCommandTest {
    private static final String ONE_PUT_A_SECOND = "--rate-limit-methods=Put=1";
    private static final String REFUSED = "m1 refused requests in the last minute: a rate limit was reached";

    @Test
    void onlyAdministratorsLearnWhoTheClientsAre(@TempDir Path folder) throws Exception {
        try (ServerHere server = new ServerHere(folder, ONE_PUT_A_SECOND)) {
            server.output("user", "add", "flooder:f");
            server.output("user", "add", "other:o");
            server.addRoot();

            Scene.await("a refusal in the list",
                    () -> server.run("put", "k", "v", "--user=flooder:f").output()
                            .contains("too many requests")
                            && server.output("top", "--sort=refused", "--user=root:r")
                                    .contains("user flooder"));

            assertThat(server.run("doctor", "--user=root:r").output())
                    .contains(REFUSED + "; most refusals went to user \"flooder\"");
            assertThat(server.run("doctor", "--user=other:o").output()).contains(REFUSED)
                    .doesNotContain("flooder");
            assertThat(List.of(server.run("top", "--user=other:o"), server.run("top")))
                    .allSatisfy(denied -> {
                        assertThat(denied.exitCode()).isEqualTo(1);
                        assertThat(denied.output()).contains("a user with the root role")
                                .doesNotContain("flooder");
                    });
            String other = token(server, "other", "o");
            assertThat(get(server, "/console/api/clients/load", other).statusCode()).isEqualTo(403);
            assertThat(get(server, "/console/api/clients/load", "").body())
                    .contains("user name is empty");
            assertThat(get(server, "/console/api/clients/load", token(server, "root", "r")).body())
                    .contains("heldBytes");
            for (String path : List.of("/metrics", "/health/findings", "/console/api/member",
                    "/console/api/cluster")) {
                assertThat(get(server, path, other).body()).as(path).contains("\"load\"")
                        .doesNotContain("flooder");
            }
        }
    }

    @Test
    void withoutUsersTheProbesNameNoClientAndStayReady(@TempDir Path folder) throws Exception {
        try (ServerHere server = new ServerHere(folder, ONE_PUT_A_SECOND)) {
            Scene.await("a refusal",
                    () -> server.run("put", "k", "v").output().contains("too many requests"));

            assertThat(server.run("doctor").output())
                    .contains("most refusals went to address \"127.0.0.1\"");
            assertThat(get(server, "/health/findings", "").body()).contains(REFUSED)
                    .doesNotContain("127.0.0.1");
            assertThat(get(server, "/metrics", "").body()).contains(
                    "jangada_scheduler_rate_limit_refusals_total 1",
                    "jangada_scheduler_waiting_calls{lane=\"large_responses\"} 0");
            assertThat(get(server, "/readyz?exclude=linearizable_read", "").statusCode())
                    .isEqualTo(200);
            assertThat(get(server, "/console/api/clients/typo", "").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void jsonHasTheFiguresOfEachMember(@TempDir Path folder) throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            JsonObject member = JsonParser
                    .parseString(server.output("top", "--cluster", "-w", "json"))
                    .getAsJsonArray().get(0).getAsJsonObject();

            JsonObject client = member.getAsJsonArray("clients").get(0).getAsJsonObject();
            assertThat(member.keySet()).containsExactly("endpoint", "windowMillis", "clientCount",
                    "clients");
            assertThat(client.keySet()).containsExactly("kind", "name", "connections", "requests",
                    "receivedBytes",
                    "sentBytes", "heldBytes", "waiting", "waitedMillis", "refusals");
            assertThat(client.get("heldBytes").toString()).matches("[1-9]\\d+");
        }
    }

    @Test
    void serverWithoutTheListDoesNotHideTheOthers(@TempDir Path folder) throws Exception {
        Server other = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).build()
                .start();
        try (ServerHere server = new ServerHere(folder)) {
            Program.Result result = Program.here("top", "--command-timeout=60s",
                    "--endpoints=127.0.0.1:" + other.getPort() + "," + server.endpoint());

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.output()).contains("it runs etcd or an earlier release",
                    "address 127.0.0.1");
        } finally {
            other.shutdownNow();
        }
    }

    @Test
    void typoNamesTheValueAndTheChoices() throws Exception {
        Program.Result result = Program.here("top", "--sort=memroy",
                "--endpoints=127.0.0.1:" + FreePorts.reserve(1).getFirst());

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).isEqualTo(
                "Error: --sort is \"memroy\", but must be one of: load, requests, in, out, memory, waited, refused\n");
    }

    private static String token(ServerHere server, String user, String password) throws Exception {
        return JsonParser
                .parseString(send(HttpRequest
                        .newBuilder(URI.create(server.endpoint() + "/v3/auth/authenticate"))
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"name\":\"" + user + "\",\"password\":\"" + password + "\"}")))
                        .body())
                .getAsJsonObject().get("token").getAsString();
    }

    private static HttpResponse<String> get(ServerHere server, String path, String token)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.endpoint() + path));
        return send(token.isEmpty() ? request : request.header("Authorization", token));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }
}
