// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A command that runs a member, in an environment that has nothing but a PATH and the given variables. */
final class Member implements AutoCloseable {
    private static final String PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1).build();

    private final LoggedProcess member;
    private final Process process;

    Member(List<String> command, Map<String, String> variables, Path log) throws IOException {
        member = new LoggedProcess(log);
        member.environment().clear();
        member.environment().put("PATH", PATH);
        member.environment().putAll(variables);
        process = member.start(command, List.of()).process();
    }

    static String freeUrl() throws IOException {
        return "http://127.0.0.1:" + FreePorts.reserve(1).getFirst();
    }

    /** The variables for a cluster of one that serves clients at {@code url}. */
    static Map<String, String> serving(String url) throws IOException {
        return Map.of("ETCD_LISTEN_CLIENT_URLS", url, "ETCD_ADVERTISE_CLIENT_URLS", url,
                "ETCD_LISTEN_PEER_URLS", freeUrl());
    }

    /** Asks {@code url} until it answers with 200, and returns that answer. */
    String await(String url) throws IOException, InterruptedException {
        return await(HttpRequest.newBuilder(URI.create(url)));
    }

    /** Puts a key through the client URL {@code url}. */
    void put(String url) throws IOException, InterruptedException {
        post(url + "/v3/kv/put", "{\"key\": \"a2V5\", \"value\": \"dmFsdWU=\"}");
    }

    /** Checks that the member at {@code url} has that key. */
    void hasTheKey(String url) throws IOException, InterruptedException {
        assertThat(post(url + "/v3/kv/range", "{\"key\": \"a2V5\"}")).contains("dmFsdWU=");
    }

    private String post(String url, String body) throws IOException, InterruptedException {
        return await(HttpRequest.newBuilder(URI.create(url))
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private String await(HttpRequest.Builder request) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        Object last;
        do {
            try {
                HttpResponse<String> answer = HTTP.send(request.timeout(PATIENCE).build(),
                        HttpResponse.BodyHandlers.ofString());
                if (answer.statusCode() == 200) {
                    return answer.body();
                }
                last = answer.body();
            } catch (IOException notYet) {
                last = notYet;
            }
        } while (!process.waitFor(100, TimeUnit.MILLISECONDS) && System.nanoTime() - endNanos < 0);
        throw new AssertionError(request.build() + ": " + last + "\n" + log());
    }

    /** The member's JVM: the command itself, or its child. */
    ProcessHandle jvm() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .filter(one -> one.info().command().orElse("").endsWith("/java")).findFirst()
                .orElseThrow();
    }

    /** Runs {@code script} as root, with the files and the network that the member sees. It must succeed. */
    String beside(String script) throws IOException, InterruptedException {
        return Programs.run(commandBeside(script).toArray(String[]::new));
    }

    /** The command that {@link #beside} runs. */
    List<String> commandBeside(String script) {
        return List.of("nsenter", "--target", Long.toString(process.pid()), "--mount", "--net",
                "--root", "--wd", "env", "-i", "PATH=" + PATH, "bash", "-ec", script);
    }

    /** Waits until the log has {@code text}. */
    void awaitLog(String text) {
        member.says(text);
    }

    /** The number of the user that the JVM runs as. */
    long user() throws IOException {
        return ((Number) Files.getAttribute(Path.of("/proc/" + jvm().pid()), "unix:uid"))
                .longValue();
    }

    /** Sends SIGTERM to the JVM, and checks that the command ends well. */
    void stop() {
        jvm().destroy();
        assertThat(member.awaitExit()).as(this::log).isZero();
    }

    String log() {
        return member.logged();
    }

    @Override
    public void close() {
        member.close();
    }
}
