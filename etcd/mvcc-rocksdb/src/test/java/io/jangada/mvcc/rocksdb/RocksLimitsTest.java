// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backend at the bounds of {@link RocksLimits}. */
final class RocksLimitsTest {
    private static final int VALUE_BYTES = 256 << 10;
    private static final int KEYS = 500_000;

    @TempDir
    private Path folder;

    @Tag("slow")
    @Test
    void writesBeyondTheirBuffersAreFlushed() throws IOException {
        Path directory = folder.resolve("db");
        Random random = new Random(1);
        try (RocksBackend backend = RocksBackend.open(directory,
                new RocksLimits(1 << 20, 1 << 20, 16, 1, 1 << 20))) {
            write(backend, random, 1);
            assertThat(tables(directory)).as("the buffers hold this").isZero();
            write(backend, random, 60);
        }
        assertThat(tables(directory)).isPositive();
    }

    @Test
    void writerThatOutrunsTheFlushesReportsAStall() {
        List<String> heard = new ArrayList<>();
        RoomListener listener = new RoomListener() {
            @Override
            public void full(boolean full) {
                heard.add("full " + full);
            }

            @Override
            public void stalled(boolean stalled) {
                heard.add("stalled " + stalled);
            }
        };
        Batch batch = new Batch();
        batch.put(Table.CURRENT, key(0), ByteString.copyFrom(new byte[1 << 20]));
        try (RocksBackend backend = RocksBackend.open(folder.resolve("db"),
                new RocksLimits(1 << 20, 1 << 20, 16, 1, 1 << 20), _ -> {}, listener)) {
            for (int i = 0; i < 10_000 && heard.isEmpty(); i++) {
                backend.write(batch);
            }
        }
        assertThat(heard).containsExactly("stalled true", "stalled false");
    }

    private static void write(RocksBackend backend, Random random, int count) {
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < count; i++) {
            random.nextBytes(value);
            Batch batch = new Batch();
            batch.put(Table.CURRENT, ByteString.copyFromUtf8("key" + i),
                    ByteString.copyFrom(value));
            backend.write(batch);
        }
    }

    /** A filter of 600 KB is more than the cache keeps in one piece. */
    @Tag("thorough")
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void aLookupDoesNotReadTheWholeFilterOfALargeFile() throws IOException {
        int lookupCount = 1_000;
        try (RocksBackend backend = RocksBackend.open(folder.resolve("db"),
                new RocksLimits(1 << 20, 256 << 20, 16, 1, 1 << 30))) {
            writeEvenKeys(backend);
            try (BackendSnapshot snapshot = backend.snapshot()) {
                long before = bytesRead();
                for (int i = 0; i < lookupCount; i++) {
                    assertThat(snapshot.get(Table.CURRENT, key(2 * i + 1))).isEmpty();
                }
                assertThat((bytesRead() - before) / lookupCount).isLessThan(16 << 10);
            }
        }
    }

    /** One client's full scan must not slow down all other reads. */
    @Tag("thorough")
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void aScanDoesNotDriveFiltersOutOfTheCache() throws IOException {
        try (RocksBackend backend = RocksBackend.open(folder.resolve("db"),
                new RocksLimits(4 << 20, 256 << 20, 16, 1, 1 << 30))) {
            writeEvenKeys(backend);
            try (BackendSnapshot snapshot = backend.snapshot()) {
                askForOddKeys(snapshot);
                try (Cursor all = snapshot.cursor(Table.CURRENT, ByteString.EMPTY,
                        ByteString.EMPTY)) {
                    while (all.isValid()) {
                        all.next();
                    }
                }
                long before = bytesRead();
                askForOddKeys(snapshot);
                assertThat(bytesRead() - before).isLessThan(300 << 10);
            }
        }
    }

    private static void writeEvenKeys(RocksBackend backend) {
        Batch batch = new Batch();
        for (int i = 0; i < KEYS; i++) {
            batch.put(Table.CURRENT, key(2 * i), ByteString.EMPTY);
        }
        backend.write(batch);
        backend.defragment();
    }

    private static void askForOddKeys(BackendSnapshot snapshot) {
        for (int i = 0; i < KEYS; i += 500) {
            assertThat(snapshot.get(Table.CURRENT, key(2 * i + 1))).isEmpty();
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    /** The bytes that this process has read from any source. */
    private static long bytesRead() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/io")).stream()
                .filter(line -> line.startsWith("rchar: ")).findFirst()
                .map(line -> Long.parseLong(line.substring("rchar: ".length()))).orElseThrow();
    }

    private static long tables(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".sst")).count();
        }
    }

    @Test
    void limitsThatLeaveNoRoomAreRefused() {
        assertThatThrownBy(() -> new RocksLimits(1 << 20, 1, 16, 1, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("writeBuffersBytes is 1 ");
    }
}
