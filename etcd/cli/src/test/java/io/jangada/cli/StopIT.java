// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member stops gracefully, in the promised time, and exits with 0. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StopIT {
    /** The promise of docs/operating.md, "Stopping a member". */
    private static final Duration WAIT_MAX = Duration.ofMillis(1_500);

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Set in start().
    private Cluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        cluster = new Cluster(3, folder).start();
    }

    @Test
    void leaderExitsWithZeroUnderLoad() throws Exception {
        try (var writers = new Writers(cluster.members(), 4)) {
            for (int round = 0; round < 3; round++) {
                writers.awaitMore(300);
                MemberProcess leader = cluster.awaitLeader();
                assertStopsInTime(leader);
                cluster.awaitLeader();
                leader.start();
                cluster.awaitLeaderEverywhere();
            }
            writers.stop();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    /** The leader waits longest if its followers stay connected, but do not answer its hand-over. */
    @Test
    void membersExitInTimeAndRestart() throws Exception {
        try (var writers = new Writers(cluster.members(), 4)) {
            writers.awaitMore(300);
            writers.stop();
            MemberProcess leader = cluster.awaitLeader();
            var followers = new ArrayList<>(cluster.members());
            followers.remove(leader);
            signal("STOP", followers);
            try {
                assertStopsInTime(leader);
            } finally {
                signal("CONT", followers);
            }
            for (MemberProcess member : followers) {
                assertStopsInTime(member);
            }
            cluster.start();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

    /** Programs that rotate logs send this signal, and etcd ignores it. */
    @Test
    void otherSignalsAreIgnored() throws Exception {
        MemberProcess told = cluster.members().getFirst();
        for (String signal : List.of("USR1", "USR2", "ALRM", "VTALRM", "PROF", "IO")) {
            told.signal(signal);
        }
        cluster.awaitLeaderEverywhere();
        assertThat(told.isAlive()).isTrue();
    }

    @Test
    void membersStoppedAtTheSameTimeExitWithZero() throws Exception {
        try (var writers = new Writers(cluster.members(), 4)) {
            writers.awaitMore(300);
            writers.stop();
            signal("TERM", cluster.members());
            for (MemberProcess member : cluster.members()) {
                assertExitsInTime(member);
            }
            cluster.start();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        }
    }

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

            assertStopsInTime(asked);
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

    private static void assertStopsInTime(MemberProcess member) throws Exception {
        member.signal("TERM");
        assertExitsInTime(member);
    }

    private static void assertExitsInTime(MemberProcess member) throws InterruptedException {
        Duration waited = IdleTime.untilExit(member);
        System.out.println("waitMillis=" + waited.toMillis());
        assertThat(waited).as(member::lastLogged).isLessThanOrEqualTo(WAIT_MAX);
        assertThat(member.awaitExit()).as("exit code").isZero();
    }

    private static void signal(String name, List<MemberProcess> members) throws Exception {
        for (MemberProcess member : members) {
            member.signal(name);
        }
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
