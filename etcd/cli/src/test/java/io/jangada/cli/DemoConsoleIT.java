// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.RunningDemo.await;
import static io.jangada.cli.RunningDemo.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.jangada.cli.demo.DemoPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes of the demo's console, without a browser. All tests share one demo, and each undoes its harm. */
@Tag("thorough")
@Tag("program")
@SuppressWarnings("NullAway.Init") // The fields are set before all tests.
class DemoConsoleIT {
    private static final List<String> NAMES = List.of("m1", "m2", "m3");

    @TempDir
    static Path folder;
    private static RunningDemo demo;

    @BeforeAll
    static void start() throws Exception {
        RunningDemo.reservePorts(folder);
        demo = RunningDemo.start(Program.path(), folder);
    }

    @AfterAll
    static void stop() {
        demo.close();
    }

    /** A test that has failed must not fail the next one. */
    @AfterEach
    void undoHarm() throws Exception {
        List<String> states = demo.states();
        for (String name : NAMES) {
            if (!states.get(NAMES.indexOf(name)).equals("running")) {
                demo.act(name, "restart");
            }
        }
    }

    @BeforeEach
    void awaitWholeCluster() throws Exception {
        await("all members run", () -> demo.states().stream().allMatch("running"::equals));
        for (String name : NAMES) {
            put(name, "whole");
        }
    }

    @Test
    void servesThePageWithTheHeadersOfAMember() throws Exception {
        for (String path : List.of("/console", "/console/demo.js", "/console/api/member")) {
            Map<String, List<String>> ofMember = demo.get(at("m1") + path).headers().map();
            Map<String, List<String>> ofDemo = demo.get(path).headers().map();
            assertThat(ofMember).containsKey("content-security-policy");
            ofMember.keySet().stream().filter(name -> !name.matches("content-length|date"))
                    .forEach(name -> assertThat(ofDemo).containsEntry(name, ofMember.get(name)));
        }
        assertThat(demo.get("/console").body()).isEqualTo(demo.get(at("m1") + "/console").body());
        assertThat(demo.get("/").headers().firstValue("location")).contains("/console");
        assertThat(demo.post("/v3/maintenance/status", "{}").headers().map())
                .containsKey("content-security-policy")
                .doesNotContainKey("access-control-allow-origin");
    }

    @Test
    void onlyTheDemoHasButtons() throws Exception {
        JsonObject about = json(demo.get(at("m1") + "/console/api/about"));
        assertThat(about.get("console").getAsString()).isEqualTo("on");
        assertThat(about.has("demo")).isFalse();
        about.addProperty("demo", true);
        about.addProperty("trickleAddress", "127.0.0.2");
        assertThat(json(demo.get("/console/api/about"))).isEqualTo(about);
        assertThat(demo.post(at("m1") + "/demo/members/m1/kill", "").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({
        "POST /demo/members/m1/kill,    127.0.0.1,     Sec-Fetch-Site: cross-site,  403",
        "POST /demo/members/m1/kill,    127.0.0.1,     Sec-Fetch-Site: same-site,   403",
        "POST /demo/members/m1/kill,    127.0.0.1,     Origin: http://127.0.0.1:81, 403",
        "POST /demo/members/m1/kill,    127.0.0.1,     Origin: null,                403",
        "POST /demo/members/m1/kill,    other.example, Origin: http://other.example, 421",
        "POST /v3/maintenance/status,   127.0.0.1,     Origin: http://other.example, 403",
        "GET /console/api/about,        127.0.0.1,     Sec-Fetch-Site: cross-site,  403",
        "GET /console,                  localhost.example, Accept: */*,             421",
        "GET /console,                  localhost:1,   Sec-Fetch-Site: cross-site,  200",
        "POST /demo/trickle/off,        localhost:1,   Origin: http://localhost:1,  200",
        "GET /demo/members/m1/kill,     127.0.0.1,     Sec-Fetch-Site: none,        405",
        "POST /demo/members/m4/kill,    127.0.0.1,     Accept: */*,                 404",
        "POST /demo/members/m1/burn,    127.0.0.1,     Accept: */*,                 404",
        "POST /demo/members/m1/thaw,    127.0.0.1,     Accept: */*,                 409",
        "GET /console/../pom.xml,       127.0.0.1,     Accept: */*,                 404",
        "GET /metrics,                  127.0.0.1,     Accept: */*,                 404",
        "POST /v3/kv/put,               127.0.0.1,     Content-Length: 8388609,     413"})
    void refusesOtherSitesAndWrongRequests(String request, String host, String header, int status)
            throws Exception {
        // The JDK's client cannot set the header Host.
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), demo.page().getPort())) {
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: " + host + "\r\n" + header + "\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            assertThat(new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine()).startsWith("HTTP/1.1 " + status);
        }
        assertThat(demo.states()).containsOnly("running");
    }

    @Test
    void watchShowsTheTrickleAndBreaksWhenItsMemberFreezes() throws Exception {
        String victim = shown();
        String keys = "{\"key\":\"" + base64("demo/trickle/") + "\",\"range_end\":\""
                + base64("demo/trickle0") + "\"}";
        try (var events = new BufferedReader(new InputStreamReader(demo.http()
                .send(demo.request("/console/v3/watch")
                        .POST(BodyPublishers.ofString("{\"create_request\":" + keys + "}")).build(),
                        BodyHandlers.ofInputStream())
                .body(), StandardCharsets.UTF_8))) {
            assertThat(events.readLine()).contains("\"created\":true");
            json(demo.post("/demo/trickle/on", ""));
            assertThat(events.readLine()).contains("\"events\"");
            assertThat(events.readLine()).contains("\"events\"");
            assertThat(json(demo.post("/demo/trickle/off", "")).get("trickle").getAsString())
                    .isEqualTo("off");

            demo.act(victim, "freeze");
            assertThatThrownBy(() -> events.lines().forEach(_ -> {}))
                    .hasCauseInstanceOf(IOException.class);
        }
        showsAnotherThan(victim);
        var status = demo.http().sendAsync(demo.request(at(victim) + "/version").build(),
                BodyHandlers.ofString());
        put(shown(), "while frozen");
        assertThat(status).as("the answer of a frozen member").isNotDone();

        demo.act(victim, "thaw");
        assertThat(status.get(90, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
    }

    @Test
    void nothingPassesFromOrToALeaderThatIsCutOff() throws Exception {
        String victim = leader();
        String other = NAMES.get((NAMES.indexOf(victim) + 1) % NAMES.size());
        demo.act(victim, "cut-off");
        assertThat(tryPut(victim, "from the victim", 1)).isFalse();
        showsAnotherThan(victim);

        put(other, "during the cut");
        assertThat(has(other, "from the victim")).isFalse();
        await(victim + " steps down", () -> !status(victim).has("leader"));
        assertThat(status(victim).get("raftTerm").getAsLong())
                .isLessThan(status(other).get("raftTerm").getAsLong());
        assertThat(has(victim, "during the cut")).isFalse();

        demo.act(victim, "reconnect");
        await(victim + " catches up", () -> has(victim, "during the cut"));
    }

    @Test
    void pageOutlivesAllMembersAndBringsThemBack() throws Exception {
        put("m1", "before the kills");
        JsonObject about = json(demo.get("/console/api/about"));
        String first = shown();
        demo.act(first, "kill");
        showsAnotherThan(first);
        int peerPort = DemoPorts.choose(folder.resolve("demo")).get(NAMES.indexOf(first))
                .peerPort();
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), peerPort).close())
                .isInstanceOf(ConnectException.class);

        for (String name : NAMES.stream().filter(one -> !one.equals(first)).toList()) {
            demo.act(name, "kill");
        }
        assertThat(demo.memberProcesses()).isEmpty();
        await("the table shows that all are down",
                () -> demo.output().lines().toList().reversed().stream().limit(NAMES.size())
                        .allMatch(line -> line.contains("down")));
        assertThat(demo.states()).containsOnly("killed");
        assertThat(demo.get("/console").statusCode()).isEqualTo(200);
        assertThat(json(demo.get("/console/api/about"))).isEqualTo(about);
        assertThat(demo.get("/console/api/member").statusCode()).isEqualTo(503);

        for (String name : NAMES) {
            demo.act(name, "restart");
        }
        awaitWholeCluster();
        assertThat(has(first, "before the kills")).isTrue();
        json(demo.get("/console/api/member"));
    }

    /** The very next request reaches the member that the demo names. */
    private static void showsAnotherThan(String victim) throws Exception {
        JsonObject header = json(demo.post("/v3/maintenance/status", "{}"))
                .getAsJsonObject("header");
        assertThat(shown()).isNotEqualTo(victim);
        assertThat(header.get("member_id"))
                .isEqualTo(status(shown()).getAsJsonObject("header").get("member_id"));
    }

    private static String shown() throws Exception {
        return json(demo.get("/demo")).get("shown").getAsString();
    }

    private static String leader() throws Exception {
        while (true) {
            for (String name : NAMES) {
                JsonObject status = status(name);
                if (status.getAsJsonObject("header").get("member_id")
                        .equals(status.get("leader"))) {
                    return name;
                }
            }
        }
    }

    private static JsonObject status(String member) throws Exception {
        return json(demo.post(at(member) + "/v3/maintenance/status", "{}"));
    }

    /** Repeats the put until it succeeds: an election may be under way. */
    private static void put(String member, String key) throws Exception {
        await(member + " accepts a put", () -> tryPut(member, key, 10));
    }

    private static boolean tryPut(String member, String key, int seconds) throws Exception {
        return demo
                .send(demo.request(at(member) + "/v3/kv/put").header("Grpc-Timeout", seconds + "S")
                        .POST(BodyPublishers.ofString("{\"key\":\"" + base64(key) + "\"}")))
                .statusCode() == 200;
    }

    /** Whether the member's own data has the key. */
    private static boolean has(String member, String key) throws Exception {
        HttpResponse<String> answer = demo.post(at(member) + "/v3/kv/range",
                "{\"serializable\":true,\"key\":\"" + base64(key) + "\"}");
        return json(answer).has("kvs");
    }

    /** The URL of the member's own client port. */
    private static String at(String member) throws IOException {
        return "http://" + demo.endpoints().get(NAMES.indexOf(member));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
