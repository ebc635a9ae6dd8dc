// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Table;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a full file system in memory. They run only if this process may mount one. */
final class RocksFullDiskTest {
    private static final int VALUE_BYTES = 64 << 10;
    private static final RocksLimits SMALL = new RocksLimits(1 << 20, 1 << 20, 64, 2, 1 << 20);

    @TempDir
    private Path folder;
    private boolean isMounted;
    private final Random random = new Random(1);
    private final BlockingQueue<Boolean> heard = new LinkedBlockingQueue<>();

    @BeforeEach
    void mount() throws Exception {
        isMounted = LoopDisk.run("mount", "-t", "tmpfs", "-o", "size=12m", "jangada-test",
                folder.toString());
        assumeTrue(isMounted, "needs the right to mount a file system");
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            assertThat(LoopDisk.run("umount", "-l", folder.toString())).isTrue();
        }
    }

    @Tag("thorough")
    @Test
    void writersWaitForRoomAndNothingIsLost() throws Exception {
        try (RocksBackend backend = open()) {
            write(backend, 0);
            backend.persist();
            LoopDisk.fill(folder);
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                for (int i = 1; i < 60; i++) {
                    write(backend, i);
                }
                backend.persist();
            });
            assertThat(heard.take()).as("full").isTrue();
            assertThat(writing).isNotDone();
            try (BackendSnapshot snapshot = backend.snapshot()) {
                assertThat(snapshot.get(Table.CURRENT, key(0))).isPresent();
                assertThat(snapshot.get(Table.CURRENT, key(1))).isPresent();
            }
            Files.delete(folder.resolve("filler"));
            assertThat(heard.take()).as("full").isFalse();
            writing.get();
        }
        try (RocksBackend again = open(); BackendSnapshot snapshot = again.snapshot()) {
            for (int i = 0; i < 60; i++) {
                assertThat(snapshot.get(Table.CURRENT, key(i))).as("row " + i).isPresent();
            }
        }
    }

    /**
     * RocksDB resumes by itself unless further flushes prevent that. This flush would then fail
     * although there is room.
     */
    @Tag("thorough")
    @Test
    void aFlushThatFoundNoRoomEndsOnceThereIsSome() throws Exception {
        try (RocksBackend backend = open()) {
            write(backend, 0);
            LoopDisk.fill(folder);
            CompletableFuture<Void> persisting = CompletableFuture.runAsync(backend::persist);
            assertThat(heard.take()).as("full").isTrue();
            Files.delete(folder.resolve("filler"));
            persisting.get();
            assertThat(heard.take()).as("full").isFalse();
        }
    }

    @Tag("slow")
    @Test
    void closingEndsAWriteThatWaitsForRoom() throws Exception {
        CompletableFuture<Void> writing;
        try (RocksBackend backend = open()) {
            write(backend, 0);
            LoopDisk.fill(folder);
            writing = CompletableFuture.runAsync(backend::persist);
            assertThat(heard.take()).as("full").isTrue();
        }
        assertThatThrownBy(writing::get).isInstanceOf(ExecutionException.class)
                .cause().isInstanceOf(BackendException.class);
    }

    /** The first opening has reserved the space that later openings need. */
    @Tag("thorough")
    @Test
    void aFullDiskHasRoomToOpenTheDatabaseEachTime() throws Exception {
        try (RocksBackend backend = open()) {
            write(backend, 0);
            backend.persist();
        }
        LoopDisk.fill(folder);
        for (int attempt = 0; attempt < 4; attempt++) {
            try (RocksBackend backend = open(); BackendSnapshot snapshot = backend.snapshot()) {
                assertThat(snapshot.get(Table.CURRENT, key(0))).isPresent();
                write(backend, 1); // That stays in memory.
            }
        }
        assertThat(heard).isEmpty();
    }

    private RocksBackend open() {
        return RocksBackend.open(folder.resolve("db"), SMALL, _ -> {}, heard::add);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    private void write(RocksBackend backend, int number) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        Batch batch = new Batch();
        batch.put(Table.CURRENT, key(number), ByteString.copyFrom(value));
        backend.write(batch);
    }
}
