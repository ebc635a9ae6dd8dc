// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleted keys leave no rows or marks soon after a compaction, so readers need not skip them. */
class RocksDeletionsTest {
    private static final int KEYS = 3_000;
    private static final int KEY_BYTES = 1_000;

    @Tag("slow")
    @Test
    void leaveNothingBehindACompaction(@TempDir Path directory) throws InterruptedException {
        RocksBackend backend = RocksBackend.open(directory, RocksLimits.DEFAULT);
        try (MvccStore store = MvccStore.open(backend)) {
            ApplyBatch batch = store.beginBatch();
            Random random = new Random(1);
            WriteTxn puts = batch.begin();
            for (int i = 0; i < KEYS; i++) {
                byte[] key = new byte[KEY_BYTES];
                random.nextBytes(key);
                puts.put(ByteString.copyFrom(key), ByteString.EMPTY, 0);
            }
            puts.commit();
            WriteTxn deletion = batch.begin();
            assertThat(deletion.deleteRange(new KeyRange(ByteString.copyFrom(new byte[1]),
                    ByteString.copyFrom(new byte[1])))).hasSize(KEYS);
            long last = deletion.commit();
            WriteTxn later = batch.begin(); // A compaction leaves the deletions of its own revision.
            later.put(ByteString.copyFromUtf8("k"), ByteString.EMPTY, 0);
            batch.compact(later.commit());
            batch.commit();
            assertThat(last).isEqualTo(3);
            while (store.compactStep(1_000)) {
                assertThat(store.finishedCompactRevision()).isEqualTo(-1);
            }
            do {
                backend.measure();
                Thread.sleep(10); // RocksDB does not say when its threads have merged the files.
            } while (backend.sizeBytes() > KEYS * KEY_BYTES / 10);
        }
    }
}
