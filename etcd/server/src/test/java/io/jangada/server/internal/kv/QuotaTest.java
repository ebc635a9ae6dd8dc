// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.jangada.server.internal.apply.AppliedLog.bytes;
import static io.jangada.server.internal.apply.AppliedLog.deletion;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.put;
import static io.jangada.server.internal.apply.AppliedLog.raise;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.QuotaGraceSet;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.GraceRecord;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.apply.RestoredCluster;
import io.jangada.server.internal.duties.Publisher;
import io.jangada.server.internal.duties.QuotaGrace;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the quota counts, in new and in upgraded clusters. The member 1 runs in virtual time; the test plays the member 2. */
@Tag("slow")
class QuotaTest {
    private static final int QUOTA_BYTES = 200_000;
    private static final int VALUE_BYTES = 5_000;

    private final VirtualMember virtual = new VirtualMember(QUOTA_BYTES);
    private final Compressing disk = new Compressing();
    private final MvccStore store = MvccStore.open(disk);
    @SuppressWarnings("NullAway.Init")
    private LocalMember member;
    @SuppressWarnings("NullAway.Init")
    private Quota quota;

    @BeforeEach
    void start() throws Exception {
        AppliedLog.begin(store, AppliedRecord.UNKNOWN_VERSION);
        member = virtual.start(store, new Applier(store,
                List.of(AppliedLog.member(1), AppliedLog.member(2)), new ApplyObserver() {}));
        quota = new Quota(member);
        settle();
    }

    @Test
    void newClusterCountsLiveBytesEvenBeforeItsLastFounderHasStarted() {
        apply(raise(2));
        serve();
        assertFillsUpTo(QUOTA_BYTES);
    }

    @Test
    void restoredClusterHasNoGrace() {
        try (MvccStore restored = MvccStore.open(new MemoryBackend())) {
            var into = restored.importHistory();
            RestoredCluster.write(into,
                    new AppliedState(new EntryId(1, 1), ConfState.ofVoters(List.of(1L))),
                    List.of(AppliedLog.member(1)));
            into.finish(1, -1, -1);
            try (ReadView view = restored.view()) {
                assertThat(GraceRecord.bytes(view)).hasValue(0);
            }
        }
    }

    @Test
    void unfinishedCompactionRefusesWithoutAnAlarm() {
        apply(raise(3));
        growTo(2 * QUOTA_BYTES);
        deleteAndCompact();
        assertThat(isAdmitted()).isFalse();
        assertThat(alarms()).isEmpty();
        finishCompaction();
        assertThat(isAdmitted()).isTrue();
    }

    @Test
    void sizeOnDiskCountsWhileAnOlderMemberServes() {
        apply(raise(2));
        runOlderRelease(3 * QUOTA_BYTES);
        serve();
        assertThat(isAdmitted()).isTrue();
        assertThat(wantedBytes()).isEqualTo(2 * store.dbSizeInUseBytes());

        disk.bytes = QUOTA_BYTES;
        assertThat(isAdmitted()).isFalse();
        assertThat(alarms()).hasSize(1);
    }

    @Test
    void upgradedClusterMayDoubleWhateverItsDiskHolds() {
        long graceBytes = upgradeWith(3 * QUOTA_BYTES);
        disk.bytes = 2 * QUOTA_BYTES;
        assertThat(wantedBytes()).isEqualTo(graceBytes);
        assertFillsUpTo(graceBytes);
    }

    @Test
    void upgradedClusterJustBelowItsQuotaMayDoubleToo() {
        assertFillsUpTo(upgradeWith(QUOTA_BYTES - 2 * VALUE_BYTES));
    }

    @Test
    void upgradedClusterWithLittleDataNeedsNoGrace() {
        upgradeWith(QUOTA_BYTES / 4);
        assertThat(grace()).hasValue(0);
        assertThat(wantedBytes()).isZero();
        assertFillsUpTo(QUOTA_BYTES);
    }

    @Test
    void restartDoesNotRenewTheGrace() {
        long graceBytes = upgradeWith(3 * QUOTA_BYTES);
        growTo(5 * QUOTA_BYTES);
        serve();
        assertThat(grace()).hasValue(graceBytes);
    }

    @Test
    void graceEndsForGoodWhenTheDataHasShrunk() {
        upgradeWith(3 * QUOTA_BYTES);
        assertThat(isAdmitted()).isTrue();
        deleteAndCompact();
        finishCompaction();
        settle();
        assertThat(grace()).hasValue(0);
        assertFillsUpTo(QUOTA_BYTES);
    }

    /* The operator raises the quotas one by one, and this member is the first. */
    @Test
    void graceLastsUntilAllMembersHaveRoom() {
        runOlderRelease(QUOTA_BYTES / 4);
        serve();
        apply(publishQuota(QUOTA_BYTES / 10));
        apply(raise(3));
        settle();
        long graceBytes = 2 * store.dbSizeInUseBytes();
        assertThat(grace()).hasValue(graceBytes);

        growTo(graceBytes * 3 / 4);
        apply(publishQuota(graceBytes));
        settle();
        assertThat(grace()).hasValue(0);
    }

    @Test
    void olderVersionsIgnoreAGrace() {
        apply(raise(2));
        apply(InternalRaftRequest.newBuilder()
                .setQuotaGraceSet(QuotaGraceSet.newBuilder().setBytes(1)));
        assertThat(grace()).hasValue(0);
    }

    @Test
    void transactionCostsAsMuchAsItsLargerBranch() {
        RequestOp delete = RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a")))
                .build();
        RequestOp nested = RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addFailure(putOf("cc"))).build();
        TxnRequest txn = TxnRequest.newBuilder().addSuccess(putOf("a")).addFailure(putOf("b"))
                .addFailure(nested).addFailure(delete).build();

        assertThat(Quota.bytes(txn)).isEqualTo(256 + 1 + 256 + 2);
        assertThat(Quota.bytes(TxnRequest.newBuilder().addSuccess(delete).build())).isZero();
    }

    private static RequestOp putOf(String key) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(copyFromUtf8(key))).build();
    }

    /** Returns twice the size at the upgrade. */
    private long upgradeWith(long liveBytes) {
        runOlderRelease(liveBytes);
        serve();
        apply(publishQuota(QUOTA_BYTES));
        apply(raise(3));
        settle();
        return 2 * store.dbSizeInUseBytes();
    }

    private void runOlderRelease(long liveBytes) {
        apply(publish(2, 0));
        growTo(liveBytes);
    }

    private static InternalRaftRequest.Builder publishQuota(long quotaBytes) {
        InternalRaftRequest.Builder request = publish(2, 1 << 20);
        request.getClusterMemberAttrSetBuilder().getMemberAttributesBuilder()
                .setQuotaBytes(quotaBytes);
        return request;
    }

    private void serve() {
        new Publisher(member, 1 << 20, () -> {}).start();
        new QuotaGrace(member).start();
        settle();
    }

    private void assertFillsUpTo(long limitBytes) {
        while (isAdmitted()) {
            assertThat(store.dbSizeInUseBytes()).isLessThan(limitBytes);
            apply(put("k", VALUE_BYTES, 0));
        }
        assertThat(store.dbSizeInUseBytes()).isBetween(limitBytes - 2 * VALUE_BYTES, limitBytes);
        assertThat(alarms()).hasSize(1);
    }

    private boolean isAdmitted() {
        try {
            quota.check(Quota.bytes(put("k", VALUE_BYTES, 0).getPut()));
            return true;
        } catch (RequestRejected _) {
            settle();
            return false;
        }
    }

    /** Writes past the quota, as another member may. */
    private void growTo(long liveBytes) {
        while (store.dbSizeInUseBytes() < liveBytes) {
            apply(put("k", VALUE_BYTES, 0));
        }
    }

    private void deleteAndCompact() {
        apply(deletion());
        apply(InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(store.revision())));
    }

    private void finishCompaction() {
        assertThat(store.compactStep(Integer.MAX_VALUE)).isFalse();
    }

    private void apply(InternalRaftRequest.Builder request) {
        CompletableFuture<?> applied = member.node().propose(bytes(request));
        assertThat(virtual.loops().runUntil(applied::isDone, Duration.ofSeconds(1))).isTrue();
    }

    private void settle() {
        virtual.loops().runFor(Duration.ofSeconds(5));
    }

    private OptionalLong grace() {
        return read(GraceRecord::bytes);
    }

    private long wantedBytes() {
        return read(view -> QuotaGrace.wantedBytes(member, view));
    }

    private List<AlarmMember> alarms() {
        return read(Members::alarms);
    }

    private <T> T read(Function<ReadView, T> read) {
        try (ReadView view = store.view()) {
            return read.apply(view);
        }
    }

    /** A backend whose size the test sets. */
    private static final class Compressing implements Backend {
        private final Backend rows = new MemoryBackend();
        private long bytes;

        @Override
        public BackendSnapshot snapshot() {
            return rows.snapshot();
        }

        @Override
        public void write(Batch batch) {
            rows.write(batch);
        }

        @Override
        public void clear() {
            rows.clear();
        }

        @Override
        public void persist() {
            rows.persist();
        }

        @Override
        public void defragment() {}

        @Override
        public void measure() {}

        @Override
        public long sizeBytes() {
            return bytes;
        }

        @Override
        public long sizeInUseBytes() {
            return bytes;
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
