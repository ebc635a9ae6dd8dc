// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DirectoryMove;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members after a bit of their state flipped on disk, while the other members have intact copies. */
class DamagedStateTest {
    private static final CorruptionConfig OFF = CorruptionConfig.DEFAULT;
    private static final ByteString VALUE = ByteString.copyFromUtf8("a value that gets damaged");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Tag("thorough")
    @Test
    void memberRestoresDamagedRowsFromItsOwnLog() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            begin(cluster, 1);
            damage(cluster.directory(2), ".sst", VALUE.toStringUtf8());
            rebuildAfterARead(cluster, 1);
            assertThat(cluster.directory(2).resolve("member/db.corrupt")).isDirectory();
        }
    }

    @Tag("thorough")
    @Test
    void memberWithACompactedLogRestoresDamagedRowsFromTheOthers() throws Exception {
        try (var cluster = new ThreeMembers(folder, 20)) {
            begin(cluster, 200);
            try (Stream<Path> snapshots = Files
                    .list(cluster.directory(2).resolve("member/snap"))) {
                for (Path snapshot : snapshots.filter(file -> file.toString().endsWith(".snap"))
                        .toList()) {
                    Files.delete(snapshot);
                }
            }
            damage(cluster.directory(2), ".sst", VALUE.toStringUtf8());
            rebuildAfterARead(cluster, 200);
        }
    }

    @Tag("slow")
    @Test
    void unreadableStateIsRebuiltAtTheStart() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            begin(cluster, 1);
            damage(cluster.directory(2), "CURRENT", "MANIFEST");
            cluster.startAll(OFF);
            await(cluster, key(1));
            cluster.stop(2);
            cluster.start(2, OFF).ready().get(60, TimeUnit.SECONDS);
            assertThat(cluster.directory(2).resolve("member/rebuild")).doesNotExist();
            assertThat(cluster.directory(2).resolve("member/wal/lost-data")).doesNotExist();
            await(cluster, key(1));
        }
    }

    @Test
    void singleMemberWithDamagedStateRefusesToStart() throws Exception {
        Path directory = folder.resolve("alone");
        ServerConfig config = ServerConfig.builder("alone", directory)
                .listenClientUrls("http://127.0.0.1:0").listenPeerUrls("http://127.0.0.1:0")
                .build();
        try (EtcdServer server = EtcdServer.start(config)) {
            server.ready().get(60, TimeUnit.SECONDS);
        }
        damage(directory, "CURRENT", "MANIFEST");
        assertThatThrownBy(() -> EtcdServer.start(config)).isInstanceOf(StartException.class)
                .hasMessageContaining(
                        "this member began alone (as a single-member cluster), so it knows no peer to recover its"
                                + " database from: keep this"
                                + " data directory, and restore a backup");
        assertThat(directory.resolve("member/db.corrupt")).doesNotExist();
    }

    @Tag("thorough")
    @Test
    void memberWithADamagedIdentityGetsAllWritesOnceItsDirectoryIsMovedAway() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            begin(cluster, 20);
            Files.writeString(cluster.directory(2).resolve("member/identity"), "damaged");
            Files.writeString(cluster.directory(2).resolve("member/identity.copy"), "damaged");
            assertThatThrownBy(() -> cluster.startAll(OFF))
                    .hasMessageContaining("accept writes, move the data directory away");

            cluster.put(0, key(21), VALUE);
            Files.move(cluster.directory(2), folder.resolve("away"));
            cluster.startAll(OFF);

            awaitAll(cluster, 21);
        }
    }

    @Tag("thorough")
    @Test
    void memberThatVotesAgainNeedsNoneOfTheStatesThatItHasSetAside() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            begin(cluster, 20);
            for (int round = 0; round < 2; round++) {
                damage(cluster.directory(2), "CURRENT", "MANIFEST");
                cluster.startAll(OFF);
                cluster.stop(2);
            }

            for (String name : List.of("member/db.corrupt", "member/db.2.corrupt")) {
                assertThat(cluster.directory(2).resolve(name)).isNotEmptyDirectory();
                DirectoryMove.delete(cluster.directory(2).resolve(name));
            }
            cluster.startAll(OFF);

            awaitAll(cluster, 20);
        }
    }

    private static void awaitAll(ThreeMembers cluster, int count) {
        await(cluster, key(count));
        for (int i = 1; i <= count; i++) {
            assertThat(cluster.get(2, key(i))).isEqualTo(VALUE);
        }
    }

    /** Puts {@code count} keys, stops all members, and makes the third member's state durable. */
    private static void begin(ThreeMembers cluster, int count) throws Exception {
        cluster.startAll(OFF);
        for (int i = 1; i <= count; i++) {
            cluster.put(0, key(i), VALUE);
        }
        await(cluster, key(count));
        cluster.stopAll();
        try (RocksBackend rows = RocksBackend.open(cluster.directory(2).resolve("member/db"),
                RocksLimits.DEFAULT)) {
            rows.persist();
        }
    }

    private static void rebuildAfterARead(ThreeMembers cluster, int count) throws Exception {
        cluster.start(0, OFF);
        cluster.start(1, OFF);
        EtcdServer third = cluster.start(2, OFF);
        // JUnit's time limit interrupts this.
        while (!third.stopped().isDone() && !Thread.currentThread().isInterrupted()) {
            assertThat(cluster.tryGet(2, key(1))).isIn(VALUE, ByteString.EMPTY);
        }
        assertThatThrownBy(() -> third.stopped().get())
                .hasCauseInstanceOf(RebuildNeededException.class)
                .hasMessageContaining("cannot read its database");
        cluster.stop(2);

        cluster.start(2, OFF).ready().get(60, TimeUnit.SECONDS);

        await(cluster, key(1));
        await(cluster, key(count));
        assertThat(cluster.get(2, key(1))).isEqualTo(VALUE);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }

    /** Waits until the third member returns the expected value of {@code key}. */
    private static void await(ThreeMembers cluster, ByteString key) {
        // JUnit's time limit interrupts this.
        while (!cluster.tryGet(2, key).equals(VALUE) && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** Flips a bit of {@code content} in all files with the given ending that contain it. */
    private static void damage(Path directory, String ending, String content) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory.resolve("member/db"))) {
            files = all.filter(file -> file.toString().endsWith(ending)).toList();
        }
        int count = 0;
        for (Path file : files) {
            byte[] bytes = Files.readAllBytes(file);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(content);
            if (at >= 0) {
                bytes[at + 1] ^= 1;
                Files.write(file, bytes);
                count++;
            }
        }
        assertThat(count).as("files that contain the text to damage").isPositive();
    }
}
