// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class CompactionHashesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final Queue<Runnable> readers = new ArrayDeque<>();

    private long put() {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(KEY, KEY, 0);
        txn.commit();
        return batch.commit();
    }

    @Test
    void hashesAreComputedOneByOneAndLimited() {
        CompactionHashes hashes = new CompactionHashes(store, readers::add, 1 << 20);
        for (int i = 0; i < 100; i++) {
            hashes.compacted(put(), -1);
            assertThat(readers).hasSize(1);
        }
        int made = 0;
        for (; !readers.isEmpty(); made++) {
            readers.remove().run();
        }
        assertThat(made).isEqualTo(HashReporter.COMPACTIONS_MAX);
        long last = put();
        hashes.compacted(last, -1);
        readers.remove().run();
        assertThat(hashes.find(last)).hasValueSatisfying(hash -> assertThat(hash)
                .isCompletedWithValueMatching(one -> one.hashRevision() == last));
    }

    @Test
    void largeStateIsNotHashed() {
        CompactionHashes hashes = new CompactionHashes(store, readers::add, 10);
        hashes.compacted(put(), -1);
        assertThat(readers).isEmpty();
    }

    @Test
    void failedHashIsForgotten() {
        CompactionHashes hashes = new CompactionHashes(store, _ -> {
            throw new RejectedExecutionException("busy");
        }, 1 << 20);
        long revision = put();
        hashes.compacted(revision, -1);
        assertThat(hashes.find(revision)).isEmpty();
    }
}
