// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Real processes with a heap of 128 MiB are killed with SIGKILL. {@code -Djangada.scale=full} adds 2 GiB, and a save of a minute. */
@Tag("thorough")
class CheckpointCounterTest {
    private static final boolean IS_FULL = "full".equals(System.getProperty("jangada.scale"));
    private static final int STATE_MIB = IS_FULL ? 2_048 : 4;

    private final Path home;
    private final List<Integer> ports;

    CheckpointCounterTest(@TempDir Path home) throws IOException {
        this.home = home;
        ports = FreePorts.reserve(2);
    }

    @Test
    void theCountSurvivesKillsInASaveATransferAndALoad() throws Exception {
        fill(Files.createDirectories(home.resolve("first/db")), STATE_MIB);
        try (var leader = new LoggedProcess(home.resolve("1.log"));
                var joining = new LoggedProcess(home.resolve("2.log"))) {
            start(leader, 1, "none");
            assertCounts(leader, 1);
            order(leader, "throw").says("save() has failed");
            assertCounts(leader, 2);
            if (IS_FULL) {
                leader.says("save is durable");
                order(leader, "slow").says("slow ended: AppliedState");
                assertThat(leader.output()).doesNotContain("the state machine hangs");
            }
            order(leader, "none").says("none ended: AppliedState");
            assertCounts(leader, 3);
            order(leader, "save").says("stalls in the save").close();
            start(leader, 1, "none");
            assertCounts(leader, 4);

            start(joining, 2, "transfer");
            order(leader, "add");
            joining.says("stalls in the transfer").close();
            start(joining, 2, "load").says("stalls in the load").close();
            assertCounts(leader, 5);
            start(joining, 2, "none");
            assertCounts(joining, 6);

            try (Stream<Path> files = Files.list(home.resolve("live2"))) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .isGreaterThan((long) STATE_MIB << 20);
            }
            assertThat(leader.logged() + joining.logged()).doesNotContain("OutOfMemory",
                    "group stopped", "repair this one");
        }
    }

    @Test
    void databaseIsSavedBeforeAnyLoad() throws Exception {
        fill(Files.createDirectories(home.resolve("live")), 1);
        try (var counter = new CheckpointCounter(home.resolve("live"))) {
            counter.save(Files.createDirectories(home.resolve("save")));
        }
        try (RocksDB saved = RocksDB.open(home.resolve("save/db").toString())) {
            assertThat(saved.get(new byte[Integer.BYTES])).hasSize(1 << 20);
        }
    }

    static void fill(Path directory, int mebibytes) throws RocksDBException {
        byte[] value = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(value);
        try (RocksDB db = RocksDB.open(directory.toString());
                WriteOptions options = new WriteOptions()) {
            for (int i = 0; i < mebibytes; i++) {
                db.put(options.setDisableWAL(true),
                        ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), value);
            }
        }
    }

    /* RocksDB unpacks its library into the temporary directory, and a killed process leaves it there. */
    private LoggedProcess start(LoggedProcess member, int id, String fault) throws IOException {
        return member.start(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m", LoggedProcess.JAVA_OPTIONS,
                        "-Djava.io.tmpdir=" + home, "-cp", System.getProperty("java.class.path"),
                        CheckpointMember.class.getName()),
                Stream.of(home, id, ports.getFirst(), ports.getLast(), fault)
                        .map(Object::toString)
                        .toList());
    }

    private static void assertCounts(LoggedProcess member, long expected) throws IOException {
        int before = member.output().length();
        order(member, "count");
        Polling.until(member::lastLogged, Polling.PATIENCE,
                () -> !member.isAlive() || member.output().indexOf("count ended", before) >= 0);
        assertThat(member.output().substring(before)).contains("count ended: " + expected + ".");
    }

    private static LoggedProcess order(LoggedProcess member, String order) throws IOException {
        member.process().outputWriter().append(order).append('\n').flush();
        return member;
    }
}
