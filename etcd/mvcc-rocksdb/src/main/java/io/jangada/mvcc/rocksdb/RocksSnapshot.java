// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.NotInMemoryException;
import io.jangada.mvcc.backend.Table;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status.Code;

/** A snapshot of RocksDB. Thread-safe. The database stays open until the snapshot is closed. */
final class RocksSnapshot implements BackendSnapshot {
    private final RocksBackend backend;
    private final RocksDB database;
    private final Snapshot snapshot;
    private final ReadOptions readOptions;
    /** For reads that must not wait for the disk. */
    private final ReadOptions memoryOptions;

    RocksSnapshot(RocksBackend backend, RocksDB database) {
        this.backend = backend;
        this.database = database;
        this.snapshot = database.getSnapshot();
        this.readOptions = new ReadOptions().setSnapshot(snapshot);
        this.memoryOptions = new ReadOptions().setSnapshot(snapshot)
                .setReadTier(ReadTier.BLOCK_CACHE_TIER);
    }

    @Override
    public Optional<ByteString> get(Table table, ByteString key) {
        return get(table, key, readOptions);
    }

    private Optional<ByteString> get(Table table, ByteString key, ReadOptions how) {
        try {
            byte[] value = database.get(backend.family(table), how, key.toByteArray());
            return value == null
                    ? Optional.empty()
                    : Optional.of(UnsafeByteOperations.unsafeWrap(value));
        } catch (RocksDBException failed) {
            if (failed.getStatus() != null && failed.getStatus().getCode() == Code.Incomplete) {
                throw new NotInMemoryException();
            }
            throw backend.failure("read of " + table, failed);
        }
    }

    @Override
    public BackendReader inMemory() {
        return new BackendReader() {
            @Override
            public Optional<ByteString> get(Table table, ByteString key) {
                return RocksSnapshot.this.get(table, key, memoryOptions);
            }

            @Override
            public Cursor cursor(Table table, ByteString from, ByteString to) {
                throw new NotInMemoryException();
            }
        };
    }

    @Override
    public Cursor cursor(Table table, ByteString from, ByteString to) {
        return new RocksCursor(backend, database, backend.family(table), snapshot, from, to);
    }

    @Override
    public void close() {
        readOptions.close();
        memoryOptions.close();
        database.releaseSnapshot(snapshot);
        snapshot.close();
        backend.release();
    }
}
