// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static io.jangada.server.internal.apply.AppliedLog.bytes;
import static io.jangada.server.internal.apply.AppliedLog.comparison;
import static io.jangada.server.internal.apply.AppliedLog.count;
import static io.jangada.server.internal.apply.AppliedLog.deletion;
import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.raise;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokePart;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Command;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the versions of the state do differently, and a state whose version is not known yet. */
class ApplyRulesTest {
    private static final int UNKNOWN = AppliedRecord.UNKNOWN_VERSION;
    private static final ApplyResult TOO_LARGE = new ApplyResult.Rejected(
            EtcdError.REQUEST_TOO_LARGE);

    @Test
    void unknownVersionAppliesWhatBothVersionsApplyAlike() {
        try (AppliedLog log = new AppliedLog(UNKNOWN)) {
            log.accept(grant(7, 60));
            log.fill(10, 10, 7);
            assertThat(log.apply(comparison(10))).isInstanceOf(ApplyResult.Done.class);
            log.accept(revoke(7));
            assertThat(count(log.store())).isZero();
            assertThat(version(log)).isEqualTo(UNKNOWN);
        }
    }

    @Test
    void unknownVersionStopsAtAnEntryBeyondTheAllowance() {
        try (AppliedLog log = new AppliedLog(UNKNOWN)) {
            log.fill(1, 1 << 20, 0);
            assertStops(log, comparison(300));
        }
    }

    @Test
    void unknownVersionStopsAtADeepTransaction() {
        TxnRequest.Builder txn = comparison(0).getTxnBuilder();
        for (int i = 0; i < 60; i++) {
            txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
        }
        try (AppliedLog log = new AppliedLog(UNKNOWN)) {
            assertStops(log, InternalRaftRequest.newBuilder().setTxn(txn));
        }
    }

    @Test
    @Tag("thorough")
    void unknownVersionStopsAtARevocationInParts() {
        try (AppliedLog log = new AppliedLog(UNKNOWN)) {
            log.accept(grant(7, 60));
            log.fill(100_001, 0, 7);
            assertStops(log, revoke(7));
        }
    }

    /** Version 1 wants an existing user for a compaction; version 2 accepts any name from a certificate. */
    @Test
    void unknownVersionStopsWherePermissionsDiffer() {
        try (AppliedLog log = new AppliedLog(UNKNOWN)) {
            log.accept(InternalRaftRequest.newBuilder()
                    .setAuthUserAdd(AuthUserAddRequest.newBuilder()
                            .setName("root")
                            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))));
            log.accept(InternalRaftRequest.newBuilder().setAuthUserGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
            assertThat(log.apply(InternalRaftRequest.newBuilder()
                    .setAuthEnable(AuthEnableRequest.getDefaultInstance())))
                    .isInstanceOf(ApplyResult.Done.class);
            assertThat(log.apply(grant(7, 60)))
                    .isEqualTo(new ApplyResult.Rejected(EtcdError.USER_EMPTY));
            assertStops(log, grant(7, 60).setHeader(new Caller("stranger", 100).header()));
        }
    }

    private static void assertStops(AppliedLog log, InternalRaftRequest.Builder request) {
        long revision = log.store().revision();
        assertThatThrownBy(() -> log.apply(request)).isInstanceOf(UnknownVersionException.class)
                .hasMessageContaining("versions 1 and 2");
        assertThat(log.store().revision()).isEqualTo(revision);
        log.store().beginBatch().abort(); // Throws if the batch of the entry is still open.
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "3, false"})
    void entryEndsTheDoubt(int version, boolean isApplied) {
        try (AppliedLog log = new AppliedLog(UNKNOWN)) {
            log.fill(1, 1 << 20, 0);
            log.accept(raise(version));
            var _ = log.applier().recover();
            assertThat(version(log)).isEqualTo(version);
            assertThat(log.apply(comparison(300)) instanceof ApplyResult.Done).isEqualTo(isApplied);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 100"})
    void smallestMemberLimitsAnEntryFromVersionThreeOn(int version, long left) {
        try (AppliedLog log = new AppliedLog(version)) {
            log.fill(100, 10, 0);
            log.accept(publish(1, 1 << 20));
            log.accept(publish(2, 10_000));
            log.apply(deletion());
            assertThat(count(log.store())).isEqualTo(left);
        }
    }

    @Test
    void limitSurvivesAStartAndEndsWithItsMember() {
        try (AppliedLog log = new AppliedLog(3)) {
            log.fill(100, 10, 0);
            log.accept(publish(2, 10_000));
            Applier restarted = new Applier(log.store(), List.of(), new ApplyObserver() {});
            long index = restarted.recover().index();
            assertThat(restarted.apply(List.of(new Command(1, index + 1, bytes(deletion())))))
                    .containsExactly(TOO_LARGE);
            restarted.applyConfChange(new EntryId(1, index + 2),
                    new ConfChange.V2(ConfChangeTransition.AUTO,
                            List.of(new ConfChangeSingle(ConfChangeType.REMOVE_NODE, 2)),
                            Bytes.EMPTY),
                    ConfState.ofVoters(List.of(1L)));
            assertThat(restarted.apply(List.of(new Command(1, index + 3, bytes(deletion())))))
                    .doesNotContain(TOO_LARGE);
        }
    }

    @Test
    void comparedKeysNeedNoMemoryOfTheSmallestMember() {
        try (AppliedLog log = new AppliedLog(3)) {
            log.fill(100, 10, 0);
            log.accept(publish(2, 10_000));
            assertThat(log.apply(comparison(10))).isInstanceOf(ApplyResult.Done.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"6100, 90", "1, 99"})
    void revocationDeletesWhatFitsAndAtLeastOneKey(long entryBytesMax, long left) {
        try (AppliedLog log = new AppliedLog(3)) {
            log.accept(grant(7, 60));
            log.fill(100, 10, 7);
            log.accept(publish(2, entryBytesMax));
            assertThat(((ApplyResult.Done) log.apply(revoke(7))).response())
                    .isEqualTo(LeaseRevokePart.newBuilder().setIndex(log.index()).build());
            assertThat(count(log.store())).isEqualTo(left);
        }
    }

    /** Older members ignore the index, so a member of this version must do the same while one of them may run. */
    @ParameterizedTest
    @CsvSource({"2, 0", "3, 1"})
    void revocationSparesALaterLeaseFromVersionThreeOn(int version, long left) {
        try (AppliedLog log = new AppliedLog(version)) {
            log.accept(grant(7, 60));
            long first = log.index();
            log.accept(revoke(7).setGrantIndexMax(first));
            log.accept(grant(7, 60));
            log.fill(1, 1, 7);
            log.apply(revoke(7).setGrantIndexMax(first));
            assertThat(count(log.store())).isEqualTo(left);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 12", "4, 0"})
    void memberThatHasNotServedSetsNoLimitFromVersionFourOn(int version, long left) {
        try (AppliedLog log = new AppliedLog(version)) {
            log.fill(12, 1 << 20, 0);
            log.accept(publish(1, 64 << 20));
            InternalRaftRequest.Builder deletion = deletion();
            deletion.getDeleteRangeBuilder().setPrevKv(true);
            assertThat(log.apply(deletion).equals(TOO_LARGE)).isEqualTo(left > 0);
            assertThat(count(log.store())).isEqualTo(left);
        }
    }

    /** Their keys and values are short, but a member that replays its log gets many such entries at once. */
    @Tag("slow")
    @Test
    void batchEndsWhenItHasManyPuts() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            txn.addSuccessBuilder().setRequestPut(AppliedLog.put("k" + i, 0, 0).getPut());
        }
        Bytes puts = bytes(InternalRaftRequest.newBuilder().setTxn(txn));
        try (AppliedLog log = new AppliedLog(Applier.VERSION)) {
            assertThat(log.applier().apply(
                    LongStream.range(2, 62).mapToObj(index -> new Command(1, index, puts))
                            .toList()))
                    .hasSizeBetween(2, 59);
        }
    }

    private static int version(AppliedLog log) {
        try (ReadView view = log.store().view()) {
            return AppliedRecord.version(view);
        }
    }
}
