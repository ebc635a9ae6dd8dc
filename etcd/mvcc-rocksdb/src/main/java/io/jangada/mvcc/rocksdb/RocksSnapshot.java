// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.NotInMemoryException;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status.Code;

/** A snapshot of RocksDB. Thread-safe. The database stays open until the snapshot is closed. */
final class RocksSnapshot implements BackendSnapshot {
    /** RocksDB holds the blocks of all these keys at once. */
    private static final int MULTI_GET_KEYS_MAX = 128;
    /**
     * Without this, RocksDB makes a system call for each block of 4 KiB. A scan has such a buffer for each file of the first level, and for
     * each other level.
     */
    private static final long READAHEAD_BYTES = 64 << 10;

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
            return row(database.get(backend.family(table), how, key.toByteArray()));
        } catch (RocksDBException failed) {
            if (failed.getStatus() != null && failed.getStatus().getCode() == Code.Incomplete) {
                throw new NotInMemoryException();
            }
            throw backend.failure("cannot read the database table " + table, failed);
        }
    }

    private static Optional<ByteString> row(byte @Nullable [] value) {
        return value == null
                ? Optional.empty()
                : Optional.of(UnsafeByteOperations.unsafeWrap(value));
    }

    @Override
    public List<Optional<ByteString>> getAll(Table table, List<ByteString> keys) {
        List<Optional<ByteString>> rows = new ArrayList<>(keys.size());
        while (rows.size() < keys.size()) {
            List<ByteString> next = keys.subList(rows.size(),
                    Math.min(keys.size(), rows.size() + MULTI_GET_KEYS_MAX));
            for (byte[] value : multiGet(table, next)) {
                // The Java API gives null for an unreadable row too. A single read reports the error.
                rows.add(value == null ? get(table, keys.get(rows.size())) : row(value));
            }
        }
        return rows;
    }

    private List<byte[]> multiGet(Table table, List<ByteString> keys) {
        try {
            return database.multiGetAsList(readOptions,
                    Collections.nCopies(keys.size(), backend.family(table)),
                    keys.stream().map(ByteString::toByteArray).toList());
        } catch (RocksDBException failed) {
            throw backend.failure("cannot read the database table " + table, failed);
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
        return cursor(table, from, to, 0);
    }

    @Override
    public Cursor scan(Table table, ByteString from, ByteString to) {
        return cursor(table, from, to, READAHEAD_BYTES);
    }

    private Cursor cursor(Table table, ByteString from, ByteString to, long readaheadBytes) {
        // Compactions, hashes and watches read the history once. Caching it would waste the cache.
        ReadOptions options = new ReadOptions().setSnapshot(snapshot)
                .setFillCache(table != Table.HISTORY).setReadaheadSize(readaheadBytes);
        return new RocksCursor(backend, database, backend.family(table), options, from, to);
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
