// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.harness.FreePorts;
import io.jangada.harness.Polling;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.server.internal.files.Programs;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

/**
 * RocksDB on disks of the sizes in docs/library/directory-state.md. {@code -Djangada.scale=full} takes 1 GiB of state and the default log;
 * otherwise all sizes are a sixteenth.
 */
@Tag("thorough")
class CheckpointSpaceTest {
    private static final int STATE_MIB = "full".equals(System.getProperty("jangada.scale"))
            ? 1_024
            : 64;
    private static final double SHARED_DISK = 2.5;
    private static final double COMPACTED_DISK = 3.25;

    private final Path home;
    private final List<Path> mounts = new ArrayList<>();
    private final List<Integer> ports = FreePorts.reserve(2);

    CheckpointSpaceTest(@TempDir Path home) throws IOException {
        this.home = home;
    }

    @AfterEach
    void unmount() throws InterruptedException {
        for (Path mount : mounts) {
            Programs.run("umount", "-l", mount.toString());
        }
    }

    @Test
    void savesRestartsAndSnapshotsFitTheDocumentedDisks() throws Exception {
        Path data = mount("data");
        CheckpointCounterTest.fill(data.resolve("db"), STATE_MIB);
        remount(data, "ro");
        try (var leader = new Server(1); var follower = new Server(2)) {
            assertThat(leader.open().create(leader.config(), 0,
                    DirectoryStateMachine.firstState(data))).isTrue();
            leader.start();
            follower.restart();
            sendSnapshot(leader, follower);
            assertThat(follower.countAfter(leader)).isOne();

            for (Server server : List.of(follower, leader)) {
                server.node().takeSnapshot().get();
                server.restart();
                assertThat(server.used()).isBetween(1.0, 1.25);
            }
            sendSnapshot(leader, follower);
            assertThat(follower.countAfter(leader)).isEqualTo(2);
            System.out.println("with shared files, the peak is " + follower.peak);
            await(() -> follower.node().details().problems().isEmpty());

            follower.compact();
            await(() -> follower.reports("to install a snapshot from the leader"));
            follower.node().takeSnapshot().get();
            await(() -> follower.node().details().problems().isEmpty());

            follower.compact();
            sendSnapshot(leader, follower);
            await(() -> follower.reports("cannot accept a snapshot"));
            remount(follower.disk, size(COMPACTED_DISK));
            assertThat(follower.countAfter(leader)).isEqualTo(3);
            System.out.println("after a full compaction, the peak is " + follower.peak);
        }
    }

    /** The follower keeps running, because a restart would let it share its files again. */
    private static void sendSnapshot(Server leader, Server follower) throws Exception {
        leader.node().readIndex().get();
        leader.node().membership().remove(follower.self.id()).get();
        leader.node().membership().update(leader.self, Bytes.EMPTY).get();
        leader.node().takeSnapshot().get();
        assertThat(leader.node().membership().addLearner(follower.self).get())
                .isInstanceOf(ChangeResult.Done.class);
    }

    private Path mount(String name) throws IOException, InterruptedException {
        Path path = Files.createDirectory(home.resolve(name));
        assumeTrue(Programs.run("mount", "-t", "tmpfs", "-o", size(SHARED_DISK), "jangada-test",
                path.toString()), "needs the right to mount a file system");
        mounts.add(path);
        return path;
    }

    private static void remount(Path path, String option) throws InterruptedException {
        assertThat(Programs.run("mount", "-o", "remount," + option, path.toString())).isTrue();
    }

    private static String size(double states) {
        return "size=" + Math.round(states * STATE_MIB) + "m";
    }

    private static void await(BooleanSupplier condition) {
        Polling.until(() -> "the follower", Polling.PATIENCE, condition);
    }

    private final class Server implements AutoCloseable {
        private final Member self;
        private final Path disk;
        private final CheckpointCounter counter;
        private @Nullable RaftHost host;
        private double peak;

        Server(int id) throws IOException, InterruptedException {
            self = Member.of(id, "127.0.0.1:" + ports.get(id - 1));
            disk = mount("disk" + id);
            counter = new CheckpointCounter(disk.resolve("live"));
        }

        GroupConfig config() {
            return GroupConfig
                    .builder(1, self.id() == 1 ? GroupStart.NEW : GroupStart.JOIN, List.of(self))
                    .catchUpEntries(0).proposalTimeout(Polling.PATIENCE).build();
        }

        RaftHost open() throws IOException {
            host = RaftHost.builder(7, self.id(), disk).listen(self.addresses())
                    .wal(WalConfig.DEFAULT
                            .withSegmentBytes(WalConfig.DEFAULT.segmentBytes() / 1_024 * STATE_MIB))
                    .open();
            return host;
        }

        void start() throws IOException {
            requireNonNull(host).start(config(), new DirectoryStateMachine<>(counter));
        }

        void restart() throws IOException {
            close();
            open();
            start();
        }

        RaftNode<?> node() {
            return requireNonNull(host).node(1).orElseThrow();
        }

        /** Catches up, and counts once. */
        long countAfter(Server leader) throws Exception {
            await(() -> {
                peak = Math.max(peak, used());
                return node().status().applied() == leader.node().status().applied()
                        && !reports("has removed");
            });
            ProposalResult<?> counted = node().propose(Bytes.EMPTY).get();
            try (var flush = new FlushOptions()) {
                // RocksDB preallocates 70 MiB for its own log, which does not shrink with this test.
                requireNonNull(counter.db).flush(flush);
            }
            return (Long) ((ProposalResult.Applied<?>) counted).result();
        }

        void compact() throws RocksDBException {
            try (var all = new CompactRangeOptions()) {
                all.setBottommostLevelCompaction(
                        CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
                requireNonNull(counter.db).compactRange(null, null, null, all);
            }
            assertThat(used()).isGreaterThan(2);
        }

        /** The used space, as a multiple of the state's size. */
        double used() {
            return (disk.toFile().getTotalSpace() - disk.toFile().getFreeSpace())
                    / (double) (1 << 20) / STATE_MIB;
        }

        boolean reports(String words) {
            return node().details().problems().stream()
                    .anyMatch(problem -> problem.explanation().contains(words));
        }

        @Override
        public void close() {
            if (host != null) {
                host.closeAsync().join();
            }
            counter.close();
        }
    }
}
