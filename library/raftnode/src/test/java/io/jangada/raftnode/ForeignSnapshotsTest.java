// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host uses the snapshot that belongs to its log, and deletes no other. */
@Tag("slow")
class ForeignSnapshotsTest {
    private static final Path SNAPSHOTS = Path.of("/member/snap");
    private static final Path LOG = Path.of("/member/wal");

    private final Path home;
    private final Hosts hosts = new Hosts(1);
    private final MemoryDisk disk = hosts.cluster.disk(1);

    ForeignSnapshotsTest(@TempDir Path home) throws IOException {
        this.home = home;
    }

    /* The right save has two lines, and the log four. So the stray save is before it, at its position, within the log, or beyond. */
    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 1", "9, 1", "1, -1", "2, -1", "3, -1", "9, -1"})
    void backupThatIsCopiedOverAUsedDirectoryUsesItsOwnSave(int strayCount, int order)
            throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            group.write("b");
            only.save();
            group.write("c");
            group.write("d");
            only.stop();
            String right = String.valueOf(only.saves().getFirst().getFileName());
            Files.move(only.directory(), home.resolve("backup"));
            Files.delete(only.state.file);
            only.open().start();
            for (int i = 0; i < strayCount; i++) {
                group.write("stray");
            }
            only.save();
            only.stop();
            Path stray = only.saves().getFirst();
            Path renamed = stray
                    .resolveSibling("%016x".formatted(Long.parseLong(right, 16) + 99L * order));
            Files.move(stray, renamed);
            Files.move(Path.of(stray + ".manifest"), Path.of(renamed + ".manifest"));
            Files.move(only.directory().resolve("wal"), home.resolve("stray-log"));
            removeMarkers(only.directory().resolve("snap"));
            copy(home.resolve("backup"), only.directory());

            only.open().start();

            group.assertAllHave("a", "b", "c", "d");
            assertThat(folders(only)).singleElement().satisfies(folder -> assertThat(folder.path()
                    .resolve(renamed.getFileName()).resolve("state").resolve(LineFile.NAME))
                    .content().hasLineCount(strayCount));
        }
    }

    private static void removeMarkers(Path directory) throws IOException {
        for (String name : new FileDisk().list(directory)) {
            if (name.endsWith(".marker")) {
                Files.delete(directory.resolve(name));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAtAnyStepOfASaveSetsNothingAside(boolean keepsUnforced) throws IOException {
        boolean hasCrashed = true;
        for (int step = 1; hasCrashed; step++) {
            try (var group = new DirectoryGroup(Files.createDirectory(home.resolve("step" + step)),
                    1, MemoryDisk::new)) {
                Peer only = group.leader();
                group.write("a");
                only.save();
                group.write("b");
                only.memory().crashAt(only.memory().operations() + step);
                group.await(only.node().takeSnapshot()::isDone);
                hasCrashed = only.memory().isCrashed();
                only.memory().crashAt(Long.MAX_VALUE);

                only.crashAndStart(keepsUnforced ? Tear.KEEP_ALL : Tear.LOSE_ALL);

                group.assertAllHave("a", "b");
                assertThat(only.saves()).hasSize(1);
                assertThat(folders(only)).as("set aside at step " + step).isEmpty();
            }
        }
    }

    @Test
    void saveWithoutAManifestOutlastsAnOlderLog() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            Path log = only.directory().resolve("wal");
            group.write("a");
            only.stop();
            copy(log, home.resolve("older"));
            only.open().start();
            group.write("b");
            only.save();
            only.stop();
            Files.delete(Path.of(only.saves().getFirst() + ".manifest"));
            Files.move(log, home.resolve("right"));
            Files.move(home.resolve("older"), log);

            only.open().start();

            assertThat(folders(only)).singleElement()
                    .satisfies(folder -> assertThat(folder.bytes()).isPositive());
        }
    }

    @Test
    void saveThatIsNewerThanADiscardIsSetAside() throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            Peer peer = group.leader();
            Path snap = peer.directory().resolve("snap");
            group.write("a");
            peer.save();
            group.result(peer.host().stop(1));
            copy(snap, home.resolve("newer"));
            peer.host().discard(1);
            copy(home.resolve("newer"), snap);
            peer.start = GroupStart.JOIN;

            peer.start();

            assertThat(folders(peer).getFirst().bytes()).isPositive();
        }
    }

    /* The log has the entries 2/2 to 2/5, and has committed them. */
    @ParameterizedTest
    @CsvSource({"1, 3, 4", "1, 1, 90", "2, 3, 4", "2, 2, 90", "2, 9, 90"})
    void streamThatTheLogLacksIsSetAside(long writer, long term, long index) throws IOException {
        runAlone();
        Path foreign = writeStream(writer, new EntryId(term, index));

        hosts.open(1);
        hosts.begin(1, 1);

        hosts.write(1, 1, "d");
        hosts.awaitLines(1, 1, "a", "b", "c", "d");
        assertThat(filesSetAside()).containsExactly(String.valueOf(foreign.getFileName()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyVoterRefusesALogThatEndsBeforeItsOwnSnapshot(boolean isCorrupt) throws IOException {
        runAlone();
        Path later = writeStream(1, new EntryId(2, 90));
        if (isCorrupt) {
            disk.flipBit(later, 40, 0);
        }
        hosts.open(1);

        assertThatThrownBy(() -> hosts.begin(1, 1)).isInstanceOf(IOException.class)
                .hasMessageContainingAll(later.toString(), "older copy");

        hosts.crash(1);
        disk.vanish(Path.of(later + (isCorrupt ? ".broken" : "")));
        hosts.open(1);
        hosts.begin(1, 1);
        hosts.awaitLines(1, 1, "a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void creationSetsAnInitialStateWithoutItsLogAside(boolean isCorrupt) throws IOException {
        hosts.crash(1);
        MemoryDisk older = disk.copy();
        hosts.open(1).create(config(1, NEW, 1), 0, new Journal().snapshot());
        List<String> first = streams();
        if (isCorrupt) {
            disk.flipBit(SNAPSHOTS.resolve(first.getFirst()), 40, 0);
        }
        restartWithLogOf(older);

        assertThat(hosts.host(1).create(config(1, NEW, 1), 0)).isTrue();

        assertThat(filesSetAside())
                .containsExactly(first.getFirst() + (isCorrupt ? ".broken" : ""));
    }

    @Test
    void olderLogThatEndsInADestructionKeepsTheSnapshots() throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "a");
        hosts.stop(1, 1);
        List<MemoryDisk> steps = new ArrayList<>();
        disk.beforeForces(() -> steps.add(disk.copy()));
        hosts.host(1).destroy(1);
        disk.beforeForces(() -> {});
        hosts.begin(1, 1);
        hosts.write(1, 1, "b");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        List<String> later = streams();

        for (MemoryDisk older : steps) {
            restartWithLogOf(older);
        }

        assertThat(filesSetAside()).isNotEmpty().isEqualTo(later);
    }

    @Test
    void repeatedRestoreSetsTheSnapshotsInItsWayAside() throws IOException {
        Path export = Path.of("/backup/export");
        Path snapshots = Path.of("/new/snap");
        hosts.begin(1, 1);
        hosts.write(1, 1, "a");
        hosts.cluster.result(hosts.node(1, 1).export(export));
        hosts.crash(1);
        hosts.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/new"));
        hosts.open(1);
        disk.faults((call, path) -> call == DiskCall.RENAME && path.startsWith(snapshots)
                ? Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING))
                : Optional.empty());
        assertThatThrownBy(() -> hosts.host(1).startFrom(export, config(1, NEW, 1), new Journal()))
                .hasMessageContaining("EIO");
        disk.faults(DiskFaults.NONE);
        hosts.crash(1);
        writeStream(snapshots, new WalIdentity(8, 1), new EntryId(2, 1L << 45));

        Journal restored = new Journal();
        hosts.open(1).startFrom(export, config(1, NEW, 1), restored);

        assertThat(restored.lines()).containsExactly("a");
        assertThat(SetAside.in(disk, snapshots).list()).hasSize(1);
    }

    private void runAlone() throws IOException {
        hosts.begin(1, 1);
        for (String line : List.of("a", "b", "c")) {
            hosts.write(1, 1, line);
        }
        hosts.cluster.result(hosts.host(1).closeAsync());
    }

    private Path writeStream(long writer, EntryId id) throws IOException {
        return writeStream(SNAPSHOTS, new WalIdentity(hosts.host(1).clusterId(), writer), id);
    }

    private Path writeStream(Path directory, WalIdentity writer, EntryId id) throws IOException {
        try (SnapshotStore store = SnapshotStore.open(disk, directory, writer, 9);
                SnapshotWriter out = store.begin(1, id, ConfState.ofVoters(List.of(1L)), 0)) {
            new Journal().snapshot().writeTo(out);
            return out.commit().path();
        }
    }

    private void restartWithLogOf(MemoryDisk older) throws IOException {
        hosts.crash(1);
        for (String name : disk.list(LOG)) {
            disk.vanish(LOG.resolve(name));
        }
        for (String name : older.list(LOG)) {
            disk.putBack(LOG.resolve(name), older);
        }
        hosts.open(1);
    }

    private List<String> streams() throws IOException {
        return disk.list(SNAPSHOTS).stream().filter(name -> name.endsWith(".snap")).toList();
    }

    private List<String> filesSetAside() throws IOException {
        List<String> names = new ArrayList<>();
        for (SetAside.Folder folder : folders(disk, SNAPSHOTS)) {
            names.addAll(disk.list(folder.path()));
        }
        return names;
    }

    private static List<SetAside.Folder> folders(Peer peer) throws IOException {
        return folders(peer.disk, peer.directory().resolve("snap"));
    }

    private static List<SetAside.Folder> folders(Disk on, Path snapshots) throws IOException {
        return SetAside.in(on, snapshots).list();
    }

    /** Copies a directory over another one, as cp -r does. */
    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path one : all.toList()) {
                Path target = to.resolve(from.relativize(one));
                if (Files.isDirectory(one)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(one, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
