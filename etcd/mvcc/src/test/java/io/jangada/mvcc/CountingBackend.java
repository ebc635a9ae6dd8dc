// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.Optional;

/**
 * A backend that counts point reads, the rows that cursors visit in CURRENT and HISTORY, and calls
 * of {@code deletedMany}. It also records the size of the largest batch. Belongs to one thread.
 */
final class CountingBackend implements Backend {
    long gets;
    long historyGets;
    /** Whether point reads find no row in HISTORY. */
    boolean hidesHistory;
    /** The number of rows visited in CURRENT. */
    long rows;
    /** The number of rows visited in HISTORY. */
    long changes;
    long batchBytesMax;
    int deletedMany;

    private final Backend backend;

    CountingBackend(Backend backend) {
        this.backend = backend;
    }

    @Override
    public BackendSnapshot snapshot() {
        BackendSnapshot snapshot = backend.snapshot();
        return new BackendSnapshot() {
            @Override
            public Optional<ByteString> get(Table table, ByteString key) {
                gets++;
                historyGets += table == Table.HISTORY ? 1 : 0;
                return hidesHistory && table == Table.HISTORY
                        ? Optional.empty()
                        : snapshot.get(table, key);
            }

            @Override
            public Cursor cursor(Table table, ByteString from, ByteString to) {
                Cursor cursor = snapshot.cursor(table, from, to);
                return table == Table.CURRENT || table == Table.HISTORY
                        ? counted(cursor, table)
                        : cursor;
            }

            @Override
            public void close() {
                snapshot.close();
            }
        };
    }

    private Cursor counted(Cursor cursor, Table table) {
        return new Cursor() {
            @Override
            public boolean isValid() {
                return cursor.isValid();
            }

            @Override
            public void next() {
                count(table);
                cursor.next();
            }

            @Override
            public void seek(ByteString key) {
                count(table);
                cursor.seek(key);
            }

            @Override
            public ByteString key() {
                return cursor.key();
            }

            @Override
            public ByteString value() {
                return cursor.value();
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }

    private void count(Table table) {
        rows += table == Table.CURRENT ? 1 : 0;
        changes += table == Table.HISTORY ? 1 : 0;
    }

    @Override
    public void write(Batch batch) {
        batchBytesMax = Math.max(batchBytesMax, batch.bytes());
        backend.write(batch);
    }

    @Override
    public void clear() {
        backend.clear();
    }

    @Override
    public void persist() {
        backend.persist();
    }

    @Override
    public void deletedMany() {
        deletedMany++;
        backend.deletedMany();
    }

    @Override
    public void defragment() {
        backend.defragment();
    }

    @Override
    public void measure() {
        backend.measure();
    }

    @Override
    public long sizeBytes() {
        return backend.sizeBytes();
    }

    @Override
    public long sizeInUseBytes() {
        return backend.sizeInUseBytes();
    }

    @Override
    public void close() {
        backend.close();
    }
}
