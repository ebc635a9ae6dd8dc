// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A counter with a RocksDB database of its own, as docs/library/state-on-disk.md shows it. Each command adds one. The lock keeps a restore from
 * closing the database while a background thread uses it.
 */
final class RocksCounter implements StagedStateMachine<Long>, AutoCloseable {
    private static final byte[] APPLIED = {'a'};
    private static final byte[] COUNT = {'c'};
    /** The prefix of the session table's rows, which sort last. */
    private static final byte ROW = 'r';

    private final Disk disk = new FileDisk();
    private final Path home;
    private final Path live;
    private RocksDB db;
    private AppliedState applied = AppliedState.NONE;
    private long count;

    RocksCounter(Path home) throws IOException, RocksDBException {
        this.home = home;
        live = home.resolve("live");
        disk.createDirectories(live);
        db = RocksDB.open(live.toString());
    }

    @Override
    public AppliedState recover() throws IOException {
        try {
            byte[] stored = db.get(APPLIED);
            applied = stored == null ? AppliedState.NONE : AppliedState.decode(Bytes.wrap(stored));
            count = stored == null ? 0 : ByteBuffer.wrap(db.get(COUNT)).getLong();
            return applied;
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        applied = first;
        commit(first.last(), Map.of(), Set.of());
    }

    @Override
    public Long stage(Command command) {
        return ++count;
    }

    @Override
    public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows)
            throws IOException {
        applied = new AppliedState(last, applied.confState());
        try (WriteBatch batch = new WriteBatch(); WriteOptions options = new WriteOptions()) {
            batch.put(COUNT, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
            batch.put(APPLIED, applied.encode().toByteArray());
            for (Map.Entry<Bytes, Bytes> row : putRows.entrySet()) {
                batch.put(withPrefix(row.getKey()), row.getValue().toByteArray());
            }
            for (Bytes key : deletedRows) {
                batch.delete(withPrefix(key));
            }
            db.write(options.setDisableWAL(true), batch); // Raft's log has the commands.
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    private static byte[] withPrefix(Bytes key) {
        return ByteBuffer.allocate(1 + key.size()).put(ROW).put(key.asByteBuffer()).array();
    }

    @Override
    public void readSessionRows(BiConsumer<Bytes, Bytes> rows) {
        try (RocksIterator row = db.newIterator()) {
            for (row.seek(new byte[]{ROW}); row.isValid(); row.next()) {
                Bytes key = Bytes.wrap(row.key());
                rows.accept(key.slice(1, key.size()), Bytes.wrap(row.value()));
            }
            row.status();
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        try {
            initialize(new AppliedState(id, result));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean hasFileSnapshots() {
        return true;
    }

    @Override
    public StateSnapshot snapshot() {
        Map<Bytes, Bytes> rows = new LinkedHashMap<>();
        readSessionRows(rows::put);
        return new Taken(this, applied, count, rows);
    }

    private record Taken(RocksCounter counter, AppliedState at, long count,
            Map<Bytes, Bytes> rows) implements StateSnapshot {
        @Override
        public void persist() throws IOException {
            counter.flush();
        }

        @Override
        public AppliedState writeFiles(Path directory) throws IOException {
            return counter.checkpoint(directory);
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(count);
            data.writeInt(rows.size());
            for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
                for (Bytes field : List.of(row.getKey(), row.getValue())) {
                    data.writeInt(field.size());
                    data.write(field.toByteArray());
                }
            }
        }

        @Override
        public void close() {}
    }

    private synchronized void flush() throws IOException {
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options.setWaitForFlush(true));
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    private synchronized AppliedState checkpoint(Path directory) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.toString());
            try (RocksDB made = RocksDB.openReadOnly(directory.toString())) {
                return AppliedState.decode(Bytes.wrap(made.get(APPLIED)));
            }
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public synchronized void restoreFiles(AppliedState at, Path directory) throws IOException {
        Path next = home.resolve("next");
        deleteDirectory(next);
        disk.createDirectories(next);
        for (String name : disk.list(directory)) {
            // Between two mounts, this copies the file.
            Path moved = Files.move(directory.resolve(name), next.resolve(name));
            try (DiskFile file = disk.open(moved)) {
                file.force();
            }
        }
        disk.syncDirectory(next);
        Path old = home.resolve("old");
        db.close();
        deleteDirectory(old);
        disk.rename(live, old); // After a crash here, recover() finds no state.
        disk.rename(next, live);
        disk.syncDirectory(home);
        deleteDirectory(old);
        try {
            db = RocksDB.open(live.toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
        recover();
    }

    private void deleteDirectory(Path directory) throws IOException {
        for (String name : disk.list(directory)) {
            disk.delete(directory.resolve(name));
        }
        disk.delete(directory);
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        count = data.readLong();
        Map<Bytes, Bytes> rows = new HashMap<>();
        for (int left = data.readInt(); left > 0; left--) {
            rows.put(Bytes.wrap(data.readNBytes(data.readInt())),
                    Bytes.wrap(data.readNBytes(data.readInt())));
        }
        Set<Bytes> stale = new HashSet<>();
        readSessionRows((key, _) -> stale.add(key));
        stale.removeAll(rows.keySet());
        applied = at;
        commit(at.last(), rows, stale);
        flush();
    }

    @Override
    public synchronized void close() {
        db.close();
    }
}
