// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.Compare.CompareResult;
import io.jangada.api.etcd.Compare.CompareTarget;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.internal.error.EtcdError;
import org.junit.jupiter.api.Test;

final class ComparedRangeTest {
    private static final int VALUE_BYTES = 10_000;

    /** All members do this work when they apply the entry, and again at each start. */
    @Test
    void comparisonOfARangeReadsALimitedNumberOfBytes() {
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            ApplyBatch batch = store.beginBatch();
            WriteTxn txn = batch.begin();
            for (int i = 0; i < 10; i++) {
                txn.put(utf8("k" + i), ByteString.copyFrom(new byte[VALUE_BYTES]), 0);
            }
            txn.commit();
            batch.commit();
            try (ReadView view = store.view()) {
                assertThat(holds(view, 12 * VALUE_BYTES, CompareResult.NOT_EQUAL)).isTrue();
                assertThatThrownBy(() -> holds(view, 8 * VALUE_BYTES, CompareResult.NOT_EQUAL))
                        .isInstanceOfSatisfying(RequestRejected.class,
                                refused -> assertThat(refused.error())
                                        .isEqualTo(EtcdError.REQUEST_TOO_LARGE));
                assertThat(holds(view, 2 * VALUE_BYTES, CompareResult.EQUAL))
                        .as("the first comparison decides").isFalse();
            }
        }
    }

    private static boolean holds(ReadView view, long bytesMax, CompareResult wanted) {
        return new TxnReader(RangeReader.Source.of(view), view.revision(), view.compactRevision(),
                new Allowance(bytesMax, EtcdError.REQUEST_TOO_LARGE))
                .read(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l"))
                                .setTarget(CompareTarget.VALUE).setResult(wanted)
                                .setValue(utf8("other")))
                        .build())
                .getSucceeded();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
