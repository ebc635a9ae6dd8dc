// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.raftnode.repair.MarkerFiles;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The save of a {@link DirectoryState} fails, is damaged, or meets a crash. */
@Tag("slow")
class DirectoryFaultsTest {
    /** {@code -Djangada.scale=full} tries each step. */
    private static final int STRIDE = "full".equals(System.getProperty("jangada.scale")) ? 1 : 6;

    private final Path home;

    DirectoryFaultsTest(@TempDir Path home) {
        this.home = home;
    }

    @ParameterizedTest
    @ValueSource(strings = {"checked", "unchecked", "error", "symbolic", "control character"})
    void aFailedSaveIsReportedAndRetried(String fault) throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs() && fault.matches("symbolic|control character"),
                "needs a POSIX file system");
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.state.afterSave = directory -> {
                switch (fault) {
                    case "checked" -> throw new InterruptedIOException(fault);
                    case "unchecked" -> throw new IllegalStateException(fault);
                    case "error" -> throw new UnsatisfiedLinkError(fault);
                    case "symbolic" -> Files.createSymbolicLink(directory.resolve("link"), home);
                    default -> Files.createFile(directory.resolve("a\nb"));
                }
            };
            assertThatThrownBy(only::save).hasStackTraceContaining(fault);
            group.write("b");
            assertThat(only.failures).hasSize(1);
            assertThat(only.node().status().firstIndex()).isEqualTo(2);
            assertThat(only.saves()).hasSize(1);

            only.state.afterSave = _ -> {};
            group.pass(9);
            assertThat(only.state.saveCount).isOne();
            group.await(() -> only.node().status().firstIndex() > 2);
            only.restart();
            group.assertAllHave("a", "b");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAFailedFsyncStopsTheGroup(boolean isFsync) throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.memory().faults((call, path) -> call == (isFsync ? DiskCall.FORCE : DiskCall.WRITE)
                    && path.toString().endsWith(isFsync ? ".lines" : ".draft")
                            ? Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING))
                            : Optional.empty());
            assertThatThrownBy(only::save).isInstanceOf(CompletionException.class);
            assertThat(only.node().status().stopped()).isEqualTo(isFsync);
            only.memory().faults(DiskFaults.NONE);
            only.crashAndStart(Tear.LOSE_ALL);
            group.assertAllHave("a");
        }
    }

    @Test
    void aDamagedSaveIsNotSentButReplaced() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            group.leaveBehind("a");
            damage(group.leader());
            group.assertAllHave("a");
            assertThat(group.leader().state.saveCount).isEqualTo(2);
        }
    }

    @Test
    void aDamagedSaveIsNotLoadedAndTheAdviceKeepsAllWrites() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer damaged = group.leader();
            group.write("a");
            damaged.save();
            group.write("b");
            damage(damaged);
            assertThatThrownBy(damaged::restart).hasMessageContainingAll(LineFile.NAME,
                    "discard the group");
            assertThat(damaged.state.lines()).containsExactly("a", "b");

            group.write("c");
            damaged.host().discard(1);
            damaged.start = GroupStart.JOIN;
            damaged.start();
            group.assertAllHave("a", "b", "c");
        }
    }

    @Test
    void aSaveThatMissesItsManifestIsKeptUntilThatIsBack() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer peer = group.leader();
            group.write("a");
            group.pass(1);
            peer.save();
            group.peers.forEach(Peer::stop);
            MemoryDisk before = peer.memory().copy();
            Path manifest = Path.of(peer.saves().get(0) + ".manifest");
            peer.memory().vanish(manifest);
            peer.restart();
            peer.restart();

            peer.memory().putBack(manifest, before);
            peer.restart();

            assertThat(peer.state.lines()).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "the empty one", "an older one"})
    void membersWithoutTheirSavesKeepTheirOwnFilesUntilALeaderSendsOne(String left)
            throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            if (left.equals("the empty one")) {
                copySaves(group);
            }
            group.write("a");
            group.assertAllHave("a");
            group.peers.forEach(Peer::save);
            if (left.equals("an older one")) {
                copySaves(group);
            }
            group.write("b");
            group.assertAllHave("a", "b");
            group.peers.forEach(Peer::save);
            group.pass(1);
            group.peers.forEach(Peer::stop);
            for (Peer peer : group.peers) {
                exchangeSaves(peer);
                peer.open().start();
            }

            group.assertAllHave("a", "b");
            assertThat(group.peers)
                    .allSatisfy(peer -> assertThat(peer.problems(GroupProblem.SAVE_FAILED))
                            .contains("put the saved state back"));

            for (Peer peer : group.peers.subList(0, 2)) {
                peer.stop();
                exchangeSaves(peer);
                peer.open().start();
            }
            group.write("c");
            group.assertAllHave("a", "b", "c");
            assertThat(group.peers.getLast().node().details().problems()).isEmpty();
        }
    }

    private static void copySaves(DirectoryGroup group) throws IOException {
        for (Peer peer : group.peers) {
            Path snap = peer.directory().resolve("snap");
            try (Stream<Path> files = Files.walk(snap)) {
                for (Path file : files.toList()) {
                    Files.copy(file, snap.resolveSibling("other").resolve(snap.relativize(file)));
                }
            }
        }
    }

    private static void exchangeSaves(Peer peer) throws IOException {
        Path snap = peer.directory().resolve("snap");
        new MarkerFiles(peer.disk, snap).copyTo(snap.resolveSibling("other"));
        Path aside = Files.move(snap, snap.resolveSibling("aside"));
        Files.move(Files.createDirectories(snap.resolveSibling("other")), snap);
        Files.move(aside, snap.resolveSibling("other"));
    }

    @Test
    void anOnlyVoterWithoutItsSaveNamesTheDirectory() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.save();
            group.write("b");
            only.stop();
            exchangeSaves(only);

            assertThatThrownBy(only::restart)
                    .hasMessageContainingAll("no saved state in", "0001.saves", "put back")
                    .hasMessageNotContaining("[]");
            assertThat(only.state.lines()).containsExactly("a", "b");
        }
    }

    @Test
    void aHostWithAnEmptyDiskThatJoinsKeepsTheStatesFiles() throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            Peer wiped = group.leader();
            group.write("a");
            group.peers.forEach(Peer::stop);
            Files.move(wiped.directory(), home.resolve("lost"));
            wiped.start = GroupStart.JOIN;
            wiped.restart();
            group.pass(5);

            assertThat(wiped.state.lines()).containsExactly("a");
        }
    }

    @Test
    void aRunningMemberReportsAnOverwrittenLink() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.save();
            group.write("b");
            group.pass(11);
            assertThat(only.node().details().problems()).isEmpty();

            Files.setLastModifiedTime(Files.writeString(only.state.file, "A\nb\n"),
                    FileTime.fromMillis(0));
            group.pass(11);
            assertThat(only.problems(GroupProblem.SAVE_FAILED)).contains("cannot restart",
                    LineFile.NAME, "takeSnapshot");

            only.save();
            group.pass(1);
            assertThat(only.node().details().problems()).isEmpty();

            Files.delete(Path.of(only.saves().get(0) + ".manifest"));
            group.pass(11);
            assertThat(only.problems(GroupProblem.SAVE_FAILED)).contains(
                    "the saved state is missing the file",
                    ".manifest");
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPowerLossAtAnyStepOfATransferALoadOrASaveLosesNothing(boolean keepsUnforced)
            throws IOException {
        boolean hasCrashed = true;
        for (int step = keepsUnforced ? STRIDE : 1; hasCrashed; step += STRIDE) {
            Path empty = Files.createDirectory(home.resolve("step" + step));
            try (var group = new DirectoryGroup(empty, 3, MemoryDisk::new)) {
                Peer peer = group.leaveBehind("a");
                peer.memory().crashAt(peer.memory().operations() + step);
                group.hub.heal();
                group.pass(2);
                group.write("b");
                group.pass(1);
                group.await(peer.node().takeSnapshot()::isDone);
                group.write("c");
                hasCrashed = peer.memory().isCrashed();
                assertThat(hasCrashed || step > 30).isTrue();
                peer.memory().crashAt(Long.MAX_VALUE);
                try (LogLines log = new LogLines()) {
                    peer.crashAndStart(keepsUnforced ? Tear.KEEP_ALL : Tear.LOSE_ALL);
                    assertThat(log.beginningWith("group 1:")).as("losses at step " + step)
                            .isEmpty();
                }
                group.assertAllHave("a", "b", "c");
                assertThat(peer.saves()).hasSize(1);
            }
        }
    }

    private static void damage(Peer peer) throws IOException {
        peer.memory().flipBit(peer.saves().get(0).resolve("state").resolve(LineFile.NAME), 0,
                0);
    }
}
