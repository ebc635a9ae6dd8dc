// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.harness.Polling;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses a whole site under load, with the backup command, and restores it from the backup's files. */
@Tag("thorough")
@Tag("backups")
class DisasterDrillIT {
    private static final Duration LAG = Duration.ofSeconds(10);
    private static final long LEASE = 7;

    /** The time at which the cluster acknowledged each write. Write n has the key n, and the revision n + 2. */
    private final List<Instant> acknowledged = new CopyOnWriteArrayList<>();

    @Tag("gate")
    @Test
    void jangadaLosesNoMoreThanTheLag(@TempDir Path folder) throws Exception {
        try (BackedUpCluster cluster = new BackedUpCluster(folder, 3)) {
            Instant disaster = loseSite(cluster, BackedUpCluster.JANGADA);

            String report = cluster.jangada("backup", "restore", "dest", "--to-file=latest.db")
                    .exits(0);
            cluster.restoreAll(Program.path(), "snapshot", "restore", "latest.db",
                    "--bump-revision=1000000", "--mark-compacted");

            assertRestored(cluster.start(BackedUpCluster.JANGADA), disaster, report, 1_000_000);
        }
    }

    @Test
    void etcdLosesNoMoreThanTheLag(@TempDir Path folder) throws Exception {
        String etcd = BackedUpCluster.ETCD;
        assumeTrue(Program.isInstalled(etcd) || Files.exists(Path.of(etcd)),
                "needs etcd (Debian: etcd-server)");
        String tool = etcd + (Files.exists(Path.of(etcd + "utl")) ? "utl" : "ctl");
        try (BackedUpCluster cluster = new BackedUpCluster(folder, 3)) {
            Instant disaster = loseSite(cluster, List.of(etcd));

            String report = cluster.jangada("backup", "restore", "dest", "--to-file=latest.db")
                    .exits(0);
            cluster.restoreAll(tool, "snapshot", "restore", "latest.db");

            assertRestored(cluster.start(List.of(etcd)), disaster, report, 0);
            cluster.command(List.of("sh", "-ec"), List.of(
                    "gunzip -c dest/*/*.snapshot.db.gz >full.db; \"$0\" snapshot restore full.db --data-dir full",
                    tool)).exits(0);
        }
    }

    /* The lease and the user come after the snapshot, so only the segments have them. */
    private Instant loseSite(BackedUpCluster cluster, List<String> program) throws IOException {
        ManagedChannel channel = cluster.start(program);
        cluster.jangada("backup", "run", "dest").says("saved a snapshot");
        LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_600).build());
        AuthGrpc.newBlockingStub(channel).userAdd(
                AuthUserAddRequest.newBuilder().setName("app").setPassword("secret").build());
        Instant end = Instant.now().plus(LAG).plusSeconds(4);
        CompletableFuture<?> load = CompletableFuture.runAsync(() -> write(channel));
        Polling.until(() -> "the load", Polling.PATIENCE, () -> load.isDone()
                || (Instant.now().isAfter(end) && acknowledged.size() > 20
                        && acknowledged.get(20).plus(LAG).isBefore(Instant.now())));
        assertThat(load).isNotDone();
        Instant disaster = Instant.now();
        cluster.destroy();
        assertThatThrownBy(load::join).hasCauseInstanceOf(StatusRuntimeException.class);
        return disaster;
    }

    private void write(ManagedChannel channel) {
        for (int number = 0; number < Integer.MAX_VALUE; number++) {
            KeyValue next = keyValue(number);
            KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(next.getKey())
                    .setValue(next.getValue()).setLease(next.getLease()).build());
            acknowledged.add(Instant.now());
        }
    }

    private static KeyValue keyValue(int number) {
        byte[] value = new byte[2_000];
        new Random(number).nextBytes(value);
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k%08d".formatted(number)))
                .setValue(ByteString.copyFrom(value))
                .setLease(number % 2 * LEASE).setCreateRevision(number + 2L)
                .setModRevision(number + 2L).setVersion(1).build();
    }

    private void assertRestored(ManagedChannel channel, Instant disaster, String report,
            long bump) {
        RangeResponse all = KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder().setKey(Side.ZERO).setRangeEnd(Side.ZERO).build());
        int count = all.getKvsCount();
        Duration lost = count < acknowledged.size()
                ? Duration.between(acknowledged.get(count), disaster)
                : Duration.ZERO;
        System.out.println("restored " + count + " of " + acknowledged.size()
                + " writes; lost the last " + lost.toMillis() + " ms");

        assertThat(lost).isLessThanOrEqualTo(LAG);
        assertThat(IntStream.range(0, count)
                .filter(number -> !all.getKvs(number).equals(keyValue(number)))).isEmpty();
        assertThat(report).containsPattern("reached revision " + (count + 1) + " of chain \\d+001");
        assertThat(report)
                .contains("bumped the revision to " + (all.getHeader().getRevision() - bump) + " ");
        assertThat(all.getHeader().getRevision()).isGreaterThan(count + 1_000_000_000L);
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder().setKey(Side.ZERO).setRevision(count + 1).build()))
                .hasMessageContaining("compacted");
        LeaseTimeToLiveResponse lease = LeaseGrpc.newBlockingStub(channel).leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
        assertThat(lease.getGrantedTTL()).isEqualTo(3_600);
        assertThat(lease.getKeysCount()).isEqualTo(count / 2);
        assertThat(AuthGrpc.newBlockingStub(channel)
                .userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
                .containsExactly("app");
    }
}
