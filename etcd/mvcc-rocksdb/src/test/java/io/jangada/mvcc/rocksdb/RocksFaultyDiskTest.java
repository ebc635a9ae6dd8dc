// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocksDB on a disk that fails under it. */
@Tag("slow")
final class RocksFaultyDiskTest {
    private static final int VALUE_BYTES = 64 << 10;
    private static final RocksLimits SMALL = new RocksLimits(1 << 20, 1 << 20, 16, 2, 1 << 20);

    @TempDir
    private Path folder;
    private final Random random = new Random(1);
    private final BlockingQueue<Boolean> heard = new LinkedBlockingQueue<>();
    private final List<CorruptBackendException> damage = new ArrayList<>();

    /**
     * The file system reports free space, but the device is full. This happens with shared or
     * copy-on-write storage.
     */
    @Test
    @Tag("thorough")
    void aDiskThatOnlySaysThatItHasRoomIsFull() throws Exception {
        try (LoopDisk disk = disk(20 << 20)) {
            try (RocksBackend backend = open(disk.root())) {
                write(backend, 0);
                backend.persist();
                disk.exhaust();
                CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                    for (int i = 1; i < 60; i++) {
                        write(backend, i);
                    }
                    backend.persist();
                });
                assertThat(heard.take()).as("full").isTrue();
                assertThat(has(backend, 0)).isTrue();
                disk.makeRoom();
                assertThat(heard.take()).as("full").isFalse();
                writing.get();
            }
            try (RocksBackend again = open(disk.root())) {
                for (int i = 0; i < 60; i++) {
                    assertThat(has(again, i)).as("row " + i).isTrue();
                }
            }
        }
        assertThat(damage).isEmpty();
    }

    /** The space that RocksDB preallocates for one file must leave room for the next file. */
    @Test
    void aFullDiskHasRoomToOpenTheDatabaseEachTime() throws Exception {
        try (LoopDisk disk = disk(80 << 20)) {
            try (RocksBackend backend = open(disk.root())) {
                write(backend, 0);
                backend.persist();
            }
            LoopDisk.fill(disk.root());
            for (int attempt = 0; attempt < 4; attempt++) {
                try (RocksBackend backend = open(disk.root())) {
                    assertThat(has(backend, 0)).isTrue();
                }
            }
        }
    }

    @Test
    void aDiskThatFailsIsNotWaitedForAndIsNoDamage() throws Exception {
        try (LoopDisk disk = disk(80 << 20); RocksBackend backend = open(disk.root())) {
            write(backend, 0);
            backend.persist();
            disk.breakDown();
            write(backend, 1);
            assertThatThrownBy(backend::persist).isExactlyInstanceOf(BackendException.class);
            assertThatThrownBy(() -> write(backend, 2))
                    .isExactlyInstanceOf(BackendException.class);
            assertThat(has(backend, 1)).isTrue();
            assertThat(heard).isEmpty();
            assertThat(damage).isEmpty();
        }
    }

    /**
     * RocksDB opens table files on demand. A read that needs a missing file must fail, not return
     * less data.
     */
    @Test
    void aTableThatVanishesIsDamage() throws IOException {
        writeManyTables();
        try (RocksBackend backend = open(folder)) {
            try (Stream<Path> files = Files.list(folder.resolve("db"))) {
                for (Path table : files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                    Files.delete(table);
                }
            }
            int missed = 0;
            for (int i = 0; i < 60; i++) {
                try {
                    assertThat(has(backend, i)).as("row " + i).isTrue();
                } catch (CorruptBackendException found) {
                    assertThat(damage).contains(found);
                    missed++;
                }
            }
            assertThat(missed).isPositive();
        }
    }

    @Test
    void aVolumeThatIsAwayIsNoDamage() throws IOException {
        writeManyTables();
        try (RocksBackend backend = open(folder)) {
            Path away = Files.move(folder.resolve("db"), folder.resolve("away"));
            assertThatThrownBy(() -> hasAll(backend)).isExactlyInstanceOf(BackendException.class);
            assertThat(damage).isEmpty();
            Files.move(away, folder.resolve("db"));
        }
        try (RocksBackend backend = open(folder)) {
            assertThat(hasAll(backend)).isTrue();
        }
    }

    private void writeManyTables() {
        try (RocksBackend backend = open(folder)) {
            for (int i = 0; i < 60; i++) {
                write(backend, i);
                backend.persist();
            }
        }
    }

    private static boolean hasAll(RocksBackend backend) {
        return IntStream.range(0, 60).allMatch(i -> has(backend, i));
    }

    private LoopDisk disk(long memoryBytes) throws Exception {
        Optional<LoopDisk> disk = LoopDisk.in(folder, memoryBytes);
        assumeTrue(disk.isPresent(), "needs the right to mount a file system");
        return disk.orElseThrow();
    }

    private RocksBackend open(Path parent) {
        return RocksBackend.open(parent.resolve("db"), SMALL, damage::add, heard::add);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    private void write(RocksBackend backend, int number) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        Batch batch = new Batch();
        batch.put(Table.HISTORY, key(number), ByteString.copyFrom(value));
        backend.write(batch);
    }

    private static boolean has(RocksBackend backend, int number) {
        try (BackendSnapshot snapshot = backend.snapshot()) {
            return snapshot.get(Table.HISTORY, key(number)).isPresent();
        }
    }
}
