// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Without its log, a host never empties the application's database, rolls it back, or restores an export over it. */
@Tag("slow")
class OwnDataTest {
    private final Path home;

    OwnDataTest(@TempDir Path home) {
        this.home = home;
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void databasesOutlastTheLossOfAllHostDirectories(boolean tellsOfData,
            boolean createsAtEachStart)
            throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            group.write("a");
            group.assertAllHave("a");
            group.peers.forEach(Peer::stop);
            for (Peer peer : group.peers) {
                Files.move(peer.directory(), home.resolve("lost" + peer.id));
                peer.state.tellsOfData = tellsOfData;
                peer.open();
                if (createsAtEachStart) {
                    assertThat(peer.host().create(peer.config(1).build(), 0)).isTrue();
                }
                peer.start();
            }
            group.pass(30);

            for (Peer peer : group.peers) {
                assertThat(peer.state.lines()).containsExactly("a");
                assertThat(peer.node().status().leader()).isZero();
                assertThat(peer.problems(GroupProblem.NO_STATE)).contains("DirectoryState.hasData");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneMemberThatKeepsOnlyItsDatabaseIsRepaired(boolean tellsOfData) throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            group.write("a");
            group.assertAllHave("a");
            Peer wiped = group.peers.getFirst();
            wiped.stop();
            group.pass(5);
            group.write("b");
            Files.move(wiped.directory(), home.resolve("lost"));
            wiped.state.tellsOfData = tellsOfData;

            wiped.open().start();

            assertThat(wiped.state.lines()).containsExactly("a");
            group.assertAllHave("a", "b");
            group.await(() -> wiped.node().status().votes());
            assertThat(wiped.node().details().problems()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void databasesAreNotRolledBackToASaveWithoutItsLog(boolean tellsOfData, boolean hasSaved)
            throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            group.write("a");
            group.assertAllHave("a");
            if (hasSaved) {
                group.peers.forEach(Peer::save);
            }
            group.write("b");
            group.assertAllHave("a", "b");
            group.peers.forEach(Peer::stop);
            for (Peer peer : group.peers) {
                peer.loseLog();
                peer.state.tellsOfData = tellsOfData;
                peer.open().start();
            }
            group.pass(30);

            assertThat(group.peers).allSatisfy(
                    peer -> assertThat(peer.state.lines()).containsExactly("a", "b"));
        }
    }

    /* The volumes' marker cannot reveal this. */
    @Test
    void onlyVoterWithAnOlderLogKeepsItsDatabaseUntilTheLogIsBack() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            Path log = only.directory().resolve("wal");
            only.stop();
            ForeignSnapshotsTest.copy(log, home.resolve("older"));
            only.open().start();
            group.write("a");
            only.save();
            group.write("b");
            only.stop();
            Files.move(log, home.resolve("right"));
            Files.move(home.resolve("older"), log);

            assertThatThrownBy(only::restart).hasMessageContaining("do not match");
            assertThat(only.state.lines()).containsExactly("a", "b");

            only.stop();
            Files.move(log, home.resolve("older"));
            Files.move(home.resolve("right"), log);
            only.open().start();
            group.write("c");
            group.assertAllHave("a", "b", "c");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "3, true", "3, false"})
    void stateThatCannotTellBeginsOnceItCanOrIsDeclaredNew(int size, boolean declares)
            throws IOException {
        try (var group = new DirectoryGroup(home, 0, MemoryDisk::new)) {
            while (group.peers.size() < size) {
                group.add(GroupStart.NEW).open().state.tellsOfData = false;
            }
            for (Peer peer : group.peers) {
                if (size == 1) {
                    assertThatThrownBy(peer::start).isInstanceOf(IOException.class)
                            .hasMessageContaining("Implement DirectoryState.hasData in "
                                    + LineFile.class.getName());
                } else {
                    peer.start();
                }
            }
            group.pass(30);
            assertThat(group.peers).allSatisfy(peer -> assertThat(peer.state.file).doesNotExist());

            for (Peer peer : group.peers) {
                peer.stop();
                peer.open();
                peer.state.tellsOfData = !declares;
                assertThat(!declares || peer.host().declareNew(1)).isTrue();
                peer.start();
            }

            group.write("a");
            group.peers.getFirst().restart();
            group.assertAllHave("a");
        }
    }

    @Test
    void existingDatabaseIsImportedAsTheRefusalSays() throws IOException {
        try (var group = new DirectoryGroup(home, 0, FileDisk::new)) {
            Peer only = group.add(GroupStart.NEW).open();
            Files.writeString(only.state.file, "old\n");
            assertThat(only.host().declareNew(1)).isTrue();
            assertThatThrownBy(only::start).hasMessageContaining("firstState");
            assertThat(only.state.lines()).containsExactly("old");

            only.state.link(home.resolve("first"));
            assertThat(only.host().create(only.config(1).build(), 0,
                    DirectoryStateMachine.firstState(home.resolve("first")))).isTrue();
            assertThatThrownBy(only::start).hasMessageContaining("move the state's own files away");
            Files.move(only.state.file, home.resolve("away"));
            only.start();

            group.write("new");
            group.assertAllHave("old", "new");
        }
    }

    @Test
    void newGroupOfEmptyMembersDoesNotOverwriteAFoundersDatabase() throws IOException {
        try (var group = new DirectoryGroup(home, 0, MemoryDisk::new)) {
            Peer used = group.add(GroupStart.NEW);
            group.add(GroupStart.NEW);
            group.add(GroupStart.NEW);
            Files.writeString(used.state.file, "old\n");
            for (Peer peer : group.peers) {
                peer.open().start();
            }
            group.pass(30);
            for (Peer empty : group.peers.subList(1, 3)) {
                assertThat(empty.problems(GroupProblem.FOUNDER_MISSING))
                        .as("the database may be the last copy of a group")
                        .contains("members 1 have not");
                empty.stop();
                empty.open().host().declareNew(1);
                empty.start();
            }
            group.write("new");
            group.pass(30);
            used.restart();
            group.pass(30);

            assertThat(used.state.lines()).containsExactly("old");
            assertThat(used.problems(GroupProblem.NO_STATE)).contains("hasData returns true");

            used.start = GroupStart.JOIN;
            used.restart();
            group.pass(30);
            group.assertAllHave("new");
        }
    }

    /* The state reports data as soon as a load has created its file, as a database with a file CURRENT does. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void crashAtAnyStepOfAFirstStartNeedsNoOperator(boolean hasFirstState, boolean keepsUnforced)
            throws IOException {
        Path first = home.resolve("first");
        new LineFile(Files.writeString(home.resolve("old"), "old\n")).link(first);
        boolean hasCrashed = true;
        for (int step = 1; hasCrashed; step++) {
            try (var group = new DirectoryGroup(Files.createDirectory(home.resolve("step" + step)),
                    0, MemoryDisk::new)) {
                Peer only = group.add(GroupStart.NEW).open();
                only.state.countsEmptyFile = true;
                only.memory().crashAt(only.memory().operations() + step);
                try {
                    begin(only, hasFirstState, first);
                    hasCrashed = false;
                } catch (IOException _) {
                    assertThat(only.memory().isCrashed()).isTrue();
                }
                only.memory().crashAt(Long.MAX_VALUE);
                only.crash(keepsUnforced ? Tear.KEEP_ALL : Tear.LOSE_ALL);

                begin(only.open(), hasFirstState, first);

                group.write("a");
                assertThat(only.state.lines()).hasSize(hasFirstState ? 2 : 1).endsWith("a");
            }
        }
    }

    private static void begin(Peer peer, boolean hasFirstState, Path first) throws IOException {
        if (hasFirstState) {
            peer.host().create(peer.config(1).build(), 0, DirectoryStateMachine.firstState(first));
        }
        peer.start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void exportIsRestoredOnlyOntoEmptyStorage(boolean tellsOfData) throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            Path export = home.resolve("export");
            group.write("a");
            group.result(only.node().export(export));
            group.write("b");
            only.stop();
            only.clusterId = 8;
            only.open().state.tellsOfData = tellsOfData;

            for (int call = 1; call <= 2; call++) {
                assertThatThrownBy(
                        () -> only.host().startFrom(export, only.config(1).build(), only.machine()))
                        .hasMessageContainingAll("would replace the data", "hasData");
            }
            assertThat(only.state.lines()).containsExactly("a", "b");

            Files.move(only.state.file, home.resolve("away"));
            only.state.tellsOfData = true;
            only.host().startFrom(export, only.config(1).build(), only.machine());
            assertThat(only.state.lines()).containsExactly("a");
        }
    }

    @Test
    void exportDoesNotReplaceAStateThatStoresItsPosition() throws IOException {
        Hosts hosts = new Hosts(1);
        Path export = Path.of("/backup/export");
        Journal live = new Journal().keepState();
        hosts.start(1, config(1, GroupStart.NEW, 1), live);
        hosts.write(1, 1, "a");
        hosts.cluster.result(hosts.node(1, 1).export(export));
        hosts.write(1, 1, "b");
        hosts.crash(1);
        hosts.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/new"));

        assertThatThrownBy(
                () -> hosts.open(1).startFrom(export, config(1, GroupStart.NEW, 1), live))
                .hasMessageContaining("Restore onto empty storage");

        assertThat(live.lines()).containsExactly("a", "b");
    }
}
