// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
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

/** {@code jangada du}, its figures in the doctor's findings, and who may learn the names of keys. */
@Tag("thorough")
@Tag("program")
class DuCommandTest {
    private static final String VALUE = "x".repeat(100_000);
    private static final String ROOT = "--user=root:r";

    @Test
    void onlyAdministratorsLearnWhatHasRaisedTheAlarm(@TempDir Path folder) throws Exception {
        try (ServerHere server = new ServerHere(folder, "--quota-backend-bytes=1000000")) {
            server.output("user", "add", "other:o");
            server.addRoot();
            Scene.await("the alarm", () -> server.run("put", "app/hog", VALUE, ROOT).exitCode() != 0
                    && server.output("alarm", "list", ROOT).contains("NOSPACE"));

            assertThat(server.output("du", ROOT)).contains("of a quota of 1.0 MB", "\"app/\"",
                    "\"app/hog\"");
            assertThat(server.run("doctor", ROOT).output())
                    .contains("the largest key is \"app/hog\"", "the largest prefix is \"app/\"");
            assertThat(server.run("doctor", "--user=other:o").output()).contains("of its quota")
                    .doesNotContain("app/");
            assertThat(List.of(server.run("du", "--user=other:o"), server.run("du")))
                    .allSatisfy(denied -> {
                        assertThat(denied.exitCode()).isEqualTo(1);
                        assertThat(denied.output()).contains("a user with the root role");
                    });
            try (HttpClient browser = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                    .build()) {
                assertThat(
                        browser.send(
                                HttpRequest
                                        .newBuilder(
                                                URI.create(server.endpoint() + "/console/v3/space"))
                                        .POST(HttpRequest.BodyPublishers.ofString("{}")).build(),
                                HttpResponse.BodyHandlers.ofString()).body())
                        .contains("user name is empty");
            }
        }
    }

    @Test
    void figuresMatchTheStatusAndACompaction(@TempDir Path folder) throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            server.output("lease", "grant", "3600");
            server.output("put", "gone/\033[2J\n", VALUE);
            server.output("del", "--prefix", "gone/");
            server.output("put", "kept", VALUE);
            server.output("put", "kept", VALUE + VALUE);

            assertThat(server.output("du").replaceAll(" +", " "))
                    .contains("300 kB 200 kB 100 kB 0 B 1 2 \"kept\"",
                            "100 kB 0 B 0 B 100 kB 1 2 \"gone/\\x1b[2J\\n\"")
                    .doesNotContain("being compacted");
            assertThat(server.output("du", "gone")).contains("outside the prefix")
                    .doesNotContain("kept");
            assertThat(server.output("du", "typo")).contains("no keys with the prefix \"typo\"");

            JsonObject report = JsonParser
                    .parseString(server.output("du", "-w", "json").lines().toList().getLast())
                    .getAsJsonObject();
            long inUseBytes = report.get("in_use_bytes").getAsLong();
            assertInUse(server, inUseBytes);
            server.output("compaction", "--physical", report.get("revision").getAsString());
            assertInUse(server, inUseBytes - report.get("compactable_bytes").getAsLong());
        }
    }

    private static void assertInUse(ServerHere server, long bytes) {
        assertThat(server.output("endpoint", "status", "-w", "json"))
                .contains("\"dbSizeInUse\":" + bytes + ",");
    }

    @Test
    void serverWithoutTheScanIsNamedAsTheReason() throws Exception {
        Server other = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).build()
                .start();
        try {
            Program.Result result = Program.here("du", "--command-timeout=60s",
                    "--endpoints=127.0.0.1:" + other.getPort());

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.output()).contains("it runs etcd or an earlier release");
        } finally {
            other.shutdownNow();
        }
    }
}
