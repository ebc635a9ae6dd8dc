// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader that was suspended. When it resumes after another election, it must not answer reads from its old state. */
@Tag("thorough")
@Tag("program")
class FrozenLeaderIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @Test
    void resumedLeaderServesNoStaleRead(@TempDir Path folder) throws Exception {
        try (var cluster = new Cluster(3, folder).start();
                ExecutorService reads = Executors.newFixedThreadPool(16)) {
            for (int round = 0; round < 3; round++) {
                MemberProcess frozen = cluster.awaitLeader();
                put(frozen, "old-" + round);
                frozen.signal("STOP");
                // These requests wait in the frozen leader's sockets. It sees them first when it resumes.
                List<Future<String>> waiting = readAll(reads, frozen);
                List<MemberProcess> others = cluster.members().stream()
                        .filter(member -> member != frozen).toList();
                var leaders = new ArrayList<MemberProcess>();
                Cluster.await("another leader", 120, () -> leaders
                        .addAll(others.stream().filter(MemberProcess::leads).toList()));
                put(leaders.getFirst(), "new-" + round);
                frozen.signal("CONT");
                // A read that began before the put may return either value. A read that begins now must return the new one.
                List<Future<String>> after = readAll(reads, frozen);
                for (Future<String> read : waiting) {
                    assertThat(read.get()).isIn("old-" + round, "new-" + round, "refused");
                }
                for (Future<String> read : after) {
                    assertThat(read.get()).isIn("new-" + round, "refused");
                }
                cluster.awaitLeaderEverywhere();
                String current = "new-" + round;
                Cluster.await("an answer of the resumed member", 120, () -> {
                    String value = read(frozen);
                    assertThat(value).isIn(current, "refused");
                    return value.equals(current);
                });
            }
        }
    }

    private static List<Future<String>> readAll(ExecutorService threads, MemberProcess member) {
        var reads = new ArrayList<Future<String>>();
        for (int i = 0; i < 8; i++) {
            Callable<String> read = () -> read(member);
            reads.add(threads.submit(read));
        }
        return reads;
    }

    private static String read(MemberProcess member) {
        try {
            RangeResponse response = member.kv(10_000)
                    .range(RangeRequest.newBuilder().setKey(KEY).build());
            return response.getKvs(0).getValue().toStringUtf8();
        } catch (StatusRuntimeException _) {
            return "refused";
        }
    }

    /* Repeats the put, since a busy machine may make the leader change. */
    private static void put(MemberProcess member, String value) {
        PutRequest request = PutRequest.newBuilder().setKey(KEY)
                .setValue(ByteString.copyFromUtf8(value)).build();
        Cluster.await("a put", 120, () -> {
            try {
                return member.kv(60_000).put(request).getHeader().getRevision() > 0;
            } catch (StatusRuntimeException _) {
                return false;
            }
        });
    }
}
