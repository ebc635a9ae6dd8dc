// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host keeps data that may be the last copy. */
@Tag("slow")
class LastCopyTest {
    private static final Path SNAPSHOTS = Path.of("/member/snap");
    private static final Path LOG = Path.of("/member/wal");
    private static final Path EXPORT = Path.of("/backup/export");
    /** Enough for a snapshot, and some entries after it. */
    private static final String[] LINES = IntStream.range(0, 15).mapToObj(i -> "line " + i)
            .toArray(String[]::new);

    private final Hosts hosts = new Hosts(3);
    private final MemoryDisk disk = hosts.cluster.disk(1);

    LastCopyTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void droppedGroupIsListedAndRepaired(boolean hasSnapshot) throws IOException {
        hosts.begin(9, 1, 2, 3);
        hosts.begin(1, 1, 2, 3);
        String[] lines = hasSnapshot ? LINES : new String[]{"one"};
        write(lines);
        dropLog();

        assertThat(hosts.host(1).groups()).extracting(HostedGroup::group).containsExactly(1L, 9L);
        hosts.startStored(1);

        hosts.awaitLines(1, 1, lines);
        hosts.awaitVote(1, 1);
        hosts.stop(1, 1);
        hosts.host(1).discard(1);
        assertThat(hosts.host(1).groups()).extracting(HostedGroup::group).containsExactly(9L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void droppedOnlyVoterKeepsItsSnapshotAndCanExportIt(boolean isAsListed) throws IOException {
        shrinkToOne();
        write(LINES);
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        dropLog();

        assertThatThrownBy(() -> hosts.host(1).create(config(1, NEW, 1), 1))
                .hasMessageContaining("may be the last copy");
        hosts.start(1, isAsListed
                ? Hosts.options(hosts.host(1).groups().get(0).config())
                : config(1, NEW, 1, 2, 3));
        hosts.pause();

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isNotEmpty();
        assertThat(hosts.exportedLines(1, 1)).containsExactly(LINES);
    }

    @Test
    void logsStayIfAllMembersStartWithoutTheirStates() throws IOException {
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        MemoryDisk before = disk.copy();
        for (long id = 1; id <= 3; id++) {
            restartWithout(id, SNAPSHOTS);
        }
        hosts.begin(1, 1, 2, 3);
        hosts.cluster.loops.runFor(Duration.ofSeconds(30));

        putSnapshotsBack(before);
        hosts.startStored(1);

        assertThat(hosts.exportedLines(1, 1)).containsExactly(LINES);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 8, 10, 12, 14, 16, 100})
    void leaderReplacesALogWithoutItsStateDespiteACrash(int step) throws IOException {
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        restartWithout(1, SNAPSHOTS);
        hosts.startStored(1);
        disk.crashAt(disk.operations() + step);
        hosts.pause();

        hosts.crash(1);
        hosts.open(1);
        hosts.start(1, config(1, JOIN, 1, 2, 3));

        hosts.awaitLines(1, 1, LINES);
        hosts.awaitVote(1, 1);
    }

    @Test
    void onlyVoterGoesOnOnceItsStateIsBack() throws IOException {
        shrinkToOne();
        write(LINES);
        MemoryDisk before = disk.copy();
        restartWithout(1, SNAPSHOTS);
        assertThatThrownBy(() -> hosts.startStored(1)).hasMessageContaining("put back the state");

        putSnapshotsBack(before);
        hosts.startStored(1);

        hosts.awaitLines(1, 1, LINES);
        hosts.write(1, 1, "more");
    }

    @Test
    void creationAfterTheLossOfTheLogKeepsTheSnapshots() throws IOException {
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        List<String> snapshots = DataFiles.in(disk, SNAPSHOTS);
        restartWithout(1, LOG);

        assertThat(hosts.host(1).create(config(1, NEW, 1, 2, 3), 0)).isFalse();
        assertThatThrownBy(() -> hosts.host(1).create(config(1, NEW, 1, 2, 3), 1))
                .hasMessageContaining("use a different group number");
        assertThat(hosts.host(1).create(config(2, NEW, 1, 2, 3), 1)).isTrue();

        assertThat(DataFiles.in(disk, SNAPSHOTS)).isNotEmpty().isEqualTo(snapshots);
        hosts.start(1, config(1, NEW, 1, 2, 3));
        hosts.awaitLines(1, 1, LINES);
    }

    @Test
    void corruptSnapshotsStillShowThatAGroupHasRun() throws IOException {
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        List<String> setAside = corrupt(SNAPSHOTS);
        restartWithout(1, LOG);

        assertThat(hosts.host(1).create(config(1, NEW, 1, 2, 3), 0)).isFalse();
        assertThat(hosts.host(1).declareNew(1)).isFalse();
        assertThatThrownBy(() -> hosts.host(1).create(config(1, NEW, 1, 2, 3), 1))
                .hasMessageContaining("may be the last copy");
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isEqualTo(setAside);

        hosts.host(1).destroy(1);
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isEmpty();
        assertThat(hosts.host(1).create(config(1, NEW, 1, 2, 3), 1)).isTrue();
    }

    @Test
    void onlyVoterDoesNotBeginAgainBesideItsCorruptSnapshots() throws IOException {
        hosts.begin(1, 1);
        write(LINES);
        List<String> setAside = corrupt(SNAPSHOTS);
        restartWithout(1, LOG);

        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1)))
                .hasMessageContaining("has run before, but its log is gone");
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isEqualTo(setAside);

        hosts.host(1).destroy(1);
        hosts.host(1).declareNew(1);
        hosts.begin(1, 1);
        hosts.write(1, 1, "anew");
    }

    @Test
    void corruptSnapshotCountsAlthoughItsNewNameIsNotSynced() throws IOException {
        hosts.begin(1, 1);
        write("old");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        corrupt(SNAPSHOTS);
        restartWithout(1, LOG);
        disk.faults((call, path) -> call == DiskCall.SYNC_DIRECTORY && path.equals(SNAPSHOTS)
                ? Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING))
                : Optional.empty());
        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1))).hasMessageContaining("EIO");
        disk.faults(DiskFaults.NONE);

        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1)))
                .hasMessageContaining("its log is gone");
    }

    @Test
    void onlyVoterWithoutItsLogDoesNotServeItsSnapshotButCanExportIt() throws IOException {
        hosts.begin(1, 1);
        write("old");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        write("only in the log");
        restartWithout(1, LOG);
        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1)))
                .hasMessageContainingAll("its log is gone", "GroupStart.JOIN, and export");

        hosts.start(1, config(1, JOIN, 1));
        hosts.pause();

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.exportedLines(1, 1)).containsExactly("old");
    }

    @Test
    void creationKeepsTheStateOfARecoveredGroup() throws IOException {
        hosts.begin(1, 1, 2, 3);
        write("old");
        hosts.crash(2);
        hosts.crash(3);
        hosts.pause();
        RecoveryPlan plan = hosts.cluster.result(hosts.node(1, 1).planRecovery());
        hosts.stop(1, 1);
        hosts.host(1).recover(plan);
        hosts.start(1, config(1, NEW, 1));
        hosts.pause();
        restartWithout(1, LOG);
        List<String> snapshots = DataFiles.in(disk, SNAPSHOTS);

        assertThat(hosts.host(1).create(config(1, NEW, 1), 0)).isFalse();

        assertThat(DataFiles.in(disk, SNAPSHOTS)).isNotEmpty().isEqualTo(snapshots);
    }

    @Test
    void onlyVoterDoesNotFallBackToItsInitialState() throws IOException {
        hosts.host(1).create(config(1, NEW, 1), 0, new Journal().snapshot());
        hosts.begin(1, 1);
        write("acknowledged");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        assertThat(DataFiles.in(disk, SNAPSHOTS)).hasSize(2);
        disk.flipBit(SNAPSHOTS.resolve(DataFiles.in(disk, SNAPSHOTS).get(1)), 40, 0);
        restartWithout(1, LOG);

        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1)))
                .hasMessageContaining("its log is gone");
    }

    @Test
    void onlyVoterDoesNotStartEmptyBesideItsCorruptInitialState() throws IOException {
        hosts.host(1).create(config(1, NEW, 1), 0, new Journal().snapshot());
        hosts.begin(1, 1);
        write("acknowledged");
        corrupt(SNAPSHOTS);
        restartWithout(1, LOG);

        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1)))
                .hasMessageContaining("its log is gone");
    }

    @Test
    void snapshotsThatComeBackAfterADestructionNeedAnotherOne() throws IOException {
        hosts.begin(1, 1);
        write(LINES);
        MemoryDisk before = disk.copy();
        hosts.destroy(1, 1);
        putSnapshotsBack(before);
        assertThatThrownBy(() -> hosts.start(1, config(1, NEW, 1))).isInstanceOf(IOException.class)
                .hasMessageContaining("destroy the group again");

        hosts.host(1).destroy(1);

        hosts.begin(1, 1);
        hosts.write(1, 1, "anew");
        hosts.awaitLines(1, 1, "anew");
    }

    @ParameterizedTest
    @EnumSource(GroupStart.class)
    void olderLogKeepsTheSnapshotsOfALaterGeneration(GroupStart start) throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.pause();
        hosts.destroy(1, 1, 2, 3);
        MemoryDisk older = disk.copy();
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        List<String> snapshots = DataFiles.in(disk, SNAPSHOTS);
        hosts.crash(1);
        for (String name : disk.list(LOG)) {
            disk.vanish(LOG.resolve(name));
        }
        for (String name : older.list(LOG)) {
            disk.putBack(LOG.resolve(name), older);
        }
        hosts.open(1);

        assertThatThrownBy(() -> hosts.start(1, config(1, start, 1, 2, 3)))
                .hasMessageContainingAll("may be the last copy", "discard the group");
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isNotEmpty().isEqualTo(snapshots);

        hosts.host(1).discard(1);
        hosts.start(1, config(1, JOIN, 1, 2, 3));
        hosts.awaitLines(1, 1, LINES);
        hosts.awaitVote(1, 1);
    }

    @Test
    void droppedGroupKeepsItsCorruptSnapshotsWhenItJoins() throws IOException {
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        dropLog();
        disk.vanish(Path.of("/member/damaged/1-17.entries"));
        List<String> setAside = corrupt(SNAPSHOTS);
        assertThatThrownBy(() -> hosts.host(1).create(config(1, NEW, 1, 2, 3), 1))
                .hasMessageContaining("may be the last copy");

        hosts.start(1, config(1, JOIN, 1, 2, 3));

        hosts.awaitLines(1, 1, LINES);
        assertThat(DataFiles.in(disk, SNAPSHOTS)).containsAll(setAside);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false"})
    void exportDoesNotReplaceTheSnapshotsOfAGroupThatHasRunFromIt(boolean hasLaterSnapshot,
            boolean areCorrupt) throws IOException {
        hosts.begin(1, 1);
        write("old");
        hosts.cluster.result(hosts.node(1, 1).export(EXPORT));
        hosts.crash(1);
        hosts.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/new"));
        RaftNode<Integer> node = hosts.open(1).startFrom(EXPORT, config(1, NEW, 1), new Journal());
        hosts.pause();
        hosts.cluster.succeed(node.propose(Journal.line("new")));
        if (hasLaterSnapshot) {
            hosts.cluster.result(node.takeSnapshot());
        }
        restartWithout(1, Path.of("/new/wal"));
        List<String> snapshots = areCorrupt
                ? corrupt(Path.of("/new/snap"))
                : DataFiles.in(disk, Path.of("/new/snap"));

        assertThatThrownBy(() -> hosts.host(1).startFrom(EXPORT, config(1, NEW, 1), new Journal()))
                .hasMessageContaining("may be the last copy");
        assertThat(DataFiles.in(disk, Path.of("/new/snap"))).isEqualTo(snapshots);
    }

    /* An operator has put the snapshot back after a failed restore. */
    @Test
    void markOfARestoreDoesNotCoverAnotherGroupsSnapshot() throws IOException {
        hosts.begin(1, 1);
        hosts.cluster.result(hosts.node(1, 1).export(EXPORT));
        hosts.crash(1);
        hosts.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/new"));
        hosts.open(1);
        hosts.begin(1, 1);
        write("new");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        restartWithout(1, Path.of("/new/wal"));
        Path saves = Path.of("/new/snap/0000000000000001.saves");
        disk.createDirectories(saves);
        disk.create(saves.resolve("restoring")).close();

        assertThatThrownBy(() -> hosts.host(1).startFrom(EXPORT, config(1, NEW, 1), new Journal()))
                .hasMessageContaining("may be the last copy");
    }

    @ParameterizedTest
    @ValueSource(strings = {".wal", ".snap", "wal/member"})
    void errorsOfTheDiskRefuseTheStartAndChangeNothing(String ending) throws IOException {
        hosts.begin(1, 1, 2, 3);
        write(LINES);
        hosts.crash(2);
        hosts.crash(3);
        hosts.crash(1);
        failCallsFor(ending);
        assertThatThrownBy(() -> hosts.open(1).start(config(1, NEW, 1, 2, 3), new Journal()))
                .hasMessageContaining("EIO");
        hosts.cluster.peers(1).close();
        hosts.crash(1);

        disk.faults(DiskFaults.NONE);
        for (long id = 1; id <= 2; id++) {
            hosts.open(id);
            hosts.startStored(id);
        }

        hosts.awaitLines(1, 1, LINES);
        hosts.write(1, 1, "with the vote of member 1");
    }

    @Test
    void damagedLogStaysIfTheHostCannotReadWhetherItVotesAlone() throws IOException {
        shrinkToOne();
        write(LINES);
        hosts.crash(1);
        disk.flipBit(LOG.resolve("0000000000000001.wal"), 0, 0);
        failCallsFor(".peers");

        assertThatThrownBy(() -> hosts.open(1)).isInstanceOf(IOException.class);
        assertThat(disk.list(LOG)).noneMatch(name -> name.endsWith(".damaged"));
    }

    private void shrinkToOne() throws IOException {
        hosts.begin(1, 1, 2, 3);
        for (long id = 2; id <= 3; id++) {
            hosts.done(hosts.lead(1, 1).membership().remove(id));
            hosts.destroy(1, id);
        }
    }

    private void write(String... lines) {
        for (String line : lines) {
            hosts.write(1, 1, line);
        }
        hosts.pause();
    }

    /** Leaves on host 1 what an earlier release left of a group with an unreadable entry. */
    private void dropLog() throws IOException {
        hosts.stop(1, 1);
        MemoryDisk before = disk.copy();
        hosts.host(1).discard(1);
        putSnapshotsBack(before);
        disk.create(Path.of("/member/damaged/1-17.entries")).close();
    }

    /** Corrupts all snapshots, and returns the names that they will get. */
    private List<String> corrupt(Path directory) throws IOException {
        List<String> names = DataFiles.in(disk, directory);
        assertThat(names).isNotEmpty();
        for (String name : names) {
            disk.flipBit(directory.resolve(name), 40, 0);
        }
        return names.stream().map(name -> name + ".broken").toList();
    }

    private void putSnapshotsBack(MemoryDisk before) throws IOException {
        hosts.crash(1);
        for (String name : DataFiles.in(before, SNAPSHOTS)) {
            disk.putBack(SNAPSHOTS.resolve(name), before);
        }
        hosts.open(1);
    }

    private void restartWithout(long id, Path directory) throws IOException {
        hosts.crash(id);
        for (String name : DataFiles.in(hosts.cluster.disk(id), directory)) {
            hosts.cluster.disk(id).vanish(directory.resolve(name));
        }
        hosts.open(id);
    }

    private void failCallsFor(String ending) {
        disk.faults((call, path) -> path.toString().endsWith(ending) && call != DiskCall.RENAME
                ? Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING))
                : Optional.empty());
    }
}
