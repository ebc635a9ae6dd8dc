// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.jangada.server.internal.trace.Trace;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code jangada trace} with a real member, to which every request is slow. */
@Tag("slow")
class TraceCommandTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    @SuppressWarnings("NullAway.Init") // Set in start().
    private ServerHere server;

    @BeforeEach
    void start() throws Exception {
        server = new ServerHere(folder, "--warning-unary-request-duration=0");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String run(String... arguments) {
        return server.output(arguments);
    }

    @Test
    void showEachStepAsTextAndAsJson() {
        assertThat(run("trace", "put", "a", "b").lines()).first()
                .isEqualTo("Put key:\"a\" value_size:1");
        assertThat(run("trace", "put", "a", "b")).containsSubsequence("received", "proposed",
                "appended", "written", "forced", "committed", "applied", "answered");
        assertThat(run("trace", "get", "a")).containsSubsequence("received", "index asked",
                "index known", "applied", "read", "answered");
        Trace trace = Trace.parse(run("trace", "put", "a", "b", "-w", "json"));
        assertThat(trace.steps()).hasSizeGreaterThan(8);
        assertThat(trace.member()).isEqualTo("m1");
        assertThat(run("trace", "slow")).contains("Put key:\"a\" value_size:1");
    }

    @Test
    void showTheErrorOfARequestThatFailed() {
        String error = "NOT_FOUND: etcdserver: requested lease not found";

        assertThat(server.run("trace", "put", "a", "b", "--lease=1234").output())
                .containsSubsequence("answered", "failed with " + error);
        // The member keeps one timeline of a slow request in 100 ms, and `trace slow` is such a request.
        while (!run("trace", "slow").contains("lease:")) {
            assertThat(server.run("put", "a", "b", "--lease=1234").exitCode()).isOne();
        }
        assertThat(run("trace", "slow")).contains("failed with " + error);
        assertThat(run("trace", "slow", "-w", "json")).contains("\"error\":\"" + error);
        assertThat(run("trace", "put", "a", "b")).doesNotContain("failed");
    }

    @Test
    void showOthersOnlyTheirOwnRequests() {
        run("put", "a", "b");
        run("user", "add", "root:r");
        run("user", "grant-role", "root", "root");
        run("role", "add", "all");
        run("role", "grant-permission", "all", "readwrite", "", "--prefix");
        run("user", "add", "u:u");
        run("user", "grant-role", "u", "all");
        run("auth", "enable");
        // The member keeps one timeline in 100 ms. A single put would lose it to the log-in before it.
        run("--user=u:u", "bench", "put", "--rate=50", "--warm-up=0", "--duration=1");
        List<Trace> own = List.of(new Gson()
                .fromJson(run("--user=u:u", "trace", "slow", "-w", "json"), Trace[].class));
        List<Trace> all = List.of(new Gson()
                .fromJson(run("--user=root:r", "trace", "slow", "-w", "json"), Trace[].class));
        assertThat(own).isNotEmpty();
        assertThat(own).allSatisfy(trace -> assertThat(trace.user()).isEqualTo("u"));
        assertThat(own).hasSizeLessThan(all.size());
    }
}
