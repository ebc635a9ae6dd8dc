// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A repair continues nothing: the member keeps its data until its demotion, sets it aside, and takes the leader's state. */
@Tag("slow")
class RepairTest {
    private static final Path WAL = Path.of("/member/wal");
    private static final Path SNAPSHOTS = Path.of("/member/snap");
    private static final List<String> TRIAL = lines("trial", 30);
    private static final List<String> LIVE = lines("live", 3);

    enum Kind {
        MEMORY, STORAGE, STORAGE_WITH_FILES, DIRECTORY
    }

    @TempDir
    Path home = Path.of("");

    @ParameterizedTest
    @EnumSource
    void stateOfATrialRunIsSetAsideAndReplaced(Kind kind) throws IOException {
        Group group = new Group(kind).besideTrial();
        Peer three = group.peer(3);
        group.awaitRepair(three, LIVE);

        assertThat(three.node().status().applied()).isLessThan(TRIAL.size());
        assertThat(three.folders()).hasSize(1);
        assertThat(three.linesIn(three.folders().getFirst())).isEqualTo(TRIAL);
        group.cluster.succeed(three.node().transferLeadership(3));
        group.write(3, List.of("more"));
        for (Peer peer : group.peers) {
            peer.restart();
        }
        for (Peer peer : group.peers) {
            group.awaitRepair(peer, concat(LIVE, List.of("more")));
        }
        assertThat(three.folders()).as("an ordinary restart copies nothing").hasSize(1);
        assertThat(group.peer(1).folders()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void crashAtAnyWriteLosesNeitherState(Kind kind) throws IOException {
        Group whole = new Group(kind).besideTrial();
        long before = whole.peer(3).disk().operations();
        whole.awaitRepair(whole.peer(3), LIVE);
        long count = whole.peer(3).disk().operations() - before;
        for (long step = 1; step <= count; step++) {
            crashAt(kind, step);
        }
    }

    @ParameterizedTest
    @EnumSource
    void crashAtSomeWritesLosesNeitherState(Kind kind) throws IOException {
        for (long step = 5; step < 100; step += 23) {
            crashAt(kind, step);
        }
    }

    private void crashAt(Kind kind, long step) throws IOException {
        Group group = new Group(kind).besideTrial();
        Peer three = group.peer(3);
        three.disk().crashAt(three.disk().operations() + step);
        group.cluster.loops.runUntil(three.disk()::isCrashed, Duration.ofSeconds(10));
        three.crash();
        three.start();

        group.awaitRepair(three, LIVE);
        List<List<String>> kept = new ArrayList<>();
        for (SetAside.Folder folder : three.folders()) {
            kept.add(three.linesIn(folder));
        }
        assertThat(kept).as("after a crash at step %s", step).contains(TRIAL);
    }

    /* All members are reverted, and write other entries with the same terms and indexes. Then one member returns to its first disk. */
    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "STORAGE"})
    void entriesOfARevertedGroupAreNotMixedIn(Kind kind) throws IOException {
        Group group = new Group(kind).install(List.of("common"));
        group.peers.forEach(Peer::stop);
        List<MemoryDisk> copies = group.peers.stream().map(peer -> peer.disk().copy()).toList();
        group.startAll();
        group.write(1, List.of("lost"));
        long term = group.peer(1).node().status().term();
        group.peers.forEach(Peer::stop);
        MemoryDisk diverged = group.peer(3).disk();
        group.peers
                .forEach(peer -> group.cluster.disks.put(peer.id, copies.get((int) peer.id - 1)));
        group.startAll();
        group.write(1, LIVE);
        assertThat(group.peer(1).node().status().term()).isEqualTo(term);

        group.peer(3).stop();
        group.cluster.disks.put(3L, diverged);
        diverged.vanish(WAL.resolve("member")); // Otherwise it would know that its peers were reverted.
        group.peer(3).start();

        group.awaitRepair(group.peer(3), concat(List.of("common"), LIVE));
    }

    @ParameterizedTest
    @EnumSource
    void memberChangesNothingWithoutAQuorumAndTheRightFilesCureIt(Kind kind) throws IOException {
        Group group = new Group(kind).install(TRIAL);
        Peer three = group.peer(3);
        group.peer(2).stop();
        three.stop();
        MemoryDisk right = three.disk().copy();
        three.lose(WAL);
        Map<Path, Bytes> before = three.dataFiles();
        three.start();
        group.pass(20);

        assertThat(three.node().status().votes()).isFalse();
        assertThat(group.cluster.result(three.node().read(Consistency.atLeast(0), three.lines)))
                .isEqualTo(new QueryResult.Refused<>(DropReason.LAGGING, 0));
        assertThat(three.node().takeSnapshot()).satisfies(taken -> {
            group.pass(1);
            assertThat(taken).isCompletedExceptionally();
        });
        assertThat(three.dataFiles()).isEqualTo(before);
        assertThat(three.host().running().writer().stored(1).lastIndex()).isZero();
        assertThat(three.lines.get()).isEqualTo(TRIAL);

        three.stop();
        three.lose(WAL);
        for (String name : right.list(WAL)) {
            three.disk().putBack(WAL.resolve(name), right);
        }
        three.start();
        group.write(1, List.of("more"));
        assertThat(three.folders()).isEmpty();
    }

    @Test
    void olderCopyTakesNoTermAndNoEntryBeforeItsDemotion() throws IOException {
        Group group = new Group(Kind.MEMORY).install(LIVE);
        Peer three = group.peer(3);
        MemoryDisk older = three.disk().copy();
        three.restart();
        group.write(1, List.of("later"));
        three.stop();
        group.cluster.disks.put(3L, older);
        group.peer(2).stop();
        three.start();
        group.cluster.await(() -> !three.problems(GroupProblem.LOST_DATA).isEmpty(), "the loss");
        RaftStatus found = three.node().status();

        group.cluster.loses = parcel -> parcel.to() == 3 && parcel.message().isEmpty();
        group.peer(2).start();
        group.peer(1).restart();
        group.write(1, List.of("last"));
        group.pass(5);

        assertThat(group.peer(1).node().status().confState().learners()).containsExactly(3L);
        assertThat(three.node().status().term()).isEqualTo(found.term());
        assertThat(three.node().status().last()).isEqualTo(found.last());
        group.cluster.loses = _ -> false;
        group.awaitRepair(three, concat(LIVE, List.of("later", "last")));
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "STORAGE"})
    void stateBeyondItsLogCanBeExportedAndRecovered(Kind kind) throws IOException {
        Group group = new Group(kind).install(TRIAL);
        group.peers.forEach(Peer::stop);
        Peer three = group.peer(3);
        three.lose(WAL);
        three.start();

        GroupExport export = group.cluster.result(three.node().export(Path.of("/member/export")));
        assertThat(export.last().index()).isGreaterThan(TRIAL.size());
        RecoveryPlan plan = group.cluster.result(three.node().planRecovery());
        group.cluster.result(three.host().stop(1));
        three.host().recover(plan);
        three.startGroup(NEW);
        group.write(3, List.of("more"));
        assertThat(three.lines.get()).isEqualTo(concat(TRIAL, List.of("more")));
    }

    @ParameterizedTest
    @EnumSource
    void wipedMemberSetsNothingAside(Kind kind) throws IOException {
        Group group = new Group(kind).install(LIVE);
        Peer three = group.stopAndWipe(3);
        three.start();

        group.awaitRepair(three, LIVE);
        assertThat(three.disk().listDirectories(SNAPSHOTS.resolve("set-aside"))).isEmpty();
    }

    @Test
    void wipedDirectoryStateWaitsUntilItTellsOfItsData() throws IOException {
        Group group = new Group(Kind.DIRECTORY).install(LIVE);
        Peer three = group.stopAndWipe(3);
        three.file.tellsOfData = false;
        three.start();
        group.pass(30);

        assertThat(three.problems(GroupProblem.SAVE_FAILED))
                .contains("Implement hasData in " + LineFile.class.getName());
        three.file.tellsOfData = true;
        group.awaitRepair(three, LIVE);
        assertThat(three.folders()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void initialStateThatTheGroupHasTooIsNotSetAside(Kind kind) throws IOException {
        Group group = new Group(kind).createAfterALoss("first");
        Peer three = group.peer(3);
        group.awaitRepair(three, concat(List.of("first"), LIVE));
        assertThat(three.folders()).isEmpty();

        three.restart();
        group.awaitRepair(three, concat(List.of("first"), LIVE));
        assertThat(three.folders()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anotherInitialStateIsSetAside(Kind kind) throws IOException {
        Group group = new Group(kind).createAfterALoss("other");
        Peer three = group.peer(3);
        group.awaitRepair(three, concat(List.of("first"), LIVE));
        assertThat(three.linesIn(three.folders().getFirst())).containsExactly("other");

        group.pass(5);
        assertThat(group.peers).flatMap(peer -> peer.node().details().problems()).isEmpty();
        three.restart();
        group.awaitRepair(three, concat(List.of("first"), LIVE));
    }

    enum ClosedSave {
        THROWS, FAILS_LATER, WRITES_NOTHING
    }

    @ParameterizedTest
    @CsvSource({"THROWS, true", "THROWS, false", "FAILS_LATER, true", "FAILS_LATER, false",
        "WRITES_NOTHING, true", "WRITES_NOTHING, false"})
    void databaseBesideAnEmptyHostStaysUntilItIsSaved(ClosedSave save, boolean tellsOfData)
            throws IOException {
        Group group = new Group(Kind.DIRECTORY).install(LIVE);
        Peer three = group.stopAndWipe(3);
        Files.write(three.file.file, TRIAL);
        three.file.tellsOfData = tellsOfData;
        switch (save) {
            case THROWS -> three.file.afterSave = _ -> {
                throw new IOException("closed");
            };
            case FAILS_LATER ->
                three.file.saved = CompletableFuture.failedFuture(new IOException("closed"));
            case WRITES_NOTHING ->
                three.file.afterSave = directory -> Files.delete(directory.resolve(LineFile.NAME));
        }
        three.start();
        group.pass(30);

        assertThat(three.lines.get()).isEqualTo(TRIAL);
        assertThat(three.problems(GroupProblem.SAVE_FAILED)).contains("DirectoryState.hasData",
                "make save work before a load");

        three.file.afterSave = _ -> {};
        three.file.saved = CompletableFuture.completedFuture(null);
        group.awaitRepair(three, LIVE);
        assertThat(three.linesIn(three.folders().getFirst())).isEqualTo(TRIAL);
    }

    @Test
    void blankSaveIsNoCopyEvenIfTheStateMaySaveNothing() throws IOException {
        Group group = new Group(Kind.DIRECTORY).install(LIVE);
        Peer three = group.stopAndWipe(3);
        Files.createFile(three.file.file);
        three.file.countsEmptyFile = true;
        three.file.skipsEmptyFile = true;
        three.file.maySaveNothing = true;
        three.start();
        group.pass(30);

        assertThat(three.problems(GroupProblem.SAVE_FAILED))
                .contains("has written nothing", "move the state's own files away")
                .doesNotContain("maySaveNothing");
        assertThat(three.file.file).isEmptyFile();
        Files.delete(three.file.file);
        group.awaitRepair(three, LIVE);
    }

    @Test
    void emptyStateWithoutItsLogIsRepairedOnceItReportsNoData() throws IOException {
        Group group = new Group(Kind.DIRECTORY);
        for (Peer peer : group.peers) {
            peer.file.skipsEmptyFile = true;
            peer.file.maySaveNothing = true;
        }
        group.install(List.of("a", "clear"));
        Peer three = group.peer(3);
        three.stop();
        for (String name : three.disk().list(WAL)) {
            three.disk().delete(WAL.resolve(name));
        }
        three.file.countsEmptyFile = true;
        three.start();
        group.pass(30);

        assertThat(three.problems(GroupProblem.SAVE_FAILED))
                .contains("If the state is empty, make hasData return false");
        three.file.countsEmptyFile = false;
        group.awaitRepair(three, List.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"STORAGE", "DIRECTORY"})
    void memberWithoutRoomWaitsAndSaysWhatToDo(Kind kind) throws IOException {
        Group group = new Group(kind).besideTrial();
        Peer three = group.peer(3);
        three.disk().capacityBytes(16 << 20);
        group.pass(30);

        assertThat(three.problems(GroupProblem.DISK_LOW))
                .contains("cannot set its old data aside", "Free or add disk space");
        assertThat(three.lines.get()).isEqualTo(TRIAL);
        assertThat(three.disk().listDirectories(SNAPSHOTS.resolve("set-aside"))).isEmpty();

        three.disk().capacityBytes(Long.MAX_VALUE);
        group.awaitRepair(three, LIVE);
        assertThat(three.linesIn(three.folders().getFirst())).isEqualTo(TRIAL);
    }

    @Test
    void databaseThatCannotBeSavedStays() throws IOException {
        Group group = new Group(Kind.DIRECTORY).besideTrial();
        Peer three = group.peer(3);
        three.file.afterSave = _ -> {
            throw new IOException("the database is not open");
        };
        group.pass(30);

        assertThat(three.problems(GroupProblem.SAVE_FAILED)).contains("the database is not open");
        assertThat(three.lines.get()).isEqualTo(TRIAL);
    }

    @Test
    void bothMembersReportThatTheLeaderCannotSave() throws IOException {
        Group group = new Group(Kind.STORAGE).besideTrial();
        group.peers.subList(0, 2).forEach(peer -> peer.disk().capacityBytes(16 << 20));
        group.pass(25);

        Peer leader = group.peer(group.peer(1).node().status().leader());
        assertThat(leader.problems(GroupProblem.SAVE_FAILED))
                .contains("another member waits for a snapshot");
        assertThat(group.peer(3).problems(GroupProblem.NO_PROGRESS))
                .contains("the repair needs a snapshot", "leader " + leader.id);

        leader.disk().capacityBytes(Long.MAX_VALUE);
        group.awaitRepair(group.peer(3), LIVE);
    }

    private static List<String> lines(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static List<String> concat(List<String> first, List<String> second) {
        List<String> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }

    /** Three members with one kind of state machine. */
    private final class Group {
        final Cluster cluster = new Cluster(3, builder -> builder);
        final List<Peer> peers = new ArrayList<>();
        final Kind kind;

        Group(Kind kind) throws IOException {
            this.kind = kind;
            Path files = Files.createTempDirectory(home, "group");
            for (long id = 1; id <= 3; id++) {
                peers.add(new Peer(this, id, new LineFile(files.resolve("lines" + id))));
            }
        }

        /** Begins the group, and makes {@code lines} durable in each member's state. */
        Group install(List<String> lines) throws IOException {
            startAll();
            write(1, lines);
            peers.forEach(peer -> cluster.result(peer.node().takeSnapshot()));
            return this;
        }

        /** After a trial run, all is deleted but the state of member 3. The others begin the group again, and member 3 has just started. */
        Group besideTrial() throws IOException {
            install(TRIAL);
            peers.forEach(Peer::stop);
            peer(3).lose(WAL);
            for (Peer peer : peers.subList(0, 2)) {
                peer.wipe();
                peer.open().declareNew(1);
                peer.startGroup(NEW);
            }
            write(1, LIVE);
            peer(3).start();
            return this;
        }

        /** Members 1 and 2 begin with the line "first". Member 3, whose host has lost data before, begins with {@code third}. */
        Group createAfterALoss(String third) throws IOException {
            peer(3).open();
            peer(3).stop();
            peer(3).disk().create(WAL.resolve("lost-data")).close();
            for (Peer peer : peers) {
                RaftHost host = peer.open();
                host.create(cluster.config(host, 1, NEW), 0,
                        firstState(peer.id == 3 ? third : "first"));
                peer.startGroup(NEW);
            }
            write(1, LIVE);
            return this;
        }

        private StateWriter firstState(String line) throws IOException {
            if (kind == Kind.DIRECTORY) {
                Path files = Files.createTempDirectory(home, "first");
                new LineFile(Files.writeString(files.resolve("lines"), line + "\n"))
                        .link(files.resolve("save"));
                return DirectoryStateMachine.firstState(files.resolve("save"));
            }
            if (kind != Kind.MEMORY) {
                var journal = new DiskJournal(new MemoryDisk());
                journal.lines.add(line);
                return journal.snapshot();
            }
            return out -> {
                var data = new DataOutputStream(out);
                data.writeInt(1);
                data.writeUTF(line);
                data.flush();
            };
        }

        void startAll() throws IOException {
            for (Peer peer : peers) {
                peer.start();
            }
        }

        void write(long id, List<String> lines) {
            pass(5);
            lines.forEach(line -> cluster.succeed(peer(id).node().propose(Bytes.utf8(line))));
            pass(2);
        }

        void awaitRepair(Peer peer, List<String> lines) {
            cluster.loops.runUntil(() -> peer.node().status().votes(), Cluster.LONG);
            pass(3);
            assertThat(peer.node().details().problems()).isEmpty();
            assertThat(peer.lines.get()).isEqualTo(lines);
            assertThat(peer.node().status().votes()).isTrue();
        }

        Peer stopAndWipe(long id) throws IOException {
            peer(id).stop();
            peer(id).wipe();
            return peer(id);
        }

        void pass(int seconds) {
            cluster.loops.runFor(Duration.ofSeconds(seconds));
        }

        Peer peer(long id) {
            return peers.get((int) id - 1);
        }
    }

    /** A member, over all its restarts. */
    private final class Peer {
        final Group group;
        final long id;
        final LineFile file;
        Supplier<List<String>> lines = List::of;
        private @Nullable RaftHost host;
        private @Nullable RaftNode<Integer> node;

        Peer(Group group, long id, LineFile file) {
            this.group = group;
            this.id = id;
            this.file = file;
        }

        RaftHost open() throws IOException {
            host = group.cluster.open(id);
            return host;
        }

        void start() throws IOException {
            open();
            startGroup(NEW);
        }

        void startGroup(GroupStart how) throws IOException {
            node = host().start(group.cluster.config(host(), 1, how), machine());
        }

        private StateMachine<Integer> machine() {
            return switch (group.kind) {
                case MEMORY -> {
                    var journal = new Journal();
                    lines = journal::lines;
                    yield journal;
                }
                case STORAGE, STORAGE_WITH_FILES -> {
                    var journal = new DiskJournal(disk());
                    journal.takesFiles = group.kind == Kind.STORAGE_WITH_FILES;
                    lines = () -> List.copyOf(journal.lines);
                    yield journal;
                }
                case DIRECTORY -> {
                    lines = file::lines;
                    yield new DirectoryStateMachine<>(file);
                }
            };
        }

        void stop() {
            group.cluster.result(host().closeAsync());
        }

        void restart() throws IOException {
            stop();
            start();
        }

        void crash() {
            disk().crash();
            host().network().close();
            stop();
            disk().restart(Tear.LOSE_ALL);
        }

        void wipe() throws IOException {
            group.cluster.disks.put(id, MemoryDisk.withWindowsRules());
            Files.deleteIfExists(file.file);
        }

        void lose(Path directory) throws IOException {
            for (String name : disk().list(directory)) {
                disk().vanish(directory.resolve(name));
            }
        }

        List<SetAside.Folder> folders() throws IOException {
            return SetAside.in(disk(), SNAPSHOTS).list();
        }

        /** The lines that an operator finds in {@code folder}: in the application's own files, or with a host on a copy of it. */
        List<String> linesIn(SetAside.Folder folder) throws IOException {
            Path saved = folder.path().resolve("state").resolve(LineFile.NAME);
            if (disk().exists(saved)) {
                return read(saved).toUtf8().lines().toList();
            }
            Peer reader = new Group(group.kind).peer(id);
            copy(folder.path(), reader.disk(), Path.of("/member"));
            reader.open();
            reader.startGroup(JOIN);
            reader.group.pass(1);
            return reader.lines.get();
        }

        /** The snapshots, the saves and the state machine's own storage. */
        Map<Path, Bytes> dataFiles() throws IOException {
            Map<Path, Bytes> files = new TreeMap<>();
            collect(SNAPSHOTS, files);
            collect(DiskJournal.DIRECTORY, files);
            return files;
        }

        private void collect(Path directory, Map<Path, Bytes> files) throws IOException {
            for (String name : disk().list(directory)) {
                files.put(directory.resolve(name), read(directory.resolve(name)));
            }
            for (String name : disk().listDirectories(directory)) {
                collect(directory.resolve(name), files);
            }
        }

        private void copy(Path from, MemoryDisk target, Path to) throws IOException {
            target.createDirectories(to);
            for (String name : disk().list(from)) {
                try (DiskFile copy = target.create(to.resolve(name))) {
                    copy.write(read(from.resolve(name)).asByteBuffer(), 0);
                }
            }
            for (String name : disk().listDirectories(from)) {
                copy(from.resolve(name), target, to.resolve(name));
            }
        }

        private Bytes read(Path path) throws IOException {
            try (DiskFile stored = disk().open(path)) {
                byte[] content = new byte[(int) stored.bytes()];
                stored.read(ByteBuffer.wrap(content), 0);
                return Bytes.wrap(content);
            }
        }

        String problems(String kind) {
            return node().details().problems().stream().filter(one -> one.kind().equals(kind))
                    .map(GroupProblem::explanation).collect(Collectors.joining("\n"));
        }

        MemoryDisk disk() {
            return group.cluster.disk(id);
        }

        RaftHost host() {
            return requireNonNull(host);
        }

        RaftNode<Integer> node() {
            return requireNonNull(node);
        }
    }
}
