// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Change;
import io.jangada.mvcc.backend.Table;
import java.nio.ByteBuffer;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Passes batches to RocksDB row by row. It reuses its buffers, so a row only passes through memory that the processor has in its caches.
 * Belongs to the writing thread.
 */
final class NativeBatch implements AutoCloseable {
    /** Longer keys and values go through the heap. */
    static final int BUFFER_BYTES = 20 << 10;
    /** RocksDB's batch keeps its memory when it is cleared. So after a larger one, a new one takes its place. */
    private static final int KEPT_BYTES_MAX = 1 << 20;

    private final List<ColumnFamilyHandle> families;
    private final ByteBuffer key = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ByteBuffer value = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private WriteBatch rows = new WriteBatch();

    /** {@code families} are in the order of the tables' numbers. */
    NativeBatch(List<ColumnFamilyHandle> families) {
        this.families = families;
    }

    /** The rows of {@code batch}, valid until {@link #clear}. */
    WriteBatch fill(Batch batch) throws RocksDBException {
        for (Table table : Table.ALL) {
            ColumnFamilyHandle family = families.get(table.number());
            for (Batch.Row row : batch.log(table)) {
                switch (row.change()) {
                    case Change.Put put -> put(family, row.key(), put.value());
                    case Change.Delete _ -> rows.delete(family, row.key().toByteArray());
                }
            }
        }
        return rows;
    }

    private void put(ColumnFamilyHandle family, ByteString rowKey, ByteString rowValue)
            throws RocksDBException {
        if (rowKey.size() > BUFFER_BYTES || rowValue.size() > BUFFER_BYTES) {
            rows.put(family, rowKey.toByteArray(), rowValue.toByteArray());
            return;
        }
        rowKey.copyTo(key.clear());
        rowValue.copyTo(value.clear());
        rows.put(family, key.flip(), value.flip());
    }

    void clear() {
        if (rows.getDataSize() > KEPT_BYTES_MAX) {
            rows.close();
            rows = new WriteBatch();
        } else {
            rows.clear();
        }
    }

    @Override
    public void close() {
        rows.close();
    }
}
