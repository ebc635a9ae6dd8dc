// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Measures a backup and a restore of a large store, and their cost for the members. */
@Tag("thorough")
@Tag("backups")
@EnabledIfSystemProperty(named = "jangada.scale", matches = "full", disabledReason = "needs verification/campaign large-backup")
class LargeBackupIT {
    private static final int VALUE_BYTES = 4_000;
    private static final int KEY_COUNT = 500_000;
    private static final int KEYS_PER_TXN = 100;
    private static final int PUTS_PER_SECOND = Integer.getInteger("jangada.rate", 500);
    private static final int WARM_UP_PUTS = 40_000;
    private static final int WINDOW_PUTS = 20 * PUTS_PER_SECOND;
    private static final int WINDOW_PAIRS = 3;

    private final Random random = new Random(1);

    @Test
    void eachCommandHandlesTwoGigabytesInItsHeap(@TempDir Path folder) throws Exception {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, 1)) {
            ManagedChannel channel = cluster.start(BackedUpCluster.JANGADA);
            fill(channel, KEY_COUNT);
            LoggedProcess backup = timed("snapshot",
                    () -> cluster.jangada("backup", "run", "dest").says("saved a snapshot"));
            long before = fill(channel, KEY_COUNT / 10);
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
            DeleteRangeResponse deletion = kv.deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(key(0)).setRangeEnd(key(KEY_COUNT / 5)).build());
            kv.compact(CompactionRequest.newBuilder()
                    .setRevision(deletion.getHeader().getRevision()).setPhysical(true).build());
            assertThat(timed("du", () -> cluster.jangada("du").exits(0))).contains("/data/");
            assertThat(timed("verify", () -> cluster.jangada("backup", "verify", "dest").exits(0)))
                    .contains("reading chain-", "is intact");
            timed("undo", () -> cluster.jangada("undo", "/data/", "--prefix", "--at=" + before,
                    "--backup=dest", "--yes").exits(0));
            assertThat(kv.range(RangeRequest.newBuilder().setKey(Side.ZERO).setRangeEnd(Side.ZERO)
                    .setCountOnly(true).build()).getCount()).isEqualTo(KEY_COUNT);
            int hash = hash(channel);
            backup.stop();
            System.out.println(backup.output()
                    + timed("list", () -> cluster.jangada("backup", "list", "dest").exits(0)));
            assertThat(backup.output()).contains("writing chain-")
                    .containsOnlyOnce("beginning chain");
            cluster.destroy();

            assertThat(timed("restore",
                    () -> cluster.restoreAll(Program.path(), "backup", "restore", "dest",
                            "--keep-revisions")))
                    .contains("reading chain-", "restoring: ");

            assertThat(hash(cluster.start(BackedUpCluster.JANGADA))).isEqualTo(hash);
        }
    }

    /** Windows with and without a backup take turns, with the same puts. The first window only warms the members up. */
    @Test
    void backupAddsLessThanATenthToTheCpuTime(@TempDir Path folder) throws Exception {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, 3)) {
            ManagedChannel channel = cluster.start(BackedUpCluster.JANGADA);
            LoggedProcess backup = cluster.jangada("backup", "run", "dest")
                    .says("saved a snapshot");
            Calls.forEach(IntStream.range(0, WARM_UP_PUTS).boxed().toList(),
                    number -> KVGrpc.newFutureStub(channel).put(put(number)), Calls::await);
            cpuMillisOfPuts(cluster, channel, 2 * WINDOW_PUTS);
            long withMillis = 0;
            long withoutMillis = 0;
            for (int pair = 0; pair < WINDOW_PAIRS; pair++) {
                withMillis += cpuMillisOfPuts(cluster, channel, WINDOW_PUTS / 2);
                backup.stop();
                withoutMillis += cpuMillisOfPuts(cluster, channel, WINDOW_PUTS);
                backup.restart();
                backup.says("continuing chain ");
                cpuMillisOfPuts(cluster, channel, WINDOW_PUTS / 2); // The backup catches up.
                withMillis += cpuMillisOfPuts(cluster, channel, WINDOW_PUTS / 2);
                System.out.println("CPU time so far: " + withMillis + " ms with a backup, "
                        + withoutMillis + " ms without");
            }

            assertThat((double) withMillis / withoutMillis).isLessThan(1.1);
        }
    }

    private long cpuMillisOfPuts(BackedUpCluster cluster, ManagedChannel channel, int count) {
        Duration before = cluster.cpuTime();
        long startNanos = System.nanoTime();
        Calls.forEach(IntStream.range(0, count).boxed().toList(), number -> {
            LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(number) / PUTS_PER_SECOND
                    - System.nanoTime());
            return KVGrpc.newFutureStub(channel).put(put(number));
        }, Calls::await);
        return cluster.cpuTime().minus(before).toMillis();
    }

    /* Returns the last revision. */
    private long fill(ManagedChannel channel, int keyCount) {
        long revision = 0;
        for (int first = 0; first < keyCount; first += KEYS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            IntStream.range(first, first + KEYS_PER_TXN)
                    .forEach(number -> txn.addSuccessBuilder().setRequestPut(put(number)));
            revision = KVGrpc.newBlockingStub(channel).txn(txn.build()).getHeader().getRevision();
        }
        return revision;
    }

    /* A quarter of each value is random. */
    private PutRequest put(int number) {
        byte[] noise = new byte[VALUE_BYTES / 4];
        random.nextBytes(noise);
        return PutRequest.newBuilder().setKey(key(number))
                .setValue(ByteString.copyFrom(Arrays.copyOf(noise, VALUE_BYTES))).build();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("/data/%08d".formatted(number));
    }

    private static int hash(ManagedChannel channel) {
        return MaintenanceGrpc.newBlockingStub(channel).hashKV(HashKVRequest.getDefaultInstance())
                .getHash();
    }

    private static <T> T timed(String name, Callable<T> work) throws Exception {
        Instant start = Instant.now();
        T result = work.call();
        System.out.println(result + "\n" + name + " took "
                + Duration.between(start, Instant.now()).toSeconds() + " s");
        return result;
    }
}
