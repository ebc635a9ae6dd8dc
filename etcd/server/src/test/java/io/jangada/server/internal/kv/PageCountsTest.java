// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.internal.apply.StoredStandby;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the counts for reading in pages, on a store with the keys 0 to 9. Pages of a second, empty store show which keys are not counted
 * again.
 */
class PageCountsTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final MvccStore empty = MvccStore.open(new MemoryBackend());
    private final PageCounts counts = new PageCounts();

    @BeforeEach
    void fill() {
        for (int i = 0; i < 10; i++) {
            put(store, i);
            put(empty, 10);
        }
    }

    @AfterEach
    void close() {
        store.close();
        empty.close();
    }

    private static void put(MvccStore to, int key) {
        ApplyBatch batch = to.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(key(key), ByteString.EMPTY, 0);
        txn.commit();
        batch.commit();
    }

    private static ByteString key(int i) {
        return ByteString.copyFrom(new byte[]{(byte) ('0' + i)});
    }

    /** The count in the answer for a page of {@code told} keys that ends with {@code last}. */
    private long count(MvccStore from, ByteString begin, long revision, long told, int last) {
        try (ReadView view = from.view()) {
            return counts.count(view, RangeRequest.newBuilder().setKey(begin).setRangeEnd(key(10))
                    .setRevision(revision).build(), told, key(last));
        }
    }

    @Test
    void keysAreCountedOnceForAllPagesOfARevision() {
        long revision = store.revision();
        assertThat(count(store, key(0), 0, 3, 2)).isEqualTo(10);
        assertThat(count(empty, key(2).concat(ZERO), revision, 3, 5)).isEqualTo(7);
        assertThat(count(empty, key(5).concat(ZERO), 0, 3, 8)).isEqualTo(4);
        assertThat(count(empty, key(5).concat(ZERO), revision - 1, 3, 8)).isEqualTo(3);
    }

    @Test
    void repeatedPageIsCountedAgainOnlyAtAnotherRevision() {
        assertThat(count(store, key(0), 0, 3, 2)).isEqualTo(10);
        assertThat(count(empty, key(0), 0, 3, 2)).isEqualTo(10);

        put(empty, 7);
        assertThat(count(empty, key(0), 0, 3, 2)).isEqualTo(4);
    }

    @Test
    void countOfAHalfFilledStandbyIsNotRemembered() {
        ApplyBatch batch = empty.beginBatch();
        batch.putMeta(StoredStandby.NAME,
                StandbyRecord.newBuilder().setFilledTo(key(1)).build().toByteString());
        batch.commit();

        assertThat(count(empty, key(0), 0, 3, 2)).isEqualTo(3);
        assertThat(count(store, key(0), 0, 3, 2)).isEqualTo(10);
    }

    @Test
    void rememberedCountsAreLimited() {
        long revision = store.revision();
        assertThat(count(store, key(0), revision, 3, 2)).isEqualTo(10);
        try (ReadView view = empty.view()) {
            for (int i = 0; i < PageCounts.RANGES_MAX; i++) {
                ByteString last = ByteString.copyFromUtf8("a" + i);
                assertThat(counts.count(view, RangeRequest.newBuilder().setKey(key(0))
                        .setRangeEnd(key(10)).build(), 0, last)).isZero();
            }
        }
        assertThat(count(empty, key(2).concat(ZERO), revision, 3, 5)).isEqualTo(3);
    }
}
