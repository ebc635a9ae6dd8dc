// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The one RocksDB of a process. Each key begins with the ID of its shard. Thread-safe, as RocksDB is.
 *
 * <p>Writes go to RocksDB's log without a sync. A power cut loses only the latest ones, and Raft's log repeats them.
 */
final class Database implements AutoCloseable {
    static {
        RocksDB.loadLibrary();
    }

    private final Options options = new Options().setCreateIfMissing(true).setMaxOpenFiles(512);
    private final WriteOptions unsynced = new WriteOptions();
    private final RocksDB rocks;

    private interface Action {
        void run() throws RocksDBException, IOException;
    }

    Database(Path directory) throws IOException {
        try {
            rocks = RocksDB.open(options, Files.createDirectories(directory).toString());
        } catch (RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    Optional<Bytes> get(long shard, Bytes key) throws IOException {
        try {
            return Optional.ofNullable(rocks.get(key(shard, key))).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    void put(long shard, Bytes key, Bytes value) throws IOException {
        run(() -> rocks.put(unsynced, key(shard, key), value.toByteArray()));
    }

    /** In one atomic write, changes the rows, and then deletes all rows from {@code cut} on. A row without a value is deleted. */
    void write(long shard, Map<Bytes, Optional<Bytes>> rows, Bytes cut) throws IOException {
        run(() -> {
            try (WriteBatch batch = new WriteBatch()) {
                for (var row : rows.entrySet()) {
                    if (row.getValue().isPresent()) {
                        batch.put(key(shard, row.getKey()), row.getValue().get().toByteArray());
                    } else {
                        batch.delete(key(shard, row.getKey()));
                    }
                }
                if (!cut.equals(Rows.END)) {
                    batch.deleteRange(key(shard, cut), key(shard, Rows.END));
                }
                rocks.write(unsynced, batch);
            }
        });
    }

    /** Deletes all rows of a shard, atomically and durably. */
    void clear(long shard) throws IOException {
        if (nextShard(shard - 1) == shard) { // A needless deletion would make the next ingestion flush.
            write(shard, Map.of(), Rows.POSITION);
            sync();
        }
    }

    /** The first shard after {@code shard} that has rows; 0 if there is none. */
    long nextShard(long shard) throws IOException {
        try (RocksIterator rows = rocks.newIterator()) {
            rows.seek(key(shard, Rows.END));
            run(rows::status);
            return rows.isValid() ? ByteBuffer.wrap(rows.key()).getLong() : 0;
        }
    }

    /** Makes the earlier writes of all shards durable. */
    void sync() throws IOException {
        run(rocks::syncWal);
    }

    /** Writes sorted rows, at least one, to an SST file. */
    void writeFile(long shard, Rows.Source rows, Path file) throws IOException {
        try (EnvOptions env = new EnvOptions(); var writer = new SstFileWriter(env, options)) {
            run(() -> writer.open(file.toString()));
            rows.sendTo(
                    (key, value) -> run(() -> writer.put(key(shard, key), value.toByteArray())));
            run(writer::finish);
        }
    }

    /** Takes an SST file over, without a copy. */
    void ingest(Path file) throws IOException {
        try (var how = new IngestExternalFileOptions()) {
            run(() -> rocks.ingestExternalFile(List.of(file.toString()), how.setMoveFiles(true)));
        }
    }

    View view() {
        return new View();
    }

    /** The rows at one moment. Later writes do not change them. */
    final class View implements AutoCloseable {
        private final Snapshot snapshot = rocks.getSnapshot();

        void scan(long shard, Bytes from, Bytes to, Rows.Sink sink) throws IOException {
            try (Slice end = new Slice(key(shard, to));
                    var how = new ReadOptions().setSnapshot(snapshot).setIterateUpperBound(end);
                    RocksIterator rows = rocks.newIterator(how)) {
                for (rows.seek(key(shard, from)); rows.isValid(); rows.next()) {
                    Bytes key = Bytes.wrap(rows.key());
                    sink.accept(key.slice(Long.BYTES, key.size()), Bytes.wrap(rows.value()));
                }
                run(rows::status);
            }
        }

        @Override
        public void close() {
            rocks.releaseSnapshot(snapshot);
        }
    }

    @Override
    public void close() {
        rocks.close();
        unsynced.close();
        options.close();
    }

    private static byte[] key(long shard, Bytes key) {
        return ByteBuffer.allocate(Long.BYTES + key.size()).putLong(shard).put(key.asByteBuffer())
                .array();
    }

    private static void run(Action action) throws IOException {
        try {
            action.run();
        } catch (RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
