// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.NotInMemoryException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksMemoryReadsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir
    private Path folder;

    @Test
    void aReadFromMemoryFailsIfItNeedsTheDisk() {
        try (MvccStore store = open()) {
            ApplyBatch batch = store.beginBatch();
            WriteTxn txn = batch.begin();
            txn.put(KEY, ByteString.copyFromUtf8("value"), 0);
            txn.commit();
            batch.commit();
            assertThat(isInMemory(store)).as("just written").isTrue();
            store.persist();
        }
        try (MvccStore store = open()) {
            assertThatThrownBy(() -> isInMemory(store)).isInstanceOf(NotInMemoryException.class);
            // RocksDB may rewrite the file between the two reads, which removes its blocks from the cache (see TableOptions).
            assertThat(Stream.generate(() -> isInMemoryAfterARead(store)).limit(2)).as("just read")
                    .contains(true);
        }
    }

    private static boolean isInMemoryAfterARead(MvccStore store) {
        assertThat(store.get(KEY)).isPresent();
        try {
            return isInMemory(store);
        } catch (NotInMemoryException _) {
            return false;
        }
    }

    private MvccStore open() {
        return MvccStore.open(RocksBackend.open(folder.resolve("db"), RocksLimits.DEFAULT));
    }

    private static boolean isInMemory(MvccStore store) {
        try (ReadView view = store.viewInMemory()) {
            return view.get(KEY).isPresent();
        }
    }
}
