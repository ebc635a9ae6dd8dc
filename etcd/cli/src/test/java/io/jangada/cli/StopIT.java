// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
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
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member stops gracefully, in the promised time, and exits with 0. */
@Tag("thorough")
@Tag("program")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StopIT {
    /** The promise of docs/server/running.md, "Stopping a member". */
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
    void longRunningCommandsContinueAtAnotherMember(@TempDir Path folder) throws Exception {
        MemberProcess asked = cluster.members().getFirst();
        List<String> client = List.of(Program.path(), "--endpoints=" + cluster.endpoints(),
                "--dial-timeout=60s", "--command-timeout=60s");
        try (var watch = new LoggedProcess(folder.resolve("watch"));
                var renewals = new LoggedProcess(folder.resolve("renewals"))) {
            watch.start(client, List.of("watch", "lasting", "--rev=1"));
            put("first", 0);
            watch.says("first");
            long lease = LeaseGrpc.newBlockingStub(asked.channel())
                    .withDeadlineAfter(Polling.PATIENCE)
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(15).build()).getID();
            renewals.start(client, List.of("lease", "keep-alive", Long.toHexString(lease)))
                    .says("TTL(15)\n");

            assertStopsInTime(asked);
            String before = renewals.output();
            put("second", 1);
            asked.start();

            assertThat(watch.says("second\n").output().lines()).containsExactly("PUT", "lasting",
                    "first", "PUT", "lasting", "second");
            Cluster.await("the next renewal", 120, () -> !renewals.output().equals(before));
            assertThat(renewals.output().lines()).allMatch(line -> line.endsWith("TTL(15)"));
        }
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

    /** Changes the key "lasting" exactly once, even if an election loses an answer. */
    private void put(String value, long formerVersion) {
        ByteString key = ByteString.copyFromUtf8("lasting");
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(key).setVersion(formerVersion);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key)
                .setValue(ByteString.copyFromUtf8(value));
        Cluster.await("an answer to the put", 120, () -> {
            try {
                return cluster.members().getLast().kv(60_000).txn(txn.build()).hasHeader();
            } catch (StatusRuntimeException _) {
                return false;
            }
        });
    }
}
