// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.network.Courier;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A member's machine crashes at its first disk write, then at its second, and so on. No acknowledged put may be lost. */
class CrashTest {
    /** With such values, the WAL begins and deletes segments between two snapshots. */
    private static final int VALUE_BYTES = 4 << 10;
    private static final int PUT_COUNT = 2 * RaftLoop.ENTRIES_PER_SNAPSHOT + 2;

    static List<Named<Tear>> tears() {
        return List.of(Named.of("lose all", Tear.LOSE_ALL), Named.of("keep all", Tear.KEEP_ALL),
                Named.of("keep some", Tear.KEEP_EVEN));
    }

    @ParameterizedTest
    @MethodSource("tears")
    void whileAnOnlyMemberSavesAndCompacts(Tear tear) {
        atEachWrite(write -> {
            var cluster = new VirtualCluster(1, Courier.PROMPT).bootstrap(1, "");
            cluster.leader();
            cluster.disk(1).crashAt(cluster.disk(1).operations() + write);
            if (!crashesDuringPuts(cluster, 1, 1, PUT_COUNT)) {
                return false;
            }
            cluster.restart(1, tear);
            cluster.assertServesLinearizably();
            return true;
        });
    }

    /* The third member is down, so only the victim can give the next leader the committed entries. */
    @ParameterizedTest
    @MethodSource("tears")
    void whileAFollowerSavesASnapshotAndThenTheLeaderDies(Tear tear) {
        atEachWrite(write -> {
            VirtualCluster cluster = whileMember2NeedsASnapshot(write);
            if (!crashesDuringPuts(cluster, 1, 2, RaftLoop.ENTRIES_PER_SNAPSHOT)) {
                return false;
            }
            cluster.kill(1);
            cluster.restart(2, tear);
            cluster.restart(3);
            cluster.assertServesLinearizably();
            return true;
        });
    }

    /* The leader remembers each acknowledgement, and would never resend what the victim has lost. */
    @ParameterizedTest
    @MethodSource("tears")
    void whileAFollowerSavesASnapshotAndTheLeaderStays(Tear tear) {
        atEachWrite(write -> {
            VirtualCluster cluster = whileMember2NeedsASnapshot(write);
            if (!crashesDuringPuts(cluster, 1, 2, RaftLoop.ENTRIES_PER_SNAPSHOT)) {
                return false;
            }
            cluster.restart(2, tear);
            cluster.assertServesLinearizably();
            return true;
        });
    }

    @Test
    void compactionDeletesTheOldFiles() throws IOException {
        var cluster = new VirtualCluster(1, Courier.PROMPT).bootstrap(1, "");

        assertFalse(crashesDuringPuts(cluster, cluster.leader(), 1, 10 * PUT_COUNT));

        assertEquals(1, cluster.disk(1).list(Path.of("data/snap")).size());
        List<String> wal = cluster.disk(1).list(Path.of("data/wal"));
        assertTrue(wal.size() < 10, wal.toString());
    }

    private static VirtualCluster whileMember2NeedsASnapshot(long write) {
        var cluster = new VirtualCluster(1, Courier.PROMPT).bootstrap(3, "");
        cluster.settle();
        cluster.member(1).node.campaign();
        assertEquals(1, cluster.leader());
        cluster.kill(2);
        cluster.putMany(1, PUT_COUNT);
        cluster.kill(3);
        cluster.restart(2);
        cluster.disk(2).crashAt(cluster.disk(2).operations() + write);
        return cluster;
    }

    private static boolean crashesDuringPuts(VirtualCluster cluster, long leader, long victim,
            int count) {
        for (int i = 0; i < count && !cluster.disk(victim).isCrashed(); i++) {
            String key = VirtualCluster.KEYS.get(i % VirtualCluster.KEYS.size());
            CompletableFuture<Response> put = cluster.put(leader, key, VALUE_BYTES);
            cluster.tickUntil("a put", () -> put.isDone() || cluster.disk(victim).isCrashed());
        }
        boolean hasCrashed = cluster.disk(victim).isCrashed();
        cluster.kill(victim);
        if (!hasCrashed) {
            cluster.disk(victim).restartProcess();
        }
        return hasCrashed;
    }

    /** Repeats the scenario until it ends before the write that should crash. */
    private static void atEachWrite(LongPredicate crashes) {
        long write = 1;
        try {
            while (crashes.test(write)) {
                write++;
            }
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("after a crash at write " + write, failure);
        }
        System.out.println("crashed at each of " + (write - 1) + " writes");
        assertTrue(write > 2 * RaftLoop.ENTRIES_PER_SNAPSHOT, "only " + write + " writes");
    }
}
