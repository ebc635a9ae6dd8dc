// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a recovery in place, connected hosts serve one generation, and the advice to the others loses no write: ADR 30. */
@Tag("slow")
class OneHistoryTest {
    private static final long GROUP = 1;
    private static final Path EXPORT = Path.of("/export");
    private static final Path RECORD = Path.of("/member/wal/recoveries");
    private static final WalConfig WAL = new WalConfig(1 << 16, 1 << 14, 1 << 15);

    private final Hosts hosts = new Hosts(5);
    private final Cluster cluster = hosts.cluster;

    OneHistoryTest() throws IOException {
        hosts.begin(GROUP, 1, 2, 3);
        hosts.write(1, GROUP, "first");
        hosts.pause();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMemberFencesTheOldMajorityWithoutTheSurvivor(boolean hasMoved) throws IOException {
        crash(2, 3);
        recover(1);
        add(1, 4, 5);
        hosts.lead(4, GROUP);
        if (hasMoved) {
            hosts.done(node(4).membership().remove(1));
            hosts.destroy(GROUP, 1);
        } else {
            crash(1);
        }

        hosts.open(2);
        hosts.open(3);
        hosts.begin(GROUP + 1, 2, 3, 4, 5); // A host with several groups asks only their members about them.
        start(2, 3);

        assertFenced("another member has recovered", 2, 3);
        hosts.write(4, GROUP, "new");
        hosts.awaitLines(5, GROUP, "first", "new");
    }

    @Test
    void hostWithoutTheGroupRelaysARecoveryAfterItsRestart() throws IOException {
        crash(2, 3, 5);
        recover(1);
        crash(1, 4);
        hosts.open(4);

        restart(2, 3);

        assertFenced("another member has recovered", 2, 3);
    }

    @Test
    void groupThatDidNotRunIsFencedAtItsNextStart() throws IOException {
        hosts.stop(2, GROUP);
        hosts.stop(3, GROUP);
        recover(1);
        crash(1, 2, 3, 4, 5);

        restart(2, 3);

        assertFenced("another member has recovered", 2, 3);
    }

    @Test
    void oldMembersThatDestroyedTheGroupWaitUntilTheLeaderAddsThem() throws IOException {
        crash(2, 3);
        recover(1);
        restart(2, 3);
        hosts.destroy(GROUP, 2, 3);
        crash(2, 3);

        restart(2, 3);

        assertThat(problems(2)).contains(
                "GroupStart.NEW cannot bootstrap a group that was recovered",
                "have the leader add this member");
        assertThat(takesWrites(2)).isFalse();
        hosts.done(node(1).membership().addVoter(Hosts.member(2), Cluster.LONG));
        hosts.awaitVote(2, GROUP);
        hosts.awaitLines(2, GROUP, "first");
        assertThat(problems(2)).isEmpty();
    }

    @Test
    void oldMembersThatBeganAgainBeforeTheyHeardAreFenced() throws IOException {
        hosts.destroy(GROUP, 2, 3);
        cluster.hub.isolate(1);
        recover(1);
        start(2, 3);
        hosts.write(2, GROUP, "other");

        heal();

        assertFenced("another member has recovered", 2, 3);
        assertThat(exportedLines(2)).containsExactly("other");
    }

    @Test
    void emptyHostsBeginNoGroupBesideTheRecoveredOne() throws IOException {
        crash(2, 3);
        recover(1);
        crash(1);
        hosts.begin(GROUP, 4, 5);
        hosts.pause();

        assertThat(node(4).status().term()).as("the term before any campaign").isOne();
        assertThat(problems(4)).contains("destroy the group on this host and start it again");
        hosts.destroy(GROUP, 4, 5);
        hosts.begin(GROUP, 4, 5);
        restart(1);
        hosts.done(node(1).membership().addVoter(Hosts.member(4), Cluster.LONG));
        hosts.awaitLines(4, GROUP, "first");
    }

    @Test
    void emptyHostDoesNotBeginTheGroupAlone() throws IOException {
        crash(2, 3);
        recover(1);

        hosts.begin(GROUP, 4);

        assertThat(node(4).status().stopped()).isTrue();
    }

    @Test
    void createUsesTheNumberOfARecoveredGroupAgain() throws IOException {
        crash(2, 3);
        int next = recover(1).generation() + 1;
        restart(2, 3);
        hosts.destroy(GROUP, 1, 2, 3);
        start(1, 2, 3);
        cluster.loops.runFor(Cluster.LONG);
        assertThat(problems(1)).contains("RaftHost.create with generation " + next);

        for (long id = 1; id <= 3; id++) {
            hosts.stop(id, GROUP);
            assertThat(hosts.host(id).create(Hosts.config(GROUP, GroupStart.NEW, 1, 2, 3), next))
                    .isTrue();
        }
        start(1, 2, 3);

        hosts.write(1, GROUP, "again");
        hosts.awaitLines(3, GROUP, "again");
    }

    @Test
    void adviceToAnOldMemberKeepsTheWritesOfBothGroups() throws IOException {
        cluster.hub.isolate(1);
        recover(1);
        hosts.write(1, GROUP, "new");
        hosts.write(2, GROUP, "old");
        heal();
        assertFenced("Export the group here", 2, 3);
        assertThatThrownBy(() -> plan(2))
                .hasMessageContaining("members [1] are running the recovered group");

        List<String> exported = exportedLines(2);
        hosts.destroy(GROUP, 2);
        add(1, 2);

        assertThat(exported).containsExactly("first", "old");
        hosts.awaitLines(2, GROUP, "first", "new");
    }

    @Test
    void adviceToAMemberOfAnotherGenerationKeepsTheWritesOfBothGroups() throws IOException {
        hosts.destroy(GROUP, 1, 2);
        start(1, 2);
        hosts.write(1, GROUP, "next");

        List<String> exported = exportedLines(3);
        hosts.destroy(GROUP, 3);
        hosts.start(3, Hosts.config(GROUP, GroupStart.JOIN, 1, 2, 3));

        assertThat(exported).containsExactly("first");
        hosts.awaitLines(3, GROUP, "next");
    }

    @Test
    void fencedMemberReplacesARecoveryWhoseSurvivorIsLost() throws IOException {
        hosts.lead(1, GROUP);
        crash(2);
        cluster.hub.isolate(1);
        cluster.result(node(1).propose(Journal.line("in doubt")));
        crash(1);
        heal();
        int lost = recover(3).generation();
        hosts.write(3, GROUP, "lost");
        crash(3);
        restart(1);
        assertFenced("call planRecovery here", 1);

        RecoveryPlan plan = recover(1);
        restart(3);

        assertThat(plan.abandonedGenerations()).containsExactly(lost);
        assertThat(plan.keeps(plan.last())).isTrue();
        assertThat(plan.missing()).containsExactly(2L, 3L);
        assertFenced("another member has recovered", 3);
        assertThat(exportedLines(3)).containsExactly("first", "lost");
        hosts.write(1, GROUP, "new");
        hosts.awaitLines(1, GROUP, "first", "in doubt", "new");
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 1"})
    void rivalsStopUntilTheOperatorChoosesOne(long chosen, long other) throws IOException {
        crash(2);
        cluster.hub.isolate(other);
        int abandoned = recover(other).generation();
        hosts.write(other, GROUP, "other");
        recover(chosen);
        add(chosen, 4, 5);
        hosts.lead(4, GROUP);
        crash(chosen);
        hosts.write(4, GROUP, "chosen");
        heal();
        crash(4);
        restart(chosen, 4);
        assertFenced("conflicting recoveries", 1, 3, 4, 5);

        assertThat(exportedLines(other)).containsExactly("first", "other");
        assertThatThrownBy(() -> plan(chosen))
                .hasMessageContaining("recover the group on member 4");
        RecoveryPlan plan = recover(4);
        hosts.destroy(GROUP, other);
        add(4, other);

        assertThat(plan.abandonedGenerations()).containsExactly(abandoned);
        assertThat(plan.missing()).isEmpty();
        hosts.write(other, GROUP, "new");
        hosts.awaitLines(other, GROUP, "first", "chosen", "new");
    }

    @Test
    void operatorChoosesBetweenRivalsOfOneGeneration() throws IOException {
        crash(2, 3);
        recover(1);
        add(1, 4);
        crash(4, 5);
        int generation = recover(1).generation();
        hosts.write(1, GROUP, "other");
        hosts.write(1, GROUP, "longer");
        crash(1);
        restart(2);
        assertThat(recover(2).generation()).isEqualTo(generation);
        hosts.write(2, GROUP, "chosen");
        restart(1);
        assertFenced("conflicting recoveries", 1, 2);

        RecoveryPlan plan = recover(2);

        assertThat(plan.abandonedGenerations()).containsExactly(generation);
        hosts.awaitLines(2, GROUP, "first", "chosen");
        assertThat(exportedLines(1)).containsExactly("first", "other", "longer");
    }

    @Test
    void secondRecoveryOfOneRivalDoesNotOutrankTheOther() throws IOException {
        crash(2, 3);
        recover(1);
        crash(1, 4);
        hosts.wipe(5);
        restart(3);
        recover(3);
        add(3, 5);
        crash(5);
        recover(3);

        restart(1);

        assertFenced("conflicting recoveries", 1, 3);
    }

    @Test
    void planIsOutdatedOnceTheHostHearsOfAnotherRecovery() throws IOException {
        crash(2);
        cluster.hub.isolate(3);
        RecoveryPlan plan = plan(3);
        hosts.stop(3, GROUP);
        recover(1);
        heal();

        assertThatIllegalArgumentException().isThrownBy(() -> hosts.host(3).recover(plan));
        assertThat(takesWrites(1)).isTrue();
    }

    @Test
    void planOfAFencedMemberEndsWithItsHost() throws IOException {
        crash(2, 3);
        recover(1);
        restart(2);

        CompletableFuture<RecoveryPlan> plan = node(2).planRecovery();
        cluster.result(hosts.host(2).closeAsync());

        assertThatThrownBy(() -> cluster.result(plan)).hasMessageContaining("closed");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void crashDuringTheDecisionLosesNothing(int step) throws IOException {
        crash(2, 3, 4, 5);
        RecoveryPlan plan = plan(1);
        hosts.stop(1, GROUP);
        cluster.disk(1).crashAt(cluster.disk(1).operations() + step);
        Throwable failure = catchThrowable(() -> hosts.host(1).recover(plan));
        crash(1);

        restart(1);
        if (failure != null && !node(1).status().isLeader()) {
            recover(1);
        }

        hosts.write(1, GROUP, "new");
        hosts.awaitLines(1, GROUP, "first", "new");
    }

    @Test
    void lossBeforeARecoveryDoesNotCoverTheNewGeneration() throws IOException {
        recoverFromACopy();
        restart(2);
        hosts.destroy(GROUP, 2);
        add(1, 2);

        hosts.stop(1, GROUP);
        start(1);

        assertThat(problems(1)).isEmpty();
        hosts.write(1, GROUP, "new");
        hosts.awaitLines(2, GROUP, "first", "new");
    }

    @Test
    void groupRecoveredFromACopyServesIfOldMembersReturnBeforeItStarts() throws IOException {
        recoverFromACopy();
        crash(1);
        hosts.open(1);
        hosts.begin(GROUP + 1, 1);

        restart(2, 3);
        start(1);

        hosts.write(1, GROUP, "new");
        hosts.awaitLines(1, GROUP, "first", "new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldMembersDoNotStopAGroupRecoveredFromACopy(boolean joinsAtOnce) throws IOException {
        recoverFromACopy();

        hosts.open(2);
        if (!joinsAtOnce) {
            start(2);
        }
        hosts.destroy(GROUP, 2);
        add(1, 2);
        restart(3);

        hosts.write(1, GROUP, "new");
        hosts.awaitLines(2, GROUP, "first", "new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void survivorWithoutItsSnapshotExpectsARepairOnlyFromRealMembers(boolean hasGrown)
            throws IOException {
        crash(2, 3);
        recover(1);
        hosts.write(1, GROUP, "new");
        if (hasGrown) {
            add(1, 4, 5);
        }
        crash(1);
        Path snapshots = Path.of("/member/snap");
        moveFiles(snapshots, Path.of("/away"));

        if (!hasGrown) {
            assertThatThrownBy(() -> restart(1)).hasMessageContaining("no other member");
            crash(1);
            moveFiles(Path.of("/away"), snapshots);
        }
        restart(1);

        hosts.awaitLines(1, GROUP, "first", "new");
    }

    private void moveFiles(Path from, Path to) throws IOException {
        MemoryDisk disk = cluster.disk(1);
        disk.createDirectories(to);
        for (String name : DataFiles.in(disk, from)) {
            disk.link(from.resolve(name), to.resolve(name));
            disk.delete(from.resolve(name));
        }
        disk.syncDirectory(from);
        disk.syncDirectory(to);
    }

    /** The log of an earlier release has the recovery only in its terms. */
    @Test
    void survivorWithoutTheRecordStillFences() throws IOException {
        crash(2, 3, 4, 5);
        recover(1);
        crash(1);
        cluster.disk(1).delete(RECORD);
        hosts.open(1);

        restart(2, 3);

        assertFenced("another member has recovered", 2, 3);
    }

    @Test
    void memberThatAnEarlierReleaseHasFencedStaysStoppedAndCanRecover() throws IOException {
        crash(1, 2, 3);
        try (Wal wal = Wal.openLazily(cluster.disk(2), Path.of("/member/wal"), WAL,
                new WalIdentity(7, 2), Runnable::run)) {
            wal.append(GROUP, new HardState(Generations.recoveredStart(1).term() + 1, 0,
                    wal.group(GROUP).hardState().commit()), List.of());
            wal.force();
        }

        restart(2, 3);

        assertFenced("as generation 1", 2, 3);
        assertThat(recover(2).abandonedGenerations()).containsExactly(1);
        hosts.awaitLines(2, GROUP, "first");
    }

    @Test
    void adviceAboutADamagedRecordKeepsTheDataAndTheFence() throws IOException {
        crash(2, 3);
        recover(1);
        restart(2);
        crash(2);
        cluster.disk(2).delete(RECORD);
        cluster.disk(2).create(RECORD).close();
        assertThatThrownBy(() -> hosts.open(2)).hasMessageContaining("move the file away");
        cluster.peers(2).close();

        cluster.disk(2).rename(RECORD, RECORD.resolveSibling("away"));
        restart(2);

        assertFenced("another member has recovered", 2);
        assertThat(exportedLines(2)).containsExactly("first");
    }

    private RaftNode<Integer> node(long id) {
        return hosts.node(id, GROUP);
    }

    private void crash(long... ids) {
        LongStream.of(ids).forEach(hosts::crash);
    }

    private void heal() {
        cluster.hub.heal();
        hosts.pause();
    }

    private void restart(long... ids) throws IOException {
        for (long id : ids) {
            hosts.open(id);
        }
        start(ids);
    }

    /** Starts the group with each member's first configuration. */
    private void start(long... ids) throws IOException {
        for (long id : ids) {
            hosts.start(id,
                    id <= 3
                            ? Hosts.config(GROUP, GroupStart.NEW, 1, 2, 3)
                            : Hosts.config(GROUP, GroupStart.JOIN, 1, id));
        }
        hosts.pause();
    }

    private RecoveryPlan plan(long id) {
        return cluster.result(node(id).planRecovery());
    }

    private RecoveryPlan recover(long id) throws IOException {
        RecoveryPlan plan = plan(id);
        hosts.stop(id, GROUP);
        hosts.host(id).recover(plan);
        start(id);
        return plan;
    }

    private void recoverFromACopy() throws IOException {
        MemoryDisk copy = cluster.disk(1).afterCrash();
        crash(1);
        restart(1);
        crash(1, 2, 3, 4, 5);
        cluster.disks.put(1L, copy);
        restart(1);
        recover(1);
    }

    private void add(long leader, long... ids) throws IOException {
        for (long id : ids) {
            hosts.start(id, Hosts.config(GROUP, GroupStart.JOIN, leader, id));
            hosts.done(node(leader).membership().addVoter(Hosts.member(id), Cluster.LONG));
            hosts.awaitVote(id, GROUP);
        }
    }

    private boolean takesWrites(long id) {
        return cluster
                .result(node(id).propose(Journal.line("probe"))) instanceof ProposalResult.Applied;
    }

    private String problems(long id) {
        return node(id).details().problems().stream().map(GroupProblem::explanation)
                .collect(Collectors.joining("; "));
    }

    private void assertFenced(String why, long... ids) {
        for (long id : ids) {
            assertThat(problems(id)).as("member %s", id).contains("SupersededException", why);
            assertThat(takesWrites(id)).isFalse();
        }
    }

    /** Exports the group, and restores the file in another cluster. */
    private List<String> exportedLines(long id) throws IOException {
        cluster.result(node(id).export(EXPORT));
        Journal journal = new Journal();
        RaftHost host = RaftHost.builder(99, id, Path.of("/restored")).disk(cluster.disk(id))
                .wal(WAL).loops(cluster.loops)
                .network(new LoopbackHub().join(id, Runnable::run)).open();
        host.startFrom(EXPORT, Hosts.config(GROUP, GroupStart.NEW, id), journal);
        cluster.result(host.closeAsync());
        return journal.lines();
    }
}
