// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

final class RocksCursorTest {
    @TempDir
    private Path folder;

    /** An iterator that is not closed keeps the version of the files that it was made for. */
    @Test
    void oneThatFindsDamageAtOnceKeepsNothing() throws IOException, RocksDBException {
        Path directory = folder.resolve("damaged");
        NativeLibrary.load();
        try (RocksDB database = RocksDB.open(directory.toString())) {
            put(database, "a");
        }
        damage(directory);
        try (RocksBackend backend = RocksBackend.open(folder.resolve("sound"), RocksLimits.DEFAULT);
                RocksDB database = RocksDB.open(directory.toString())) {
            Snapshot snapshot = database.getSnapshot();
            assertThatThrownBy(() -> new RocksCursor(backend, database,
                    database.getDefaultColumnFamily(), new ReadOptions().setSnapshot(snapshot),
                    ByteString.EMPTY, ByteString.copyFromUtf8("z")))
                    .isInstanceOf(BackendException.class);
            put(database, "b");
            assertThat(database.getLongProperty("rocksdb.num-live-versions")).isOne();
            // This comes last, because it starts a compaction that finds the damage too.
            database.releaseSnapshot(snapshot);
        }
    }

    @Test
    void scanLendsValuesOfAnyLengthFromFiles() {
        Random random = new Random(1);
        List<ByteString> values = new ArrayList<>();
        Batch batch = new Batch();
        for (int bytes : new int[]{RocksCursor.LENT_BYTES, 1, RocksCursor.LENT_BYTES + 1, 0,
            200_000, 100}) {
            byte[] value = new byte[bytes];
            random.nextBytes(value);
            values.add(ByteString.copyFrom(value));
            batch.put(Table.HISTORY, ByteString.copyFromUtf8("k" + values.size()),
                    values.getLast());
        }
        try (RocksBackend backend = RocksBackend.open(folder.resolve("db"), RocksLimits.DEFAULT)) {
            backend.write(batch);
            backend.persist();

            try (BackendSnapshot state = backend.snapshot();
                    Cursor rows = state.scan(Table.HISTORY, ByteString.EMPTY, ByteString.EMPTY)) {
                for (ByteString value : values) {
                    assertThat(rows.borrowedValue()).isEqualTo(value);
                    rows.next();
                }
                assertThat(rows.isValid()).isFalse();
            }
        }
    }

    @Test
    void scanReportsDamage() throws IOException {
        Path directory = folder.resolve("db");
        try (RocksBackend backend = RocksBackend.open(directory, RocksLimits.DEFAULT)) {
            Batch batch = new Batch();
            batch.put(Table.HISTORY, ByteString.copyFromUtf8("k"),
                    ByteString.copyFrom(new byte[100]));
            backend.write(batch);
            backend.persist();
            damage(directory);

            try (BackendSnapshot state = backend.snapshot()) {
                assertThatThrownBy(
                        () -> state.scan(Table.HISTORY, ByteString.EMPTY, ByteString.EMPTY))
                        .isInstanceOf(CorruptBackendException.class);
            }
        }
    }

    private static void put(RocksDB database, String key) throws RocksDBException {
        database.put(key.getBytes(StandardCharsets.UTF_8), new byte[100]);
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            database.flush(wait);
        }
    }

    /** Flips a bit in the first data block of a table file. */
    private static void damage(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            Path file = files.filter(one -> one.toString().endsWith(".sst")).findFirst()
                    .orElseThrow();
            byte[] content = Files.readAllBytes(file);
            content[10] ^= 1;
            Files.write(file, content);
        }
    }
}
