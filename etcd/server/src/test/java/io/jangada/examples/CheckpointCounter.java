// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import io.jangada.wal.disk.FileDisk;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The counter of {@link RocksCounter} as a {@link DirectoryState}. */
class CheckpointCounter implements DirectoryState<Long>, AutoCloseable {
    private static final byte[] COUNT = {'c'};
    private final Path live;
    protected @Nullable RocksDB db;

    CheckpointCounter(Path live) {
        this.live = live;
    }

    @Override
    public Long apply(Bytes command) throws RocksDBException {
        byte[] stored = requireNonNull(db).get(COUNT);
        long count = 1 + (stored == null ? 0 : ByteBuffer.wrap(stored).getLong());
        db.put(COUNT, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
        return count;
    }

    @Override
    public void save(Path directory) throws Exception {
        if (db == null) { // A repair keeps a copy of a database that no start has loaded.
            db = RocksDB.open(live.toString());
        }
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.resolve("db").toString());
        }
    }

    @Override
    public void load(Path directory) throws Exception {
        close();
        FileDisk disk = new FileDisk();
        disk.createDirectories(live);
        for (String name : disk.list(live)) {
            Files.delete(live.resolve(name));
        }
        for (String name : disk.list(directory.resolve("db"))) { // None before the first save.
            Files.move(directory.resolve("db").resolve(name), live.resolve(name));
        }
        db = RocksDB.open(live.toString());
    }

    @Override
    public boolean hasData() {
        return Files.exists(live.resolve("CURRENT"));
    }

    @Override
    public boolean neverChanges(Path file) {
        return file.toString().endsWith(".sst");
    }

    @Override
    public void close() {
        if (db != null) {
            db.close();
        }
    }
}
