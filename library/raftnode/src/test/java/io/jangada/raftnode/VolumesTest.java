// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.repair.MarkerFiles;
import io.jangada.raftnode.repair.Volumes;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose volumes are missing, late, or from another start. */
@Tag("slow")
class VolumesTest {
    private static final long[] ALL = {1, 2, 3};
    private static final String ZERO = "0000000000000000.marker";

    private final Hosts hosts = new Hosts(3);

    enum Volume {
        LOG("wal"), HOST("snap", "peers"), SNAPSHOTS("snap");

        @SuppressWarnings("ImmutableEnumChecker") // An immutable list.
        private final List<Path> directories;

        Volume(String... names) {
            directories = List.of(names).stream().map(Path.of("/member")::resolve).toList();
        }
    }

    private interface Check {
        void run() throws IOException;
    }

    VolumesTest() throws IOException {}

    @ParameterizedTest
    @EnumSource
    void onlyVoterIsRefusedUntilItsVolumeIsBack(Volume volume) throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "early");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        hosts.write(1, 1, "late");
        MemoryDisk whole = stop(1);
        mount(1, volume, new MemoryDisk());
        long operations = disk(1).operations();

        assertThatIOException().isThrownBy(() -> hosts.open(1)).withMessageContainingAll(
                "do not belong together", "has no marker", "Mount the right volumes");

        assertThat(disk(1).operations()).isEqualTo(operations);
        mount(1, volume, whole);
        start(1, 1);
        hosts.awaitLines(1, 1, "early", "late");
    }

    @ParameterizedTest
    @EnumSource
    void onlyVoterRefusesTheVolumeOfAnotherStart(Volume volume) throws IOException {
        MemoryDisk stray = historyOfAnotherStart(1);
        hosts.begin(1, 1);
        hosts.write(1, 1, "true");
        stop(1);

        mount(1, volume, stray);

        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageContaining("do not belong together");
    }

    @Test
    void onlyVoterRefusesABackupThatWasCopiedOverAnotherHistory() throws IOException {
        MemoryDisk backup = historyOfAnotherStart(1);
        hosts.begin(1, 1);
        hosts.write(1, 1, "used");
        stop(1);

        mount(1, Volume.LOG, backup);
        copy(1, Volume.HOST, backup);

        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageMatching(".*snap has the marker \\w+ and \\w+.*");
    }

    @Test
    void adviceLetsAnOnlyVoterReplayItsLogWithoutItsSnapshots() throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "kept");
        stop(1);
        mount(1, Volume.HOST, new MemoryDisk());
        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageContaining("delete the files *.marker");

        deleteMarkers(1);

        start(1, 1);
        hosts.awaitLines(1, 1, "kept");
    }

    @ParameterizedTest
    @CsvSource({"LOG, false", "HOST, false", "LOG, true", "HOST, true", "SNAPSHOTS, true"})
    void allMembersAreWholeOnceTheirVolumesAreBack(Volume volume, boolean isUpgraded)
            throws IOException {
        hosts.begin(1, ALL);
        hosts.write(1, 1, "kept");
        if (isUpgraded) {
            for (long id : ALL) {
                stop(id);
                deleteMarkers(id);
                start(id, ALL);
            }
        }
        List<MemoryDisk> whole = List.of(stop(1), stop(2), stop(3));
        for (long id : ALL) {
            mount(id, volume, new MemoryDisk());
        }
        for (int boot = 0; boot < 2; boot++) {
            for (long id : ALL) {
                start(id, ALL);
            }
            hosts.pause();
            for (long id : ALL) {
                assertThat(hosts.node(id, 1).status().votes()).isFalse();
                assertThat(explanations(id)).anyMatch(text -> text.contains("has no marker"));
                stop(id);
            }
        }

        for (long id : ALL) {
            mount(id, volume, whole.get((int) id - 1));
            start(id, ALL);
        }

        hosts.write(1, 1, "next");
        for (long id : ALL) {
            hosts.awaitVote(id, 1);
            hosts.awaitLines(id, 1, "kept", "next");
        }
    }

    @ParameterizedTest
    @EnumSource
    void memberIsRepairedAndAgainWhenItsHiddenVolumeReturns(Volume volume) throws IOException {
        hosts.begin(1, ALL);
        hosts.write(1, 1, "a");
        MemoryDisk hidden = stop(3);
        mount(3, volume, new MemoryDisk());

        start(3, ALL);
        hosts.awaitVote(3, 1);
        hosts.write(3, 1, "b");
        stop(3);
        assertThat(mismatch(disk(3))).isEmpty();

        mount(3, volume, hidden);
        assertThat(mismatch(disk(3))).isPresent();
        start(3, ALL);
        assertThat(hosts.journal(3, 1).lines()).isEmpty();
        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "a", "b");
        assertThat(mismatch(stop(3))).isEmpty();
    }

    /* Both histories have the same terms, and the true log reaches the stray state. Only the marker tells them apart. */
    @Test
    void logIsNotAppliedToTheStateOfAnotherStart() throws IOException {
        Journal stray = new Journal().keepState();
        MemoryDisk strayDisk = historyOfAnotherStart(stray, ALL);
        hosts.begin(1, ALL);
        hosts.write(1, 1, "true");
        hosts.write(1, 1, "later");
        hosts.awaitLines(3, 1, "true", "later");
        stop(3);
        mount(3, Volume.HOST, strayDisk);

        hosts.open(3);
        hosts.start(3, config(1, NEW, ALL), stray);

        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "true", "later");
    }

    @Test
    void repairOfOneGroupKeepsTheOtherGroupsLogFromItsState() throws IOException {
        hosts.begin(1, ALL);
        hosts.begin(2, ALL);
        hosts.write(1, 1, "a");
        hosts.write(3, 2, "b");
        hosts.write(3, 2, "c");
        stop(3);
        mount(3, Volume.HOST, new MemoryDisk());
        start(3, ALL);
        hosts.awaitVote(3, 1);
        hosts.stop(2, 2);
        assertThat(mismatch(stop(3))).isEmpty();

        start(3, ALL);
        hosts.start(3, config(2, NEW, ALL));
        hosts.awaitVote(3, 1);

        assertThat(hosts.node(3, 2).status().votes()).isFalse();
        assertThat(hosts.journal(3, 2).lines()).isEmpty();
        assertThat(hosts.node(3, 2).details().problems()).map(GroupProblem::explanation)
                .anyMatch(text -> text.contains("a volume with another marker"));
    }

    @ParameterizedTest
    @CsvSource({"2, 3, false", "3, 25, false", "2, 25, true"})
    void lateVolumeCuresTheGroupWhoseRepairHasNotBegun(int lateHosts, int writes,
            boolean isUpgrade) throws IOException {
        runFleet(writes);
        if (isUpgrade) {
            for (long id : ALL) {
                deleteMarkers(id);
            }
        }
        List<MemoryDisk> whole = repairOtherGroupsWithout(Volume.HOST, lateHosts);

        remount(Volume.HOST, whole);

        hosts.write(1, 1, "w" + writes);
        for (long id : ALL) {
            hosts.awaitVote(id, 1);
            hosts.awaitLines(id, 1, lines(writes + 1));
            hosts.awaitVote(id, id + 1);
            hosts.awaitLines(id, id + 1, "other");
            assertThat(mismatch(disk(id))).isEmpty();
        }
    }

    @Test
    void crashWhileAHostTakesItsVolumeBackMixesNothing() throws IOException {
        runFleet(3);
        MemoryDisk whole = repairOtherGroupsWithout(Volume.HOST, 2).getFirst();
        MemoryDisk tied = stop(1);
        for (long id = 2; id <= 5; id++) {
            stop(id);
        }
        mount(1, Volume.HOST, whole);

        crashAtEachWriteOfAnOpen(() -> {
            MemoryDisk crashed = disk(1).copy();
            assertThat(loadedGroups()).containsExactly(1L);

            hosts.cluster.disks.put(1L, crashed);
            mount(1, Volume.HOST, tied);
            assertThat(loadedGroups()).doesNotContain(1L);
        });
    }

    @Test
    void deletedMarkersLetAGroupReplayItsLogAfterAnotherGroupsRepair() throws IOException {
        runFleet(3);
        repairOtherGroupsWithout(Volume.HOST, 3);

        restartWithoutMarkers();

        hosts.write(1, 1, "w3");
        hosts.awaitLines(1, 1, lines(4));
    }

    /* The hosts have voted with other logs, so the returning ones are outdated. */
    @Test
    void lateLogsCanBeRecoveredFromAfterAnotherGroupsRepair() throws IOException {
        runFleet(25);
        remount(Volume.LOG, repairOtherGroupsWithout(Volume.LOG, 3));
        hosts.cluster.loops.runFor(Duration.ofSeconds(30));
        assertThatThrownBy(() -> plan(1)).hasMessageContaining("has a log that ends at");

        restartWithoutMarkers();

        RecoveryPlan plan = plan(1);
        hosts.stop(1, 1);
        hosts.host(1).recover(plan);
        hosts.start(1, config(1, NEW, ALL));
        hosts.awaitLines(1, 1, lines(25));
    }

    @Test
    void recoveryIsRefusedWhileMembersWithoutTheirVolumesHaveLaterEntries() throws IOException {
        hosts.begin(1, ALL);
        hosts.write(3, 1, "early");
        hosts.lead(1, 1);
        stop(3);
        hosts.write(1, 1, "late");
        for (long id = 1; id <= 2; id++) {
            stop(id);
            mount(id, Volume.HOST, new MemoryDisk());
        }
        for (long id : ALL) {
            start(id, ALL);
        }

        assertThatThrownBy(() -> plan(1)).hasMessageContaining("has a log that ends at");
        assertThatThrownBy(() -> plan(3)).hasMessageContaining("members [1, 2] have later entries");

        hosts.stop(1, 1);
        hosts.stop(2, 1);
        assertThat(plan(3).missing()).containsExactly(1L, 2L);
    }

    @Test
    void unusedLogsWithoutLaterEntriesPreventNoRecovery() throws IOException {
        hosts.begin(1, ALL);
        hosts.write(3, 1, "kept");
        hosts.pause();
        for (long id = 1; id <= 2; id++) {
            stop(id);
            mount(id, Volume.HOST, new MemoryDisk());
        }
        start(1, ALL);
        start(2, ALL);

        assertThat(plan(3).missing()).containsExactly(1L, 2L);
    }

    @Test
    void newGroupOnAHostWithoutItsVolumeWaitsUntilItIsDeclaredNew() throws IOException {
        stop(1);
        mount(1, Volume.HOST, new MemoryDisk());
        hosts.open(1);
        hosts.begin(1, 1, 2);
        hosts.pause();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();

        hosts.stop(1, 1);
        assertThat(hosts.host(1).declareNew(1)).isTrue();

        assertThat(mismatch(disk(1))).isEmpty();
        hosts.start(1, config(1, NEW, 1, 2));
        hosts.write(1, 1, "a");
    }

    @Test
    void crashDuringTheFirstStartIsNoLoss() throws IOException {
        stop(1);
        hosts.cluster.disks.put(1L, new MemoryDisk());

        crashAtEachWriteOfAnOpen(() -> assertThat(markerAfterServing()).isNotEqualTo(ZERO));
    }

    @Test
    void crashDuringTheFirstStartAfterAnUpgradeIsNoLoss() throws IOException {
        runOnlyVoterOfAnEarlierRelease();

        crashAtEachWriteOfAnOpen(() -> assertThat(markerAfterServing("kept")).isEqualTo(ZERO));
    }

    @Test
    void lateLogAtTheFirstStartAfterAnUpgradeIsCuredByItsVolume() throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "early");
        hosts.cluster.result(hosts.node(1, 1).takeSnapshot());
        hosts.write(1, 1, "late");
        stop(1);
        deleteMarkers(1);
        MemoryDisk whole = disk(1).copy();
        mount(1, Volume.LOG, new MemoryDisk());

        for (int boot = 0; boot < 2; boot++) {
            assertThatIOException().isThrownBy(() -> start(1, 1))
                    .withMessageContaining("its log is gone");
            stop(1);
        }

        mount(1, Volume.LOG, whole);
        start(1, 1);
        hosts.awaitLines(1, 1, "early", "late");
    }

    @ParameterizedTest
    @CsvSource({"HOST, HOST, true", "HOST, LOG, true", "LOG, LOG, false", "LOG, HOST, false"})
    void volumesThatAreLateAtTheFirstStartsAfterAnUpgradeAreNotForeign(Volume first, Volume second,
            boolean hasSnapshots) throws IOException {
        hosts.begin(1, ALL);
        hosts.write(1, 1, "early");
        if (hasSnapshots) {
            for (long id : ALL) {
                hosts.awaitLines(id, 1, "early");
                hosts.cluster.result(hosts.node(id, 1).takeSnapshot());
            }
        }
        LongStream.of(ALL).forEach(this::stop);
        for (long id : ALL) {
            deleteMarkers(id);
            MemoryDisk hidden = disk(id).copy();
            mount(id, first, new MemoryDisk());
            start(id, ALL);
            stop(id);
            if (second != first) {
                mount(id, first, hidden);
                hidden = disk(id).copy();
                mount(id, second, new MemoryDisk());
            }
            start(id, ALL);
            stop(id);
            mount(id, second, hidden);
        }

        for (long id : ALL) {
            start(id, ALL);
        }

        hosts.write(1, 1, "late");
        hosts.awaitLines(1, 1, "early", "late");
        assertMarked(stop(1));
    }

    @Test
    void onlyVoterNoticesALateSnapshotDirectoryAfterAnUpgrade() throws IOException {
        runOnlyVoterOfAnEarlierRelease();
        start(1, 1);
        MemoryDisk whole = stop(1);
        mount(1, Volume.SNAPSHOTS, new MemoryDisk());
        addStrayFiles(Path.of("/member/snap"));

        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageContaining("snap has no marker");

        mount(1, Volume.SNAPSHOTS, whole);
        assertThat(markerAfterServing("kept")).isEqualTo(ZERO);
    }

    /* The mount point has got the marker, and may have snapshots. Nothing tells the empty volume from a mount point. */
    @Test
    void emptyVolumeThatIsLateAtAnUpgradeNeedsTheOverride() throws IOException {
        MemoryDisk whole = runOnlyVoterOfAnEarlierRelease();
        mount(1, Volume.HOST, new MemoryDisk());
        start(1, 1);
        stop(1);
        mount(1, Volume.HOST, whole);

        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageContaining("delete the files *.marker");

        deleteMarkers(1);
        assertThat(markerAfterServing("kept")).isEqualTo(ZERO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal", "snap", "peers"})
    void strayFilesDoNotMakeANewHostAnUpgradedOne(String directory) throws IOException {
        stop(1);
        hosts.cluster.disks.put(1L, new MemoryDisk());
        addStrayFiles(Path.of("/member", directory));

        assertThat(markerAfterServing()).isNotEqualTo(ZERO);
    }

    @Test
    void onlyVoterWithALateLogAtAnUpgradeIsFirstToldToMountIt() throws IOException {
        MemoryDisk whole = runOnlyVoterOfAnEarlierRelease();
        String advice = ".*?\\. If a volume is not mounted, mount it.*declareNew.*";
        mount(1, Volume.LOG, new MemoryDisk());
        assertThatIOException().isThrownBy(() -> start(1, 1)).withMessageMatching(advice);
        stop(1);

        hosts.cluster.disks.put(1L, whole.copy());
        mount(1, Volume.LOG, new MemoryDisk());
        hosts.open(1);
        stop(1);
        start(1, 1);
        hosts.pause();
        assertThat(explanations(1)).anyMatch(text -> text.matches(advice));

        stop(1);
        mount(1, Volume.LOG, whole);
        assertThat(markerAfterServing("kept")).isEqualTo(ZERO);
    }

    @Test
    void lateLogThatARepairHasReplacedAtAnUpgradeIsRepairedAgain() throws IOException {
        hosts.begin(1, ALL);
        hosts.write(3, 1, "kept");
        hosts.cluster.result(hosts.node(3, 1).takeSnapshot());
        stop(3);
        deleteMarkers(3);
        MemoryDisk hidden = disk(3).copy();
        mount(3, Volume.LOG, new MemoryDisk());
        start(3, ALL);
        hosts.awaitVote(3, 1);
        hosts.write(3, 1, "later");
        stop(3);

        mount(3, Volume.LOG, hidden);
        start(3, ALL);

        hosts.cluster.await(GroupInternals.of(hosts.node(3, 1))::hasLoss, "a loss");
        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "kept", "later");
    }

    @Test
    void crashAtAnyWriteOfARepairLeadsToTheLeadersState() throws IOException {
        boolean hasCrashed = true;
        hosts.begin(1, ALL);
        hosts.write(1, 1, "kept");
        for (long operation = 1; hasCrashed; operation++) {
            stop(3);
            mount(3, Volume.HOST, new MemoryDisk());
            start(3, ALL);
            disk(3).crashAt(disk(3).operations() + operation);
            hosts.cluster.await(() -> disk(3).isCrashed() || hosts.node(3, 1).status().votes(),
                    "a crash or the repair");
            hasCrashed = disk(3).isCrashed();
            hosts.crash(3);

            start(3, ALL);

            hosts.cluster.await(() -> hosts.node(3, 1).status().votes()
                    && hosts.node(3, 1).status().confState().voters().contains(3L), "a vote");
            hosts.awaitLines(3, 1, "kept");
            assertThat(mismatch(disk(3))).isEmpty();
        }
    }

    @Test
    void memberThatAnEarlierReleaseHasRepairedOnANewVolumeKeepsTheWrites() throws IOException {
        hosts.begin(1, ALL);
        hosts.write(3, 1, "kept");
        stop(3);
        deleteMarkers(3, Volume.LOG);

        start(3, ALL);

        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "kept");
        assertThat(mismatch(stop(3))).isEmpty();
    }

    @Test
    void upgradeOnAFullDiskMarksAtALaterStart() throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "kept");
        stop(1);
        deleteMarkers(1);
        disk(1).faults((call, path) -> call == DiskCall.CREATE && path.startsWith("/member/snap")
                ? Optional.of(new DiskFault(DiskError.ENOSPC, DiskFault.Done.NOTHING))
                : Optional.empty());

        start(1, 1);
        hosts.awaitLines(1, 1, "kept");

        stop(1);
        disk(1).faults(DiskFaults.NONE);
        start(1, 1);
        assertMarked(disk(1));
    }

    /** Leaves host 1 with the line "kept", no snapshot and no markers. Returns a copy of its disk. */
    private MemoryDisk runOnlyVoterOfAnEarlierRelease() throws IOException {
        hosts.begin(1, 1);
        hosts.write(1, 1, "kept");
        hosts.pause();
        stop(1);
        deleteMarkers(1);
        assertThat(disk(1).list(Path.of("/member/snap"))).isEmpty();
        return disk(1).copy();
    }

    private void addStrayFiles(Path directory) throws IOException {
        disk(1).createDirectories(directory.resolve("lost+found"));
        disk(1).create(directory.resolve("lost+found/#12")).close();
        disk(1).create(directory.resolve(".keep")).close();
    }

    /** Hosts 1 to 3 have group 1, and each has one more group with hosts 4 and 5. A power cut then stops hosts 1 to 3. */
    private void runFleet(int writes) throws IOException {
        hosts.open(4);
        hosts.open(5);
        hosts.begin(1, ALL);
        for (long id : ALL) {
            hosts.begin(id + 1, id, 4, 5);
            hosts.write(id, id + 1, "other");
        }
        for (String line : lines(writes)) {
            hosts.write(1, 1, line);
        }
        hosts.pause();
        LongStream.of(ALL).forEach(hosts::crash);
    }

    /** The first {@code lateHosts} start without {@code volume}, and only the other groups can repair them. Returns their disks from before. */
    private List<MemoryDisk> repairOtherGroupsWithout(Volume volume, int lateHosts)
            throws IOException {
        List<MemoryDisk> whole = List.of(disk(1).copy(), disk(2).copy(), disk(3).copy());
        for (long id : ALL) {
            if (id <= lateHosts) {
                mount(id, volume, new MemoryDisk());
            }
            startInFleet(id);
        }
        for (long id : ALL) {
            hosts.awaitVote(id, id + 1);
        }
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        return whole.subList(0, lateHosts);
    }

    private void remount(Volume volume, List<MemoryDisk> whole) throws IOException {
        for (int id = 1; id <= whole.size(); id++) {
            stop(id);
            mount(id, volume, whole.get(id - 1));
            startInFleet(id);
        }
    }

    private void restartWithoutMarkers() throws IOException {
        for (long id : ALL) {
            stop(id);
            deleteMarkers(id);
            startInFleet(id);
        }
    }

    private List<String> explanations(long id) {
        return hosts.node(id, 1).details().problems().stream().map(GroupProblem::explanation)
                .toList();
    }

    private void startInFleet(long id) throws IOException {
        start(id, ALL);
        hosts.start(id, config(id + 1, NEW, id, 4, 5));
    }

    /** The groups whose logs host 1 loads when it starts. */
    private List<Long> loadedGroups() throws IOException {
        startInFleet(1);
        List<Long> loaded = Stream.of(1L, 2L)
                .filter(group -> hosts.node(1, group).status().last().index() > 0).toList();
        stop(1);
        return loaded;
    }

    private static String[] lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> "w" + i).toArray(String[]::new);
    }

    private RecoveryPlan plan(long id) {
        return hosts.cluster.result(hosts.node(id, 1).planRecovery());
    }

    /** Opens host 1 on copies of its disk, each time with a later crash. */
    private void crashAtEachWriteOfAnOpen(Check afterwards) throws IOException {
        MemoryDisk before = disk(1).copy();
        for (Tear tear : List.of(Tear.LOSE_ALL, Tear.KEEP_ALL)) {
            boolean hasCrashed = true;
            for (long operation = 1; hasCrashed; operation++) {
                MemoryDisk disk = before.copy();
                hosts.cluster.disks.put(1L, disk);
                disk.crashAt(disk.operations() + operation);
                try {
                    hosts.cluster.result(hosts.open(1).closeAsync());
                } catch (IOException _) {
                    assertThat(disk.isCrashed()).isTrue();
                }
                hasCrashed = disk.isCrashed();
                disk.restart(tear);
                afterwards.run();
            }
        }
    }

    private String markerAfterServing(String... lines) throws IOException {
        start(1, 1);
        hosts.cluster.await(() -> hosts.node(1, 1).status().isLeader(), "a leader");
        hosts.awaitLines(1, 1, lines);
        assertMarked(stop(1));
        return disk(1).list(Path.of("/member/wal")).stream().filter(MarkerFiles::isMarker)
                .findAny().orElseThrow();
    }

    private static void assertMarked(MemoryDisk disk) throws IOException {
        assertThat(mismatch(disk)).isEmpty();
        assertThat(disk.list(Path.of("/member/wal"))).doesNotContain("lost-data")
                .filteredOn(name -> name.contains(".marker")).singleElement().asString()
                .endsWith(".marker").isIn(disk.list(Path.of("/member/snap")));
    }

    private MemoryDisk historyOfAnotherStart(long... members) throws IOException {
        return historyOfAnotherStart(new Journal(), members);
    }

    /** Runs the group, and then wipes all members. Returns the last member's disk; {@code last} has its state. */
    private MemoryDisk historyOfAnotherStart(Journal last, long... members) throws IOException {
        long lastId = members[members.length - 1];
        for (long id : members) {
            hosts.start(id, config(1, NEW, members), id == lastId ? last : new Journal());
        }
        hosts.write(lastId, 1, "stray");
        hosts.cluster.result(hosts.node(lastId, 1).takeSnapshot());
        MemoryDisk stray = disk(lastId).copy();
        for (long id : members) {
            stop(id);
            hosts.cluster.disks.remove(id);
        }
        for (long id : members) {
            hosts.open(id);
        }
        return stray;
    }

    private void start(long id, long... members) throws IOException {
        hosts.open(id);
        hosts.start(id, config(1, NEW, members));
    }

    /** Closes the host, and returns a copy of its disk. */
    private MemoryDisk stop(long id) {
        hosts.cluster.result(hosts.host(id).closeAsync());
        return disk(id).copy();
    }

    private void mount(long id, Volume volume, MemoryDisk from) throws IOException {
        for (Path directory : volume.directories) {
            for (String name : disk(id).list(directory)) {
                disk(id).vanish(directory.resolve(name));
            }
        }
        copy(id, volume, from);
    }

    private void copy(long id, Volume volume, MemoryDisk from) throws IOException {
        for (Path directory : volume.directories) {
            for (String name : from.list(directory)) {
                disk(id).putBack(directory.resolve(name), from);
            }
        }
    }

    /** Afterwards the directories are as an earlier release leaves them. */
    private void deleteMarkers(long id) throws IOException {
        deleteMarkers(id, Volume.LOG);
        deleteMarkers(id, Volume.SNAPSHOTS);
    }

    private void deleteMarkers(long id, Volume volume) throws IOException {
        Path directory = volume.directories.getFirst();
        for (String name : disk(id).list(directory)) {
            if (name.endsWith(".marker")) {
                disk(id).vanish(directory.resolve(name));
            }
        }
    }

    private static Optional<String> mismatch(MemoryDisk disk) throws IOException {
        return new Volumes(disk, new WalIdentity(7, 1), Path.of("/member/wal"),
                Path.of("/member/snap"), List.of()).mismatch();
    }

    private MemoryDisk disk(long id) {
        return hosts.cluster.disk(id);
    }
}
