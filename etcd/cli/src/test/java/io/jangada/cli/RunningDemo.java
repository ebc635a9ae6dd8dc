// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.cli.demo.DemoPorts;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The process of {@code jangada demo}, and requests to its console. For the test's thread. */
final class RunningDemo implements AutoCloseable {
    private static final String READY = "Ctrl-C stops all three";
    private static final Pattern ENDPOINTS = Pattern.compile("serves at (\\S+)\\.\\s");
    private static final Pattern PAGE = Pattern.compile("(http://\\S+/console)");
    private static final int PATIENCE_SECONDS = 90;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .build();
    private final LoggedProcess process;

    private RunningDemo(LoggedProcess process) {
        this.process = process;
    }

    /** Starts the demo of {@code program} with its data in {@code folder/demo}, and waits until it serves. */
    static RunningDemo start(String program, Path folder) throws Exception {
        Path output = Files.createTempFile(folder, "demo", ".out");
        // In a background build, SIGINT is ignored, and child processes inherit that. env restores the default.
        var demo = new RunningDemo(LoggedProcess.atFullSpeed(output).start(
                List.of("env", "--default-signal=INT", program),
                List.of("demo", "--data-dir", folder.resolve("demo").toString())));
        try {
            await("the demo serves", () -> !demo.isAlive() || demo.output().contains(READY));
            assertThat(demo.output()).contains(READY);
            return demo;
        } catch (Exception | AssertionError failed) {
            demo.close();
            throw failed;
        }
    }

    /** Gives the demo in {@code folder} ports of its own. Otherwise two test classes that run at once both find the default ports free. */
    static void reservePorts(Path folder) throws IOException {
        DemoPorts.write(Files.createDirectories(folder.resolve("demo")).resolve(DemoPorts.FILE),
                Cluster.freeAddresses(3));
    }

    /** Asks {@code condition} again and again until it holds. */
    static void await(String what, Callable<Boolean> condition) {
        Cluster.await(what, PATIENCE_SECONDS, () -> {
            try {
                return condition.call();
            } catch (Exception failed) {
                throw new AssertionError(what, failed);
            }
        });
    }

    String output() {
        return process.output();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** The members' client endpoints that the demo has printed: those of m1, m2 and m3. */
    List<String> endpoints() {
        return List.of(printed(ENDPOINTS).split(","));
    }

    /** The URL that the demo has printed. */
    URI page() {
        return URI.create(printed(PAGE));
    }

    private String printed(Pattern what) {
        Matcher found = what.matcher(output());
        assertThat(found.find()).isTrue();
        return found.group(1);
    }

    List<ProcessHandle> memberProcesses() {
        return process.process().children().toList();
    }

    /** A request for {@code target}, which is a path of the demo's console or a whole URL. */
    HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(page().resolve(target));
    }

    HttpClient http() {
        return http;
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    HttpResponse<String> get(String target) throws Exception {
        return send(request(target));
    }

    HttpResponse<String> post(String target, String body) throws Exception {
        return send(request(target).POST(BodyPublishers.ofString(body)));
    }

    /** The body of {@code answer}, which must be a success. */
    static JsonObject json(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }

    /** Presses a button. */
    void act(String member, String action) throws Exception {
        json(post("/demo/members/" + member + "/" + action, ""));
    }

    /** The states of m1, m2 and m3. */
    List<String> states() throws Exception {
        return json(get("/demo")).getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject).map(member -> member.get("state").getAsString())
                .toList();
    }

    /** Sends {@code signal} to the demo, and checks that it ends together with its members. */
    void stopsWith(String signal) throws IOException, InterruptedException {
        List<ProcessHandle> members = memberProcesses();
        try {
            assertThat(members).hasSize(3);
            process.signal(signal);
            assertThat(process.process().waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .as("the demo ends")
                    .isTrue();
            assertThat(members).as("the demo's members").noneMatch(ProcessHandle::isAlive);
        } finally {
            members.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Kills the demo and its members. */
    @Override
    public void close() {
        List<ProcessHandle> members = memberProcesses();
        members.forEach(ProcessHandle::destroyForcibly);
        members.forEach(member -> member.onExit().join());
        process.close();
        http.shutdownNow();
    }
}
