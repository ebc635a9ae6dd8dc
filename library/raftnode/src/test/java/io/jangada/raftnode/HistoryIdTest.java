// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a group gets its history ID and keeps it, and what two histories do when they meet. In virtual time. */
@Tag("slow")
class HistoryIdTest {
    private static final Path WAL = Path.of("/member/wal");

    /** The hosts 1 to 3 do not reach the others at first. */
    private final Hosts hosts = new Hosts(6);
    private final Cluster cluster = hosts.cluster;

    HistoryIdTest() throws IOException {
        cluster.loses = parcel -> parcel.from() > 3 != parcel.to() > 3;
    }

    @Test
    void firstWriteGivesAllMembersOneIdWithoutAnEntryOfItsOwn() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.pause();
        long before = hosts.node(1, 1).status().last().index();
        assertThat(id(1)).isEqualTo(HistoryId.OPEN);

        hosts.write(1, 1, "first");
        hosts.pause();

        assertThat(hosts.node(1, 1).status().last().index()).isEqualTo(before + 1);
        assertOneId(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void idSurvivesACrash(int writeCount) throws IOException {
        found("first", 1, 2, 3);
        HistoryId drawn = id(1);
        write(1, writeCount);

        for (long member = 1; member <= 3; member++) {
            restart(member);
        }
        hosts.pause();

        assertOneId(1, 2, 3);
        assertThat(id(1)).isEqualTo(drawn);
    }

    @Test
    void logKeepsTheEntryWithTheIdWhileTheFileCannotBeWritten() throws IOException {
        cluster.disk(1).faults((call, path) -> Optional
                .of(new DiskFault(DiskError.ENOSPC, DiskFault.Done.A_PART))
                .filter(_ -> call == DiskCall.WRITE
                        && path.toString().contains(HostFile.HISTORIES.suffix())));
        found("first", 1);
        write(1, 30);
        HistoryId drawn = id(1);

        restart(1);

        assertThat(id(1).isKnown() && id(1).equals(drawn)).isTrue();
    }

    @Test
    void memberThatJoinsKeepsTheIdOfItsSnapshot() throws IOException {
        found("first", 1);
        join(2, 1);

        restart(2);

        assertOneId(1, 2);
    }

    /** The next leader replaces the entry with the first ID. */
    @Test
    void idCountsOnlyOnceItIsCommitted() throws IOException {
        drawInAPartition();
        HistoryId drawn = id(1);
        assertThat(drawn.number()).isNotZero();
        hosts.write(2, 1, "first");

        cluster.loses = _ -> false;

        hosts.awaitLines(1, 1, "first");
        assertOneId(1, 2, 3);
        assertThat(id(1).number()).isNotEqualTo(drawn.number());
    }

    /** The group has only one history, although the former leader has drawn another ID. */
    @Test
    void memberWithAnUncommittedIdIsRepaired() throws IOException {
        drawInAPartition();
        MemoryDisk copy = cluster.disk(1).afterCrash();
        hosts.write(2, 1, "first");
        cluster.loses = _ -> false;
        hosts.awaitLines(1, 1, "first");
        hosts.pause();
        hosts.crash(3);

        try (LogLines log = new LogLines()) {
            restartOn(1, copy);
            cluster.loops.runFor(Cluster.LONG);
            assertThat(hosts.node(1, 1).running().reported().votingRight().hasLoss()).isTrue();
            assertThat(problems(1)).doesNotContain(GroupProblem.OTHER_HISTORY);
            assertThat(problems(2)).doesNotContain(GroupProblem.OTHER_HISTORY);
            start(3);
            awaitRepairOfFirstLeader(log);
        }
    }

    /** The former leader keeps its log, and returns without its snapshot directory. */
    @Test
    void memberWithAnUncommittedIdAndAMissingVolumeIsRepaired() throws IOException {
        drawInAPartition();
        hosts.crash(1);
        cluster.loses = _ -> false;
        hosts.write(2, 1, "first");
        Path snapshots = Path.of("/member/snap");
        for (String name : cluster.disk(1).list(snapshots)) {
            cluster.disk(1).vanish(snapshots.resolve(name));
        }

        try (LogLines log = new LogLines()) {
            start(1);
            awaitRepairOfFirstLeader(log);
        }
    }

    @Test
    void groupThatIsFoundedBesideTheLastReleaseHasNoId() throws IOException {
        actAsLastRelease(3);

        found("first", 1, 2, 3);

        assertThat(List.of(id(1), id(2), id(3))).containsOnly(HistoryId.NONE);
    }

    @Test
    void memberWithAnIdFollowsALeaderOfTheLastRelease() throws IOException {
        found("first", 1, 2, 3);
        actAsLastRelease(2);
        actAsLastRelease(3);

        hosts.lead(3, 1);
        hosts.write(3, 1, "second");

        hosts.awaitLines(1, 1, "first", "second");
        assertThat(hosts.node(1, 1).details().problems()).isEmpty();
    }

    /**
     * Both groups have one number and the same terms. Each of their hosts meets the other side for the first time. With many writes, the
     * leader would send a snapshot, and otherwise entries.
     */
    @ParameterizedTest
    @CsvSource({"2, true, true", "30, true, true", "30, false, true", "30, true, false"})
    void leaderNeverOverwritesAMemberOfAnotherHistory(int writeCount, boolean leaderHasId,
            boolean memberHasId) throws IOException {
        foundWith(leaderHasId, "leader's", 1, 2, 3);
        foundWith(memberHasId, "member's", 4, 5, 6);
        write(1, writeCount);
        hosts.crash(5);
        hosts.crash(6);

        addWithoutChecks(4);

        assertThat(hosts.journal(4, 1).lines()).containsExactly("member's");
        assertThat(problems(4)).contains(GroupProblem.OTHER_HISTORY);
        hosts.write(1, 1, "still served");
    }

    /** Both groups have the ID 0. The leader has a later term, and a shorter log. */
    @Test
    void memberKeepsCommittedEntriesThatALeaderWithoutAnIdContradicts() throws IOException {
        foundWith(false, "leader's", 1, 2, 3);
        foundWith(false, "member's", 4, 5, 6);
        write(4, 8);
        hosts.lead(2, 1);
        hosts.lead(1, 1);
        hosts.crash(5);
        hosts.crash(6);

        addWithoutChecks(4);
        write(1, 30);
        hosts.pause();

        assertThat(hosts.journal(4, 1).lines()).startsWith("member's").hasSize(9);
        assertThat(problems(4)).contains(GroupProblem.OTHER_HISTORY);
    }

    /** The founder offers a snapshot before it gets the answer. A second start raises its term above that of its promises. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void soleFounderOnAnOlderCopyStopsOnceItsLearnerAnswers(int startCount) throws IOException {
        MemoryDisk copy = olderCopyOfSoleFounder();
        for (int start = 0; start < startCount; start++) {
            restartOn(1, copy);
            hosts.pause();
        }
        write(1, 30);
        hosts.open(2);
        cluster.peers(2).losesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof ReportAnswer;
        hosts.startStored(2);
        hosts.pause();
        cluster.peers(2).losesNote = _ -> false;
        hosts.pause();

        assertThat(hosts.journal(2, 1).lines()).containsExactly("first", "line 0", "line 1");
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
    }

    /** The founder's last start has both a later term and a longer log than its promises. */
    @Test
    void learnerIgnoresASoleFounderThatHasCommittedOtherEntries() throws IOException {
        MemoryDisk copy = olderCopyOfSoleFounder();
        for (int start = 0; start < 2; start++) {
            restartOn(1, copy);
            hosts.write(1, 1, "wrong");
        }

        start(2);
        hosts.pause();
        write(1, 30);
        hosts.pause();

        assertThat(hosts.journal(2, 1).lines()).containsExactly("first", "line 0", "line 1");
        assertThat(hosts.node(2, 1).details().problems()).extracting(GroupProblem::explanation)
                .anyMatch(why -> why.contains("member 1 has committed different entries"));
    }

    @Test
    void bothSidesKeepServingAndNameBothHistories() throws IOException {
        found("one", 1, 2, 3);
        found("other", 4, 5, 6);

        try (LogLines log = new LogLines()) {
            addWithoutChecks(4);
            assertThat(log.beginningWith("the group has two histories")).isNotEmpty();
        }

        for (long member : List.of(1L, 4L)) {
            assertThat(hosts.node(member, 1).details().problems().getFirst().explanation())
                    .contains("history " + id(1), "history " + id(4));
        }
        hosts.write(5, 1, "more");
        hosts.awaitLines(4, 1, "other", "more");
    }

    /** Member 3 has begun again with two other empty directories, which are gone. */
    @Test
    void memberOfAnotherHistoryIsNotRepairedAndItsTrueDirectoryVotesAgain() throws IOException {
        MemoryDisk wrong = foundAgain(1, 2, 3).getLast();
        MemoryDisk volume = cluster.disk(3);

        restartOn(3, wrong);
        cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.exportedLines(3, 1)).containsExactly("wrong");
        assertThat(hosts.node(1, 1).status().confState().voters()).contains(3L);
        assertThat(problems(1)).containsExactly(GroupProblem.OTHER_HISTORY);
        assertThat(problems(3)).contains(GroupProblem.OTHER_HISTORY);
        restartOn(3, volume);
        hosts.awaitVote(3, 1);
        assertThat(problems(1)).isEmpty();
    }

    /** All have begun again on empty directories, and then get their volumes back one by one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothSidesReportTwoHistoriesIfOneHasTheIdZero(boolean trueOneHasId) throws IOException {
        foundWith(trueOneHasId, "true", 1, 2, 3);
        write(1, 1); // The logs now record that the first write is committed.
        List<MemoryDisk> volumes = replaceDisks(1, 2, 3);
        foundWith(!trueOneHasId, "wrong", 1, 2, 3);

        restartOn(1, volumes.get(0));
        hosts.pause();
        assertThat(otherHistories(1)).isEqualTo(Map.of(2L, id(2).number(), 3L, id(3).number()));
        assertThat(otherHistories(2)).isEqualTo(Map.of(1L, id(1).number()));
        assertThat(problems(3)).contains(GroupProblem.OTHER_HISTORY);

        restartOn(2, volumes.get(1));
        hosts.pause();
        assertThat(otherHistories(1)).containsOnlyKeys(3L);
        assertThat(otherHistories(3)).containsOnlyKeys(1L, 2L);

        restartOn(3, volumes.get(2));
        for (long member = 1; member <= 3; member++) {
            hosts.awaitVote(member, 1);
            hosts.awaitLines(member, 1, "true", "line 0");
            assertThat(otherHistories(member)).isEmpty();
        }
    }

    /** A rollback has removed the learner's ID, so no voter shares it. */
    @Test
    void learnerWithoutAnIdIsNoOtherHistory() throws IOException {
        found("first", 1, 2);
        write(1, 30);
        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 3));
        hosts.done(hosts.node(1, 1).membership().addLearner(Hosts.member(3)));
        hosts.pause();

        try (LogLines log = new LogLines()) {
            loseId(3);
            for (int step = 0; step < 500; step++) {
                cluster.loops.runFor(Duration.ofMillis(10));
                assertThat(List.of(1L, 2L, 3L)).allMatch(one -> otherHistories(one).isEmpty());
            }
            assertThat(log.beginningWith("the group has two histories")).isEmpty();
        }
    }

    @Test
    void rollingUpgradeShowsNoOtherHistory() throws IOException {
        List<Long> members = List.of(1L, 2L, 3L);
        members.forEach(this::actAsLastRelease);
        found("first", 1, 2, 3);

        try (LogLines log = new LogLines()) {
            for (long member : members) {
                restart(member);
                cluster.peers(member).changesNote = note -> note;
                hosts.awaitVote(member, 1);
                write(member, 1);
                assertThat(members).allMatch(one -> problems(one).isEmpty());
            }
            assertThat(log.beginningWith("the group has two histories")).isEmpty();
        }
    }

    @Test
    void adviceToTheSideThatIsGivenUpKeepsItsWrites() throws IOException {
        found("kept", 1, 2, 3);
        found("given up", 4, 5, 6);
        addWithoutChecks(4);
        assertThat(hosts.node(4, 1).details().problems().getFirst().explanation())
                .contains("export the group", "destroy it", "GroupStart.JOIN");

        assertThat(hosts.exportedLines(4, 1)).containsExactly("given up");
        hosts.destroy(1, 4, 5, 6);
        hosts.start(4, Hosts.config(1, GroupStart.JOIN, 4));

        hosts.awaitLines(4, 1, "kept");
        assertOneId(1, 4);
        assertThat(problems(1)).isEmpty();
    }

    @Test
    void adviceAboutADamagedFileKeepsTheData() throws IOException {
        found("first", 1);
        write(1, 30);
        hosts.crash(1);
        Path file = HostFile.HISTORIES.in(WAL);
        cluster.disk(1).flipBit(file, 0, 0);
        cluster.disk(1).flipBit(file, 4_096, 0);
        assertThatThrownBy(() -> hosts.open(1)).hasMessageContaining("Move the file away");

        cluster.disk(1).vanish(file);
        start(1);
        hosts.write(1, 1, "last");

        assertThat(hosts.journal(1, 1).lines()).hasSize(32);
    }

    @Test
    void memberThatARollbackLeftWithoutAnIdIsRepaired() throws IOException {
        found("first", 1, 2, 3);
        write(1, 30);

        loseId(3);

        hosts.awaitVote(3, 1);
        assertOneId(1, 2, 3);
        assertThat(hosts.node(3, 1).running().reported().repair().bindings().ownLogId())
                .isPositive();
    }

    /** A group of two cannot repair a member, and neither can a single voter of three. */
    @ParameterizedTest
    @CsvSource({"2, 1", "2, 2", "3, 1", "3, 2"})
    void groupServesAlthoughTooFewVotersHaveKeptTheId(int size, long leader) throws IOException {
        found("first", size == 2 ? new long[]{1, 2} : new long[]{1, 2, 3});
        write(1, 30);
        for (long member = 2; member <= size; member++) {
            loseId(member);
        }

        hosts.lead(leader, 1);
        hosts.write(leader, 1, "last");

        for (long member = 1; member <= size; member++) {
            hosts.awaitVote(member, 1);
            assertThat(hosts.journal(member, 1).lines()).hasSize(32);
            assertThat(problems(member)).isEmpty();
        }
    }

    @Test
    void groupThatIsCreatedAgainHasANewId() throws IOException {
        found("first", 1);
        write(1, 30);
        HistoryId before = id(1);
        hosts.destroy(1, 1);

        found("again", 1);

        assertThat(id(1).contradicts(before)).isTrue();
    }

    @Test
    void recoveryDrawsANewId() throws IOException {
        found("first", 1, 2, 3);
        write(1, 30);
        HistoryId before = id(1);
        hosts.crash(2);
        hosts.crash(3);
        RecoveryPlan plan = cluster.result(hosts.node(1, 1).planRecovery());
        hosts.stop(1, 1);

        hosts.host(1).recover(plan);
        hosts.startStored(1);
        cluster.loses = _ -> false;
        join(4, 1);

        assertOneId(1, 4);
        assertThat(id(1).contradicts(before)).isTrue();
    }

    @Test
    void groupThatStartsFromAnExportDrawsANewId() throws IOException {
        found("first", 1);
        Path file = Path.of("/backup/export");
        GroupExport export = cluster.result(hosts.node(1, 1).export(file));
        assertThat(export.history()).isEqualTo(id(1).number());
        cluster.hostOptions = _ -> RaftHost.builder(8, 7, Path.of("/member"));
        hosts.open(7);
        cluster.disk(7).putBack(file, cluster.disk(1));

        hosts.host(7).startFrom(file, Hosts.config(1, GroupStart.NEW, 7), new Journal());
        restart(7);
        hosts.write(7, 1, "second");

        assertThat(id(7).contradicts(id(1))).isTrue();
    }

    /** The longer log would win, and nothing else looks wrong: neither host has met the other. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryChoosesNoSurvivorAmongTwoHistories(boolean hasId) throws IOException {
        found("one", 1, 2, 3);
        foundWith(hasId, "other", 4, 5, 6);
        write(1, 5);
        addWithoutChecks(4);
        List.of(2L, 3L, 5L, 6L).forEach(hosts::crash);

        for (long member : List.of(1L, 4L)) {
            assertThatThrownBy(() -> cluster.result(hosts.node(member, 1).planRecovery()))
                    .hasMessageContainingAll("two diverged histories", "in history " + id(1),
                            "in history " + id(4));
        }
    }

    private void found(String line, long... members) throws IOException {
        hosts.begin(1, members);
        hosts.lead(members[0], 1);
        hosts.write(members[0], 1, line);
        hosts.pause();
    }

    /** The first leader, member 1, draws an ID that no peer gets. */
    private void drawInAPartition() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
        cluster.loses = parcel -> parcel.from() == 1 || parcel.to() == 1;
        var _ = hosts.node(1, 1).propose(Journal.line("lost"));
        hosts.pause();
    }

    /** Copies the disk of the running member 1. Its learner, member 2, then stores three writes and the commit of two, and goes down. */
    private MemoryDisk olderCopyOfSoleFounder() throws IOException {
        cluster.loses = parcel -> parcel.from() > 2 || parcel.to() > 2;
        found("first", 1);
        hosts.start(2, Hosts.config(1, GroupStart.JOIN, 2));
        hosts.done(hosts.node(1, 1).membership().addLearner(Hosts.member(2)));
        hosts.pause();
        MemoryDisk copy = cluster.disk(1).afterCrash();
        write(1, 3);
        cluster.loops.runFor(Cluster.LONG);
        hosts.crash(2);
        return copy;
    }

    private void foundWith(boolean hasId, String line, long... members) throws IOException {
        if (!hasId) {
            actAsLastRelease(members[1]);
        }
        found(line, members);
        cluster.peers(members[1]).changesNote = note -> note;
        hosts.pause();
    }

    /** Founds the group twice, and leaves the true one running. Returns the disks of the wrong one. */
    private List<MemoryDisk> foundAgain(long... members) throws IOException {
        found("wrong", members);
        List<MemoryDisk> wrong = replaceDisks(members);
        found("true", members);
        return wrong;
    }

    /** Opens the hosts on empty disks. Returns the former ones. */
    private List<MemoryDisk> replaceDisks(long... members) throws IOException {
        List<MemoryDisk> former = new ArrayList<>();
        for (long member : members) {
            former.add(cluster.disk(member));
            hosts.crash(member);
            cluster.disks.remove(member);
        }
        for (long member : members) {
            hosts.open(member);
        }
        return former;
    }

    private void write(long member, int count) {
        for (int i = 0; i < count; i++) {
            hosts.write(member, 1, "line " + i);
        }
        cluster.loops.runFor(Duration.ofSeconds(1));
    }

    private void join(long member, long leader) throws IOException {
        hosts.start(member, Hosts.config(1, GroupStart.JOIN, member));
        hosts.pause();
        hosts.done(hosts.node(leader, 1).membership().addVoter(Hosts.member(member), Cluster.LONG));
    }

    private void addWithoutChecks(long member) {
        cluster.loses = _ -> false;
        assertThat(cluster.result(hosts.node(1, 1).changeMembership(new ConfChange.V2(
                ConfChangeTransition.AUTO,
                List.of(new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, member)),
                MemberAddresses.encode(List.of(Hosts.member(member)))))))
                .isInstanceOf(MembershipResult.Changed.class);
        cluster.loops.runFor(Cluster.LONG);
    }

    private void awaitRepairOfFirstLeader(LogLines log) {
        hosts.awaitVote(1, 1);
        hosts.awaitLines(1, 1, "first");
        assertOneId(1, 2, 3);
        assertThat(hosts.node(1, 1).running().reported().repair().bindings().ownLogId())
                .isPositive();
        assertThat(log.beginningWith("the group has two histories")).isEmpty();
    }

    private void start(long member) throws IOException {
        hosts.open(member);
        hosts.startStored(member);
    }

    private void restart(long member) throws IOException {
        restartOn(member, cluster.disk(member));
    }

    private void restartOn(long member, MemoryDisk disk) throws IOException {
        hosts.crash(member);
        cluster.disks.put(member, disk);
        start(member);
    }

    /** As if the member had got its snapshot under release 0.7.0. */
    private void loseId(long member) throws IOException {
        hosts.crash(member);
        cluster.disk(member).vanish(HostFile.HISTORIES.in(WAL));
        start(member);
        assertThat(id(member)).isEqualTo(HistoryId.NONE);
    }

    private void actAsLastRelease(long member) {
        cluster.peers(member).changesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof Introduction now ? ofLastRelease(now) : note;
    }

    private static Bytes ofLastRelease(Introduction now) {
        Report all = now.report();
        return new Introduction(
                new Report(all.run(), all.follows(), all.known(), all.asks(), all.durable(),
                        all.losses(), all.logIds(), Map.of(), all.isProvisional(), all.disowns()),
                now.addresses(), now.programVersion(), now.fullDisks(), now.wallMillis(),
                now.skips(), now.keepsUp(), now.isLazy(), now.stalls(), 7).encode();
    }

    private HistoryId id(long member) {
        return hosts.node(member, 1).running().group().history().id();
    }

    private void assertOneId(long first, long... others) {
        for (long member : others) {
            assertThat(id(member).isKnown() && id(member).equals(id(first)))
                    .as("%s and %s", id(member), id(first))
                    .isTrue();
        }
    }

    /** What the server's health report gets. */
    private Map<Long, Long> otherHistories(long member) {
        return GroupInternals.of(hosts.node(member, 1)).facts(MemberProblem.OtherHistory.class)
                .map(MemberProblem.OtherHistory::byPeer).findAny().orElse(Map.of());
    }

    private List<String> problems(long member) {
        return hosts.node(member, 1).details().problems().stream().map(GroupProblem::kind).toList();
    }
}
