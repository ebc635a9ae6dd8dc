// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.RunningDemo.await;
import static io.jangada.cli.RunningDemo.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.StatusRequest;
import io.jangada.toolclient.connection.EtcdClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the demo prints its endpoints, serves there, and stops its members when it ends. {@link DemoConsoleIT} tests its routes. */
@Tag("thorough")
@Tag("program")
class DemoIT {
    @Test
    void servesUntilItIsStopped(@TempDir Path folder) throws Exception {
        try (var demo = RunningDemo.start(Program.path(), folder)) {
            assertThat(leaders(demo.endpoints())).as("leaders").doesNotContain(0L).hasSize(3);
            putGreeting(demo);
            hasGreeting(demo);
            assertThat(json(demo.get("/console/api/about")).get("demo").getAsBoolean()).isTrue();

            demo.act("m2", "freeze");
            demo.stopsWith("INT");
        }
    }

    @Test
    @Tag("older-upgrades")
    void goesOnWithTheDirectoryOfARelease(@TempDir Path folder) throws Exception {
        List<String> endpoints;
        try (var released = RunningDemo.start(Release.withVersion(1).launcher().toString(),
                folder)) {
            endpoints = released.endpoints();
            putGreeting(released);
            released.stopsWith("TERM");
        }
        try (var demo = RunningDemo.start(Program.path(), folder)) {
            assertThat(demo.endpoints()).isEqualTo(endpoints);
            hasGreeting(demo);
            demo.stopsWith("TERM");
        }
    }

    /** With users, a member tells its status to nobody else. The demo must not take that for silence. */
    @Test
    void restartsAMemberOfAClusterWithUsers(@TempDir Path folder) throws Exception {
        try (var demo = RunningDemo.start(Program.path(), folder)) {
            String root = "{\"name\":\"root\",\"password\":\"secret\"}";
            json(demo.post("/v3/auth/user/add", root));
            json(demo.post("/v3/auth/role/add", "{\"name\":\"root\"}"));
            json(demo.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}"));
            json(demo.post("/v3/auth/enable", "{}"));
            String token = json(demo.post("/v3/auth/authenticate", root)).get("token")
                    .getAsString();

            assertThat(demo.get("/console/api/member").body()).contains("user name is empty");
            json(demo.send(demo.request("/console/api/member").header("Authorization", token)));
            json(demo.send(
                    demo.request("/console/api/member").header("Grpc-Metadata-Token", token)));

            demo.act("m3", "restart");
            await("m3 runs", () -> demo.states().getLast().equals("running"));
            await("the table says why it is empty", () -> demo.output().contains("needs user"));

            demo.memberProcesses().forEach(ProcessHandle::destroyForcibly);
            await("the demo ends with its members", () -> !demo.isAlive());
            assertThat(demo.output()).endsWith("All members have stopped.\n");
        }
    }

    private static void putGreeting(RunningDemo demo) throws Exception {
        String all = String.join(",", demo.endpoints());
        await("a put", () -> Program.here("put", "--endpoints=" + all, "greeting", "hello")
                .exitCode() == 0);
    }

    private static void hasGreeting(RunningDemo demo) throws Exception {
        for (String endpoint : demo.endpoints()) {
            Program.Result read = Program.here("get", "--command-timeout=60s",
                    "--endpoints=" + endpoint, "greeting");
            assertThat(read.output()).contains("hello");
        }
    }

    private static List<Long> leaders(List<String> endpoints) {
        try (var client = new EtcdClient(endpoints, 60_000)) {
            return endpoints.stream().map(endpoint -> client.maintenance(endpoint)
                    .status(StatusRequest.getDefaultInstance()).getLeader()).toList();
        }
    }
}
