// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which groups, and which of their generations, a loss of data is about. */
@Tag("slow")
class LossScopeTest {
    private final Hosts hosts = new Hosts(3);

    enum Loss {
        DISK, LOG
    }

    LossScopeTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "a");
    }

    @ParameterizedTest
    @CsvSource({"DISK, NEW", "DISK, JOIN", "LOG, NEW", "LOG, JOIN"})
    void newGroupElectsALeaderAfterEachHostWasRepaired(Loss loss, GroupStart others)
            throws IOException {
        for (long id = 1; id <= 3; id++) {
            loseAndRepairFirstGroup(id, loss);
        }

        declareNew(2, 1, 2, 3);
        hosts.start(2, Hosts.config(2, others, 1, 2, 3));
        hosts.start(3, Hosts.config(2, others, 1, 2, 3));
        hosts.pause();
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));

        hosts.write(1, 2, "new");
        hosts.awaitVote(2, 2);
        hosts.awaitVote(3, 2);
    }

    @ParameterizedTest
    @EnumSource
    void groupThatStartsAfterTheProofLogsItsLoss(Loss loss) throws IOException {
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 2, "kept");
        loseAndRepairFirstGroup(3, loss);

        try (LogLines log = new LogLines()) {
            hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
            hosts.awaitVote(3, 2);

            assertThat(log.beginningWith("member has lost data")).singleElement().asString()
                    .contains("group=2 member=3");
        }
    }

    @Test
    void newGroupNeedsOnlyAMajority() throws IOException {
        loseAndRepairFirstGroup(1, Loss.DISK);
        hosts.crash(3);

        declareNew(2, 1, 2);
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));

        hosts.write(1, 2, "new");
    }

    /** Hosts 1 and 3 have committed an entry. Host 2 has never heard of the group, and must not begin it again with host 1. */
    @ParameterizedTest
    @EnumSource
    void groupThatAPeerOnlyStoresIsPartOfTheLoss(Loss loss) throws IOException {
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.write(1, 2, "kept");
        hosts.crash(3);
        hosts.open(3);
        hosts.start(3, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.awaitVote(3, 1);
        loseAndRepairFirstGroup(1, loss);
        hosts.crash(3);

        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.pause();

        assertThat(hosts.node(1, 2).status().votes()).isFalse();
        hosts.open(3);
        hosts.startStored(3);
        hosts.awaitLines(1, 2, "kept");
    }

    @ParameterizedTest
    @EnumSource
    void memberFindsTheGenerationOfItsGroupAgainAlsoAfterACrash(Loss loss) throws IOException {
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 2, "old");
        hosts.destroy(2, 1, 2, 3);
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 2, "new");
        loseAndRepairFirstGroup(3, loss);

        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.cluster.await(
                () -> hosts.host(3).groups().stream().anyMatch(one -> one.generation() == 1),
                "the generation");
        hosts.crash(3);
        hosts.open(3);
        hosts.startStored(3);

        hosts.awaitLines(3, 2, "new");
        hosts.awaitVote(3, 2);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "1, false"})
    void memberThatBeganGenerationsAloneReturns(int mistakeCount, boolean preVote)
            throws IOException {
        for (int i = 0; i < mistakeCount; i++) {
            hosts.destroy(1, 3);
            hosts.start(3, Hosts.options(GroupConfig
                    .builder(1, GroupStart.NEW, hosts.node(1, 1).members()).preVote(preVote)));
            hosts.cluster.loops.runFor(Cluster.LONG);
        }
        hosts.destroy(1, 3);
        hosts.crash(3);
        hosts.open(3);

        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 1, 2, 3));

        hosts.awaitLines(3, 1, "a");
        hosts.awaitVote(3, 1);
        try (LogLines log = new LogLines()) {
            hosts.crash(3);
            hosts.open(3);
            hosts.startStored(3);
            hosts.awaitVote(3, 1);
            assertThat(log.beginningWith("member has lost data")).isEmpty();
        }
    }

    @Test
    void newAfterADiscardOnAllMembersFailsWithTheWayOut() throws IOException {
        hosts.pause();
        for (long id = 1; id <= 3; id++) {
            hosts.stop(id, 1);
            hosts.host(id).discard(1);
        }

        hosts.begin(1, 1, 2, 3);
        hosts.cluster.loops.runFor(Cluster.LONG);

        for (long id = 1; id <= 3; id++) {
            assertThat(hosts.node(id, 1).running().group().status().failure().orElseThrow())
                    .hasMessageContainingAll("never elect", "destroy it on each host");
        }
        hosts.destroy(1, 1, 2, 3);
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "again");
    }

    @ParameterizedTest
    @EnumSource
    void undeclaredGroupWaitsAndNamesTheCall(Loss loss) throws IOException {
        loseAndRepairFirstGroup(1, loss);
        loseAndRepairFirstGroup(2, loss);
        restart(1);
        hosts.begin(2, 1, 2, 3);
        hosts.cluster.loops.runFor(Cluster.LONG);
        assertNamesTheCall(1, 2);

        for (long id = 1; id <= 3; id++) {
            hosts.stop(id, 2);
            declareNew(2, id);
            hosts.start(id, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        }

        hosts.write(1, 2, "new");
        hosts.awaitLines(1, 1, "a");
    }

    @Test
    void groupOfOneWaitsForItsDeclarationOnANewDisk() throws IOException {
        loseAndRepairFirstGroup(1, Loss.DISK);
        hosts.begin(2, 1);
        hosts.pause();
        assertNamesTheCall(1, 2);
        assertThatIllegalArgumentException().isThrownBy(() -> declareNew(2, 1))
                .withMessageContaining("stop it first");

        hosts.stop(1, 2);
        declareNew(2, 1, 1);
        hosts.begin(2, 1);

        hosts.write(1, 2, "new");
    }

    @Test
    void adviceForAGroupOfOneOnANewLogKeepsTheOtherGroups() throws IOException {
        loseAndRepairFirstGroup(1, Loss.LOG);
        assertThatIOException().isThrownBy(() -> hosts.begin(2, 1))
                .withMessageContaining("RaftHost.declareNew(2)");

        declareNew(2, 1);
        hosts.begin(2, 1);
        hosts.write(1, 2, "new");
        restart(1);

        hosts.awaitLines(1, 2, "new");
        hosts.awaitLines(1, 1, "a");
    }

    @Test
    void adviceForAnOnlyVoterWithoutItsLogKeepsTheOtherGroups() throws IOException {
        Path backup = Path.of("/backup.export");
        hosts.begin(2, 1);
        hosts.write(1, 2, "b");
        hosts.cluster.result(hosts.node(1, 2).export(backup));
        loseAndRepairFirstGroup(1, Loss.LOG);

        assertThatIOException().isThrownBy(() -> hosts.begin(2, 1))
                .withMessageContaining("keep the directories, and restore the group");

        assertThat(restoreInNewDirectories(1, backup)).containsExactly("b");
        hosts.awaitLines(1, 1, "a");
    }

    @Test
    void groupThatBeganAloneAndHasGrownRepairsItsFounder() throws IOException {
        beginAloneAndGrow();
        loseAndRepairFirstGroup(1, Loss.DISK);

        hosts.begin(2, 1);

        hosts.awaitLines(1, 2, "kept");
        hosts.awaitVote(1, 2);
    }

    @Test
    void soleFounderWithoutDataJoinsItsGroupAgain() throws IOException {
        beginAloneAndGrow();
        hosts.destroy(2, 1);
        hosts.start(1, Hosts.config(2, GroupStart.JOIN, 1));

        hosts.awaitLines(1, 2, "kept");
    }

    private void beginAloneAndGrow() throws IOException {
        hosts.begin(2, 1);
        hosts.write(1, 2, "kept");
        for (long id = 2; id <= 3; id++) {
            hosts.start(id, Hosts.config(2, GroupStart.JOIN, 1, id));
            hosts.done(hosts.node(1, 2).membership().addVoter(Hosts.member(id), Cluster.LONG));
        }
    }

    @Test
    void nextGenerationOnARepairedHostNeedsADeclarationToo() throws IOException {
        loseAndRepairFirstGroup(1, Loss.DISK);
        hosts.destroy(1, 1, 2, 3);
        hosts.begin(1, 1, 2);
        hosts.pause();
        assertNamesTheCall(1, 1);

        hosts.destroy(1, 1, 2);
        declareNew(1, 1);
        hosts.begin(1, 1, 2);

        hosts.write(1, 1, "again");
    }

    @Test
    void diskThatKnowsTheGroupRefutesADeclaration() throws IOException {
        hosts.stop(1, 1);
        assertThat(hosts.host(1).declareNew(1)).isFalse();
        hosts.host(1).discard(1);
        assertThat(hosts.host(1).declareNew(1)).isFalse();
    }

    @Test
    void snapshotBesideALostLogRefutesADeclaration() throws IOException {
        hosts.begin(2, 1);
        hosts.write(1, 2, "b");
        hosts.cluster.result(hosts.node(1, 2).takeSnapshot());
        loseAndRepairFirstGroup(1, Loss.LOG);

        assertThat(hosts.host(1).declareNew(2)).isFalse();
    }

    @Test
    void peerThatRemembersAPromiseRefutesADeclaration() throws IOException {
        hosts.pause();
        hosts.crash(3);
        hosts.wipe(1);

        declareNew(1, 1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"DISK, false, 3", "DISK, true, 3", "LOG, false, 3", "DISK, false, 1",
        "LOG, false, 1"})
    void splitOnRepairedHostsNeedsNoDeclaration(Loss loss, boolean restarts, int voterCount)
            throws IOException {
        long[] voters = LongStream.rangeClosed(1, voterCount).toArray();
        for (long id : voters) {
            loseAndRepairFirstGroup(id, loss);
            if (restarts) {
                restart(id);
            }
            splitAtNextCommand(id, voters);
        }
        hosts.write(1, 1, "split");
        hosts.pause();

        for (long id : voters) {
            hosts.startStored(id);
        }

        hosts.write(1, 2, "own");
    }

    /** The child has no other member, so nothing else keeps it from losing its own writes unnoticed. */
    @Test
    void splitThatTheRepairReplaysProvesNothing() throws IOException {
        hosts.pause();
        MemoryDisk copy = hosts.cluster.disk(1).afterCrash();
        restart(1);
        for (long id : List.of(2L, 3L)) { // The repair begins with a snapshot from before the split.
            hosts.cluster.result(hosts.node(id, 1).takeSnapshot());
        }
        hosts.write(1, 1, "split");
        hosts.crash(1);
        hosts.cluster.disks.put(1L, copy);
        hosts.open(1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.awaitLines(1, 1, "a");
        splitAtNextCommand(1, 1);
        hosts.awaitVote(1, 1);

        restart(1);

        assertNamesTheCall(1, 2);
    }

    @Test
    void lossThatIsFoundWhileAFirstStateIsWrittenCoversThatGroup() throws IOException {
        hosts.pause();
        hosts.wipe(1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 3));

        hosts.host(1).create(Hosts.config(2, GroupStart.NEW, 1, 2, 3), 0, out -> {
            hosts.awaitVote(1, 1);
            new Journal().snapshot().writeTo(out);
        });
        hosts.pause();
        restart(1);

        assertNamesTheCall(1, 2);
    }

    @Test
    void olderCopyHasALossInAGroupThatStartsOnlyAfterTheNextRestart() throws IOException {
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 2, "b");
        hosts.pause();
        MemoryDisk copy = hosts.cluster.disk(1).afterCrash();
        restart(1);
        hosts.destroy(2, 2, 3);
        hosts.crash(1);
        hosts.cluster.disks.put(1L, copy);
        hosts.open(1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.awaitVote(1, 1);
        hosts.destroy(2, 2, 3); // So they remember no promise.

        restart(1);

        assertThat(hosts.node(1, 2).status().votes()).isFalse();
    }

    @Test
    void noCrashDuringTheStartHidesADeletedLog() throws IOException {
        hosts.crash(1);
        MemoryDisk without = hosts.cluster.disk(1);
        Path wal = Path.of("/member/wal");
        for (String name : without.list(wal)) {
            if (!name.equals(HostFile.MEMBER.suffix())) {
                without.delete(wal.resolve(name));
            }
        }
        without.syncDirectory(wal);
        boolean hasCrashed = true;
        for (int step = 0; hasCrashed; step++) {
            Hosts alone = new Hosts(0);
            MemoryDisk disk = without.afterCrash();
            alone.cluster.disks.put(1L, disk);
            disk.crashAt(disk.operations() + step);
            hasCrashed = catchThrowable(() -> alone.open(1)) != null;

            Hosts again = new Hosts(0);
            again.cluster.disks.put(1L, disk.afterCrash());
            again.open(1);
            again.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 3));

            assertThat(again.node(1, 1).details().problems()).as("step %s", step)
                    .extracting(GroupProblem::kind).contains(GroupProblem.LOST_DATA);
        }
    }

    @Test
    void adviceAfterTwoGroupsOfOneNumberKeepsEachWrite() throws IOException {
        hosts.begin(2, 1);
        hosts.write(1, 2, "first");
        hosts.crash(1);
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.write(2, 2, "rival");
        try (LogLines log = new LogLines()) {
            hosts.open(1);
            hosts.startStored(1);
            hosts.pause();
            assertThat(log.beginningWith("there are two groups")).singleElement().asString()
                    .contains("export the group", "destroy this group", "GroupStart.JOIN");
        }

        Path export = Path.of("/rival.export");
        hosts.cluster.result(hosts.node(2, 2).export(export));
        hosts.destroy(2, 2, 3);
        for (long id = 2; id <= 3; id++) {
            hosts.start(id, Hosts.config(2, GroupStart.JOIN, 1, id));
            hosts.done(hosts.lead(1, 2).membership().addVoter(Hosts.member(id), Cluster.LONG));
        }

        hosts.awaitLines(3, 2, "first");
        hosts.awaitLines(3, 1, "a");
        assertThat(restoreInNewDirectories(2, export)).containsExactly("rival");
    }

    private List<String> restoreInNewDirectories(long id, Path export) throws IOException {
        Journal restored = new Journal();
        RaftHost.builder(8, 9, Path.of("/other")).disk(hosts.cluster.disk(id))
                .wal(new WalConfig(1 << 16, 1 << 14, 1 << 15)).loops(hosts.cluster.loops)
                .network(new LoopbackHub().join(9, Runnable::run)).open()
                .startFrom(export, Hosts.config(2, GroupStart.NEW, 9), restored);
        return restored.lines();
    }

    private void splitAtNextCommand(long id, long... voters) {
        hosts.journal(id, 1).whenNextApplied(() -> {
            try {
                hosts.host(id).create(Hosts.config(2, GroupStart.NEW, voters), 0,
                        new Journal().snapshot());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    private void declareNew(long group, long... ids) throws IOException {
        for (long id : ids) {
            assertThat(hosts.host(id).declareNew(group)).isTrue();
        }
    }

    private void assertNamesTheCall(long id, long group) {
        assertThat(hosts.node(id, group).status().votes()).isFalse();
        assertThat(hosts.node(id, group).details().problems()).extracting(GroupProblem::explanation)
                .anyMatch(text -> text.contains("RaftHost.declareNew(" + group + ")"));
    }

    private void restart(long id) throws IOException {
        hosts.crash(id);
        hosts.open(id);
        hosts.startStored(id);
        hosts.awaitVote(id, 1);
    }

    private void loseAndRepairFirstGroup(long id, Loss loss) throws IOException {
        hosts.pause();
        if (loss == Loss.DISK) {
            hosts.wipe(id);
        } else {
            hosts.crash(id);
            assertThat(Wal.setAside(hosts.cluster.disk(id), Path.of("/member/wal"))).isPositive();
            hosts.open(id);
        }
        hosts.start(id, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.awaitVote(id, 1);
    }
}
