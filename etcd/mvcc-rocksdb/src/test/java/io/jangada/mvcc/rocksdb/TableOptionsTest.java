// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When RocksDB merges the deletion marks that a compaction leaves in the history. */
final class TableOptionsTest {
    private static final int ROWS = 20_000;
    private static final int ROW_BYTES = 200;
    /** So many marks in a row start a merge at once in the other tables. */
    private static final int MARKS = 2_500;

    private final Random random = new Random(1);

    @Test
    void theHistoryIsNotRewrittenForEachFileOfMarks(@TempDir Path directory) {
        try (RocksBackend backend = RocksBackend.open(directory, RocksLimits.DEFAULT)) {
            append(backend);
            long before = backend.sizeBytes();
            for (int file = 0; file < TableOptions.FILES_BEFORE_MERGE - 2; file++) {
                delete(backend, file);
                // A merge would remove the deleted rows.
                assertThat(backend.sizeBytes()).isGreaterThan(before);
            }
        }
    }

    @Test
    void theSpaceOfDeletedHistoryComesBackAfterAFewFiles(@TempDir Path directory)
            throws InterruptedException {
        try (RocksBackend backend = RocksBackend.open(directory, RocksLimits.DEFAULT)) {
            append(backend);
            long before = backend.sizeBytes();
            for (int file = 0; file < TableOptions.FILES_BEFORE_MERGE - 1; file++) {
                delete(backend, file);
            }
            while (backend.sizeBytes() > before / 4) {
                Thread.sleep(10); // RocksDB does not say when its threads have merged the files.
                backend.measure();
            }
        }
    }

    /* RocksDB would ignore a misspelt or renamed option. */
    @Test
    void theProgramsRocksDbKnowsAllOptions(@TempDir Path directory) throws IOException {
        RocksBackend.open(directory, RocksLimits.DEFAULT).close();

        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "OPTIONS-*")) {
            assertThat(files.iterator().next()).content().contains("uncache_aggressiveness=300",
                    "bottommost_file_compaction_delay=3600", "deletion_trigger=1024");
        }
    }

    private void append(RocksBackend backend) {
        Batch rows = new Batch();
        for (int i = 0; i < ROWS; i++) {
            byte[] row = new byte[ROW_BYTES];
            random.nextBytes(row);
            rows.put(Table.HISTORY, key(i), ByteString.copyFrom(row));
        }
        backend.write(rows);
        backend.persist();
    }

    /** Writes one file of marks. */
    private static void delete(RocksBackend backend, int file) {
        Batch marks = new Batch();
        for (int i = 0; i < MARKS; i++) {
            marks.delete(Table.HISTORY, key(file * MARKS + i));
        }
        backend.write(marks);
        backend.persist();
    }

    private static ByteString key(long number) {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
