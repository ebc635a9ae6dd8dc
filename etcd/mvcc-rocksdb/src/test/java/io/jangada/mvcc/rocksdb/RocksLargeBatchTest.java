// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Table;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksLargeBatchTest {
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);

    @Test
    void rowsOfALargeBatchKeepTheirOrderAndTables(@TempDir Path directory) {
        Batch batch = new Batch();
        for (int i = 0; i < 10; i++) {
            batch.put(Table.HISTORY, key(i), VALUE);
        }
        batch.delete(Table.HISTORY, key(0));
        batch.delete(Table.CURRENT, key(1));
        batch.put(Table.CURRENT, key(1), key(7));
        try (RocksBackend rows = RocksBackend.open(directory, RocksLimits.DEFAULT)) {
            rows.write(batch);
            try (BackendSnapshot stored = rows.snapshot()) {
                assertThat(stored.get(Table.HISTORY, key(0))).isEmpty();
                assertThat(stored.get(Table.HISTORY, key(1))).contains(VALUE);
                assertThat(stored.get(Table.CURRENT, key(1))).contains(key(7));
            }
        }
    }

    @Test
    void rowsAroundTheSizeOfTheBuffersStayWhole(@TempDir Path directory) {
        try (RocksBackend rows = RocksBackend.open(directory, RocksLimits.DEFAULT)) {
            for (int bytes : List.of(NativeBatch.BUFFER_BYTES + 1, NativeBatch.BUFFER_BYTES, 1,
                    0)) {
                ByteString text = ByteString.copyFromUtf8("x".repeat(bytes));
                Batch batch = new Batch();
                batch.put(Table.CURRENT, key(bytes), text);
                batch.put(Table.CURRENT, text, key(bytes));
                rows.clear();
                rows.write(batch);
                try (BackendSnapshot stored = rows.snapshot()) {
                    assertThat(stored.get(Table.CURRENT, key(bytes))).contains(text);
                    assertThat(stored.get(Table.CURRENT, text)).contains(key(bytes));
                    assertThat(stored.get(Table.CURRENT, key(bytes + 1))).as("of an earlier batch")
                            .isEmpty();
                }
            }
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }
}
