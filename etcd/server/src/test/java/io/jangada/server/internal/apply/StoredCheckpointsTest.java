// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static io.jangada.server.internal.apply.AppliedLog.grant;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checkpoints of leases as a part of the state. */
class StoredCheckpointsTest {
    private static final long LEASE = 7;
    private static final long TTL = 60;

    private final AppliedLog log = new AppliedLog(Applier.VERSION);
    private long hashWithout;

    @BeforeEach
    void storeCheckpoint() {
        log.accept(grant(LEASE, TTL));
        hashWithout = read(log.store(), ReadView::stateHash);
        log.accept(checkpoint(LEASE, 20));
    }

    @AfterEach
    void close() {
        log.close();
    }

    private static InternalRaftRequest.Builder checkpoint(long id, long seconds) {
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
        request.getLeaseCheckpointBuilder().addCheckpointsBuilder().setID(id)
                .setRemainingTTL(seconds);
        return request;
    }

    private static <T> T read(MvccStore store, Function<ReadView, T> part) {
        try (ReadView view = store.view()) {
            return part.apply(view);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, TTL, Long.MAX_VALUE})
    void timeOutsideTheLeasesOwnRemovesTheCheckpointAndNothingElse(long seconds) {
        assertThat(read(log.store(), ReadView::stateHash)).isNotEqualTo(hashWithout);
        log.accept(checkpoint(LEASE, seconds));
        assertThat(read(log.store(), ReadView::stateHash)).isEqualTo(hashWithout);
    }

    @Test
    void checkpointCreatesNoLease() {
        assertThat(log.apply(checkpoint(LEASE + 1, 20))).isInstanceOf(ApplyResult.Done.class);
        assertThat(read(log.store(), ReadView::leases)).containsExactly(new Lease(LEASE, TTL));
    }

    @ParameterizedTest
    @ValueSource(ints = {AppliedRecord.UNKNOWN_VERSION, 1, 2})
    void olderVersionsRefuseTheEntryAsTheirReleasesDo(int version) {
        try (AppliedLog old = new AppliedLog(version)) {
            old.accept(grant(LEASE, TTL));
            assertThat(old.apply(checkpoint(LEASE, 20)))
                    .isEqualTo(new ApplyResult.Rejected(EtcdError.NOT_CAPABLE));
        }
    }

    @Test
    void snapshotForAnotherMemberHasTheCheckpoint() throws IOException {
        try (StateSnapshot snapshot = log.applier().snapshot();
                AppliedLog other = new AppliedLog(Applier.VERSION)) {
            ByteArrayOutputStream sent = new ByteArrayOutputStream();
            snapshot.writeTo(sent);
            other.applier().restore(snapshot.at(), new ByteArrayInputStream(sent.toByteArray()));
            assertThat(read(other.store(), ReadView::leaseCheckpoints))
                    .isEqualTo(Map.of(LEASE, 20L));
        }
    }

    /** A client may have renewed the lease after the backup. */
    @Test
    void restoredLeaseHasItsFullTime(@TempDir Path folder) throws IOException {
        Path backup = Files.createFile(folder.resolve("backup"));
        try (ReadView view = log.store().view()) {
            SnapshotFile.write(view, backup);
        }
        try (SnapshotFile file = SnapshotFile.open(backup);
                MvccStore restored = MvccStore.open(new MemoryBackend())) {
            file.restore(restored.importHistory(), RevisionBump.NONE);
            assertThat(read(restored, ReadView::leases)).containsExactly(new Lease(LEASE, TTL));
            assertThat(read(restored, ReadView::leaseCheckpoints)).isEmpty();
        }
    }
}
