// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.MixedCluster.Heap.DEFAULT;
import static io.jangada.cli.MixedCluster.Heap.SMALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.TxnRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member with a large heap receives the largest requests that it admits, and a member with a small heap must survive them. */
@Tag("thorough")
@Tag("program")
class SmallHeapIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // Set by JUnit.
    private Path folder;

    @Test
    void smallMemberAppliesWhatTheLargeOneAdmitsAndRevokesALeaseThatExceedsItsHeap()
            throws Exception {
        MixedCluster.run(folder, Release.THIS_BUILD, List.of(DEFAULT, SMALL), List.of(),
                cluster -> {
                    MemberProcess large = cluster.members().getFirst();
                    BulkKeys keys = BulkKeys.put(cluster, large, BulkKeys.Shape.LONG_KEYS);
                    keys.read(large);
                    keys.delete(large);
                    assertThat(keys.left()).as("keys that one request cannot delete").isPositive();
                    assertThat(large.logged()).contains("needs more memory than a member has");
                    cluster.members().forEach(cluster.ledger()::assertKeptBy);

                    keys.fill(large);
                    keys.revoke(large);
                    cluster.assertNoPointOfNoReturn();
                });
    }

    @Test
    void emptiedMemberWithASmallerHeapGetsASnapshotInsteadOfALargeEntry() throws Exception {
        try (Cluster cluster = new Cluster(3, folder, Cluster.STEADY)) {
            cluster.start().awaitReady();
            MemberProcess large = cluster.members().getFirst();
            MemberProcess small = cluster.members().getLast();
            assertThat(small.stop()).isZero();
            for (int i = 0; i < 20_000; i += 125) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                IntStream.range(i, i + 125)
                        .forEach(key -> puts
                                .addSuccess(Calls.op(Calls.put("a" + key, Calls.zeros(0)))));
                Calls.answered(large, kv -> kv.txn(puts.build()));
            }
            Calls.answered(large, kv -> kv.deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(Calls.bytes("a")).setRangeEnd(Calls.bytes("b")).build()));
            Calls.answered(large, kv -> kv.put(Calls.put("kept", Calls.bytes("1")).build()));

            small.environment("JANGADA_JAVA_OPTS", MemberProcess.JAVA_OPTIONS + " -Xmx64m");
            small.start();
            small.awaitLogged("may need more memory than this member's heap allows");
            small.kill();
            assertThat(small.logged()).as("a member keeps its own log").doesNotContain("set aside");

            Folders.delete(small.dataDir());
            small.start();

            cluster.awaitReady();
            assertThat(small.logged()).as("the repair begins with a snapshot")
                    .contains("member has lost data").doesNotContain("needs a snapshot (");
            assertThat(cluster.assertEqualData()).isEqualTo(Map.of("kept", "1"));
        }
    }
}
