// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.error.EtcdError;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KvCheckTest {
    private static final int OPS_MAX = 3;

    @Test
    void emptyKeyIsRefused() {
        assertRefused(EtcdError.EMPTY_KEY,
                () -> KvCheck.check(RangeRequest.getDefaultInstance()));
        assertRefused(EtcdError.EMPTY_KEY, () -> KvCheck.check(PutRequest.getDefaultInstance()));
        assertRefused(EtcdError.EMPTY_KEY,
                () -> KvCheck.check(DeleteRangeRequest.getDefaultInstance()));
    }

    @Test
    void unknownSortOrderIsRefused() {
        assertRefused(EtcdError.INVALID_SORT_OPTION, () -> KvCheck.check(
                RangeRequest.newBuilder().setKey(utf8("k")).setSortOrderValue(9).build()));
    }

    @Test
    void ignoredValueOrLeaseMustBeEmpty() {
        assertRefused(EtcdError.VALUE_PROVIDED, () -> KvCheck.check(PutRequest.newBuilder()
                .setKey(utf8("k")).setValue(utf8("v")).setIgnoreValue(true).build()));
        assertRefused(EtcdError.LEASE_PROVIDED, () -> KvCheck.check(PutRequest.newBuilder()
                .setKey(utf8("k")).setLease(1).setIgnoreLease(true).build()));
    }

    @Test
    void branchPutsAKeyOnlyOnceIncludingNestedTransactions() {
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(put("k")).addSuccess(put("k"))));
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(put("k"))
                        .addSuccess(nested(TxnRequest.newBuilder().addFailure(put("k"))))));
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(put("b"))
                        .addSuccess(delete("a", "c"))));
    }

    @Test
    void alternativeBranchesMayPutTheSameKey() {
        assertThatCode(() -> check(
                TxnRequest.newBuilder().addSuccess(put("k")).addFailure(put("k"))))
                .doesNotThrowAnyException();
        assertThatCode(() -> check(TxnRequest.newBuilder().addSuccess(nested(
                TxnRequest.newBuilder().addSuccess(put("k")).addFailure(put("k"))))))
                .doesNotThrowAnyException();
        assertThatCode(() -> check(TxnRequest.newBuilder().addSuccess(put("c"))
                .addSuccess(delete("a", "c")))).doesNotThrowAnyException();
    }

    /** As in etcd, which treats the end of such a deletion as a key. */
    @Test
    void openEndedDeletionDoesNotConflictWithPuts() {
        assertThatCode(() -> check(TxnRequest.newBuilder().addSuccess(put("b"))
                .addSuccess(delete("a", "\0")))).doesNotThrowAnyException();
    }

    @Test
    void nestedTransactionMayDeleteWhatAnEarlierOnePut() {
        RequestOp puts = nested(TxnRequest.newBuilder().addSuccess(put("b")));
        RequestOp deletes = nested(TxnRequest.newBuilder().addFailure(delete("a", "c")));
        assertThatCode(() -> check(TxnRequest.newBuilder().addSuccess(puts).addSuccess(deletes)))
                .doesNotThrowAnyException();
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(deletes).addSuccess(puts)));
        assertRefused(EtcdError.DUPLICATE_KEY, () -> check(TxnRequest.newBuilder()
                .addSuccess(puts).addSuccess(delete("a", "c"))));
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(puts).addSuccess(puts)));
    }

    /** A comparison of each operation with each other one would take minutes. */
    @Tag("slow")
    @Test
    void manyOperationsAreCheckedQuickly() {
        int count = 50_000;
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        TxnRequest.Builder inner = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            txn.addSuccess(delete("d" + i, ""));
            inner.addSuccess(put("p" + i));
        }
        for (int depth = 0; depth < 100; depth++) {
            inner = TxnRequest.newBuilder().addSuccess(nested(inner));
        }
        TxnRequest deep = txn.addSuccess(nested(inner)).build();
        assertThatCode(() -> KvCheck.check(deep, 3 * count)).doesNotThrowAnyException();
        assertRefused(EtcdError.DUPLICATE_KEY, () -> KvCheck
                .check(deep.toBuilder().addSuccess(put("p" + (count - 1))).build(), 3 * count));
        assertRefused(EtcdError.DUPLICATE_KEY, () -> KvCheck
                .check(deep.toBuilder().addSuccess(delete("p7", "p8")).build(), 3 * count));
    }

    @Test
    void overlappingDeletionsAreCheckedTogether() {
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(delete("a", "c"))
                        .addSuccess(delete("b", "f")).addSuccess(put("e"))));
        assertThatCode(() -> check(TxnRequest.newBuilder().addSuccess(delete("a", "z"))
                .addSuccess(delete("b", "c")).addSuccess(put("z")))).doesNotThrowAnyException();
        assertRefused(EtcdError.DUPLICATE_KEY,
                () -> check(TxnRequest.newBuilder().addSuccess(delete("a", "z"))
                        .addSuccess(delete("b", "c")).addSuccess(put("y"))));
    }

    @Test
    void nestedOperationsCountForTheLimitOfTheirBranch() {
        TxnRequest.Builder inner = TxnRequest.newBuilder().addSuccess(put("a"))
                .addSuccess(put("b"));
        assertThatCode(() -> check(TxnRequest.newBuilder().addSuccess(nested(inner))))
                .doesNotThrowAnyException();
        assertRefused(EtcdError.TOO_MANY_OPS, () -> check(
                TxnRequest.newBuilder().addSuccess(put("c")).addSuccess(nested(inner))));
        assertRefused(EtcdError.TOO_MANY_OPS, () -> check(TxnRequest.newBuilder()
                .addSuccess(put("a")).addSuccess(put("b")).addSuccess(put("c"))
                .addSuccess(put("d"))));
    }

    @Test
    void operationsOfAllLevelsAreLimited() {
        TxnRequest.Builder tree = TxnRequest.newBuilder().addSuccess(delete("a", ""));
        for (int i = 0; i < 3; i++) {
            tree = wide(tree);
        }
        TxnRequest some = tree.build();
        assertThatCode(() -> KvCheck.check(some, 30)).doesNotThrowAnyException();
        TxnRequest many = wide(wide(tree)).build();
        assertRefused(EtcdError.TOO_MANY_OPS, () -> KvCheck.check(many, 30));
    }

    /** Five copies of {@code txn} side by side. */
    private static TxnRequest.Builder wide(TxnRequest.Builder txn) {
        return TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(5, nested(txn)));
    }

    @Test
    void emptyOperationIsRefused() {
        assertRefused(EtcdError.KEY_NOT_FOUND, () -> check(
                TxnRequest.newBuilder().addSuccess(RequestOp.getDefaultInstance())));
    }

    private static void check(TxnRequest.Builder txn) {
        KvCheck.check(txn.build(), OPS_MAX);
    }

    private static void assertRefused(EtcdError error, Runnable check) {
        assertThatThrownBy(check::run).isInstanceOfSatisfying(RequestRejected.class,
                rejected -> assertThat(rejected.error()).isEqualTo(error));
    }

    private static RequestOp put(String key) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(utf8(key)))
                .build();
    }

    private static RequestOp delete(String from, String to) {
        return RequestOp.newBuilder().setRequestDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(utf8(from)).setRangeEnd(utf8(to))).build();
    }

    private static RequestOp nested(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
