// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member stops gracefully and exits with 0. The tests print how long that takes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StopIT {
    @AutoClose
    @SuppressWarnings("NullAway.Init") // Set in start().
    private Cluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        cluster = new Cluster(3, folder).start();
    }

    @Tag("thorough")
    @Test
    void leaderExitsWithZeroUnderLoad() throws Exception {
        try (var writers = new Writers(cluster.members(), 4)) {
            for (int round = 0; round < 3; round++) {
                writers.awaitMore(300);
                MemberProcess leader = cluster.awaitLeader();
                long told = System.nanoTime();
                assertThat(leader.stop()).as("exit code").isZero();
                long ended = System.nanoTime();
                cluster.awaitLeader();
                System.out.printf("stopMillis=%d millisWithoutLeader=%d%n",
                        TimeUnit.NANOSECONDS.toMillis(ended - told),
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ended));
                leader.start();
                cluster.awaitLeaderEverywhere();
            }
            writers.stop();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    @Test
    void membersExitWithZeroAndRestart() throws Exception {
        try (var writers = new Writers(cluster.members(), 4)) {
            writers.awaitMore(300);
            writers.stop();
            for (MemberProcess member : List.copyOf(cluster.members())) {
                assertThat(member.stop()).as("exit code").isZero();
            }
            cluster.start();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    /** Programs that rotate logs send this signal, and etcd ignores it. */
    @Tag("thorough")
    @Test
    void otherSignalsAreIgnored() throws Exception {
        MemberProcess told = cluster.members().getFirst();
        for (String signal : List.of("USR1", "USR2", "ALRM", "VTALRM", "PROF", "IO")) {
            told.signal(signal);
        }
        cluster.awaitLeaderEverywhere();
        assertThat(told.isAlive()).isTrue();
    }

    @Tag("thorough")
    @Test
    void membersStoppedAtTheSameTimeExitWithZero() throws Exception {
        try (var writers = new Writers(cluster.members(), 4)) {
            writers.awaitMore(300);
            writers.stop();
            long told = System.nanoTime();
            for (MemberProcess member : cluster.members()) {
                member.signal("TERM");
            }
            for (MemberProcess member : cluster.members()) {
                assertThat(member.awaitExit()).as("exit code").isZero();
            }
            System.out.printf("stopMillisOfAll=%d%n",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - told));
            cluster.start();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    @Tag("thorough")
    @Test
    @Timeout(120)
    void longRunningCommandsContinueAtAnotherMember() throws Exception {
        MemberProcess asked = cluster.members().getFirst();
        String granted = Program.here("lease", "grant", "15", "--endpoints", cluster.endpoints())
                .output();
        Process renewals = begin("lease", "keep-alive", granted.split(" ", -1)[1]);
        Process watch = begin("watch", "lasting", "--rev=1");
        try (BufferedReader events = watch.inputReader();
                BufferedReader renewed = renewals.inputReader()) {
            put("lasting", "first");
            assertThat(next(events, 3)).containsExactly("PUT", "lasting", "first");
            assertThat(next(renewed, 1)).allMatch(line -> line.endsWith("TTL(15)"));

            assertThat(asked.stop()).isZero();
            cluster.awaitLeader();
            put("lasting", "second");
            assertThat(next(events, 3)).containsExactly("PUT", "lasting", "second");
            assertThat(next(renewed, 1)).as("the next renewal, after 5 s")
                    .allMatch(line -> line.endsWith("TTL(15)"));
        } finally {
            watch.destroy();
            renewals.destroy();
        }
        asked.start();
        cluster.awaitLeaderEverywhere();
    }

    private Process begin(String... command) throws IOException {
        var words = new ArrayList<>(List.of(Program.path()));
        words.addAll(List.of(command));
        words.addAll(List.of("--endpoints", cluster.endpoints()));
        return new ProcessBuilder(words).redirectErrorStream(true).start();
    }

    private void put(String key, String value) {
        cluster.members().getLast().kv(10_000)
                .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)).build());
    }

    private static List<String> next(BufferedReader lines, int count) throws IOException {
        var next = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            next.add(String.valueOf(lines.readLine()));
        }
        return next;
    }
}
