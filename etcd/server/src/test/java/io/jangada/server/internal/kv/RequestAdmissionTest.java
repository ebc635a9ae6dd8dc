// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static io.jangada.server.internal.apply.AppliedLog.comparison;
import static io.jangada.server.internal.apply.AppliedLog.deletion;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.AppliedLog;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestAdmissionTest {
    private static final long LARGE = Allowance.ENTRY_BYTES_MAX;
    private static final HeldRanges DELETION = HeldRanges.of(deletion().getDeleteRange());
    private static final HeldRanges COMPARISON = HeldRanges.of(comparison(1).getTxn());

    private final RequestAdmission admission = new RequestAdmission(LARGE);

    @Test
    void smallestMemberDecides() {
        try (AppliedLog log = new AppliedLog(3)) {
            log.fill(100, 10, 0);
            log.accept(publish(1, LARGE));
            log.accept(publish(2, 61_000));
            assertThat(admits(log, DELETION)).isTrue();
            log.accept(publish(2, 60_000));
            assertThat(admits(log, DELETION)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void smallestMemberAlsoDecidesBeforeMembersCheckTheEntry(int version) {
        try (AppliedLog log = new AppliedLog(version)) {
            log.fill(100, 10, 0);
            log.accept(publish(2, 61_000));
            assertThat(admits(log, DELETION)).isTrue();
            log.accept(publish(2, 60_000));
            assertThat(admits(log, DELETION)).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"512, 32", "4096, 4", "10000, 2"})
    void revocationsInFlightCountByTheirKeys(int keyCount, int inFlightCount) {
        long capacity = 16 << 20;
        try (AppliedLog log = new AppliedLog(3)) {
            log.accept(InternalRaftRequest.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
            log.fill(keyCount, 1, 7);
            try (ReadView view = log.store().view()) {
                WriteCost cost = RevocationAdmission.cost(view, 7);

                assertThat(cost.amountInFlight(10, capacity)).isEqualTo(capacity / inFlightCount);
                assertThat(cost.amount(10, capacity)).isEqualTo(capacity / 2);
            }
        }
    }

    @Test
    void ownMemoryCountsBeforeItIsPublished() {
        try (AppliedLog log = new AppliedLog(2); ReadView empty = log.store().view()) {
            log.fill(100, 10, 0);
            assertThat(new RequestAdmission(60_000).admits(DELETION, empty, LARGE)).isTrue();
            try (ReadView view = log.store().view()) {
                assertThat(new RequestAdmission(60_000).admits(DELETION, view, LARGE)).isFalse();
            }
        }
    }

    @Test
    void memberThatHasPublishedNoMemoryCountsAsSmall() {
        HeldRanges reads = HeldRanges
                .of(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(30,
                        RequestOp.newBuilder().setRequestRange(range()).build())).build());
        try (AppliedLog log = new AppliedLog(2)) {
            log.fill(1, 1 << 20, 0);
            log.accept(publish(1, LARGE));
            log.accept(publish(2, LARGE));
            assertThat(admits(log, reads)).isTrue();
            log.accept(publish(2, 0));
            assertThat(admits(log, reads)).isFalse();
        }
    }

    @Test
    void rangeAtAFutureRevisionDoesNotHideTheOthers() {
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range().setRevision(1_000)))
                .addFailure(RequestOp.newBuilder().setRequestRange(range())).build();
        try (AppliedLog log = new AppliedLog(1)) {
            log.fill(12, 1 << 20, 0);
            assertThat(admits(log, HeldRanges.of(txn))).isFalse();
        }
    }

    @Test
    void onlyAFewSingleKeysNeedNoCheck() {
        RequestOp read = RequestOp.newBuilder().setRequestRange(range().clearRangeEnd()).build();
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(7, read));
        assertThat(surelyAdmits(HeldRanges.of(txn.build()))).isTrue();
        assertThat(surelyAdmits(HeldRanges.of(txn.addSuccess(read).build()))).isFalse();
        assertThat(surelyAdmits(COMPARISON)).isFalse();
        assertThat(surelyAdmits(DELETION)).isFalse();
    }

    private boolean surelyAdmits(HeldRanges held) {
        return admission.surelyAdmits(held, 3 << 19, LARGE);
    }

    private boolean admits(AppliedLog log, HeldRanges held) {
        try (ReadView view = log.store().view()) {
            return admission.admits(held, view, LARGE);
        }
    }
}
