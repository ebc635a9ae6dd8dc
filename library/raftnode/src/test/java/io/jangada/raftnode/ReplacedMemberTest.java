// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.recovery.MemberRecord;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No late event undoes a repair, and a false alarm costs nothing. Member 2 leads the voters 1, 2 and 3. In virtual time. */
class ReplacedMemberTest {
    private static final GroupConfig THREE = Hosts.config(1, GroupStart.NEW, 1, 2, 3);
    private static final Path BINDINGS = Path.of("/member/wal", BindingsFile.NAME);

    private final Hosts hosts = new Hosts(3);
    private final Cluster cluster = hosts.cluster;

    /** Where a member has the binding of its peer from. */
    enum Source {
        LOG, FILE, LEADERS_SNAPSHOT
    }

    ReplacedMemberTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.lead(2, 1);
        hosts.write(2, 1, "first");
        hosts.pause();
    }

    /** Member 3 never hears the replacement, so it still accepts the runs of the old disk. */
    @ParameterizedTest
    @EnumSource
    void oldDiskElectsNobodyWithAPeerThatKnowsOnlyTheBinding(Source source) throws IOException {
        cluster.loses = parcel -> parcel.from() == 1 && parcel.to() == 3;
        MemoryDisk old = restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        if (source != Source.LOG) {
            writeMany();
        }
        if (source == Source.LEADERS_SNAPSHOT) {
            restartOn(3, new MemoryDisk());
            hosts.awaitVote(3, 1);
        }
        hosts.crash(3);
        if (source == Source.LOG) {
            cluster.disk(3).delete(BINDINGS);
        }
        hosts.write(2, 1, "kept");
        hosts.crash(2);

        restartOn(1, old);
        cluster.loses = parcel -> false;
        start(3);
        cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.node(3, 1).status().leader()).isZero();
        start(2);
        hosts.awaitVote(1, 1);
        assertThat(hosts.journal(1, 1).lines()).contains("kept");
    }

    @Test
    void heartbeatForAnotherProcessCommitsNothing() {
        cluster.hub.isolate(2);
        CompletableFuture<ProposalResult<Integer>> alone = hosts.node(2, 1)
                .propose(Journal.line("alone"));
        cluster.loops.runFor(Duration.ofMillis(10));
        EntryId last = hosts.node(2, 1).status().last();

        assertThat(hosts.node(2, 1).running().gate()
                .receive(new Message.Heartbeat(3, 2, last.term() + 1, last.index(), 0))).isTrue();

        assertThat(cluster.result(alone)).isInstanceOf(ProposalResult.Unknown.class);
        assertThat(hosts.journal(2, 1).lines()).containsExactly("first");
    }

    /** The empty directories meet each other, and one of them then meets the other's true directory. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trueDirectoryVotesAfterAStartOnAnEmptyOne(boolean bothReturn) throws IOException {
        hosts.crash(3);
        MemoryDisk third = cluster.disk(3);
        MemoryDisk first = restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        start(3);
        cluster.loops.runFor(Cluster.LONG);
        assertThat(hosts.node(1, 1).status().votes()).isFalse();

        try (LogLines log = new LogLines()) {
            restartOn(1, first);
            if (bothReturn) {
                restartOn(3, third);
            }
            hosts.awaitVote(1, 1);
            hosts.awaitVote(3, 1);
            assertThat(log.beginningWith("member has lost data")).isEmpty();
        }
        hosts.write(1, 1, "second");
        hosts.awaitLines(3, 1, "first", "second");
    }

    /** All have started on empty directories, so each side has recorded a run that the other lacks. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void disputedMajorityWaitsAndWarns(boolean isLastVolumeLost) throws IOException {
        Map<Long, MemoryDisk> volumes = new TreeMap<>(cluster.disks);
        volumes.keySet().forEach(hosts::crash);
        cluster.disks.clear();
        for (long id : volumes.keySet()) {
            start(id);
        }
        hosts.pause();
        volumes.keySet().forEach(hosts::crash);

        try (LogLines log = new LogLines()) {
            restartOn(1, requireNonNull(volumes.get(1L)));
            start(2);
            start(3);
            cluster.loops.runFor(Duration.ofSeconds(45));

            assertThat(volumes.keySet()).noneMatch(id -> hosts.node(id, 1).status().votes());
            assertThat(log.beginningWith("this member or its peer runs on the wrong")).hasSize(4);
        }
        restartOn(2, requireNonNull(volumes.get(2L)));
        restartOn(3, isLastVolumeLost ? new MemoryDisk() : requireNonNull(volumes.get(3L)));
        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "first");
    }

    @Test
    void memberNamesTheStoppedPeerThatItWaitsFor() throws IOException {
        List.of(2L, 3L).forEach(hosts::crash);
        MemoryDisk volume = restartOn(1, new MemoryDisk());
        restartOn(3, new MemoryDisk());
        hosts.pause();
        restartOn(1, volume);
        cluster.loops.runFor(Duration.ofSeconds(10));
        hosts.crash(3);
        start(2);

        cluster.loops.runFor(Duration.ofSeconds(30));

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.node(1, 1).details().problems().getLast().explanation())
                .contains("peer 3", "restart this host");
        restartOn(1, cluster.disk(1));
        hosts.write(1, 1, "second");
        hosts.awaitLines(1, 1, "first", "second");
    }

    /** Member 4 has never met member 1, so it accepts the stray directory, and begins the repair as soon as it hears of the loss. */
    @Test
    void strayLogIsMarkedBeforeANewLeaderCanRepairIt() throws IOException {
        hosts.crash(1);
        addLearner(4);
        hosts.done(hosts.node(2, 1).membership().move(3, Hosts.member(4), Cluster.LONG));
        hosts.lead(4, 1);
        cluster.loses = parcel -> parcel.from() % 2 != parcel.to() % 2;
        restartOn(3, new MemoryDisk());
        restartOn(1, new MemoryDisk());
        hosts.write(1, 1, "wrong");
        hosts.crash(3);

        cluster.loses = parcel -> false;
        cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.node(1, 1).running().group().status().failure())
                .containsInstanceOf(LeftBehindException.class);
    }

    @Test
    void replacedDiskIsRepairedAlthoughANewMemberAnswersFirst() throws IOException {
        MemoryDisk old = restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        addLearner(4);
        hosts.crash(1);
        hosts.pause();
        cluster.loses = parcel -> parcel.from() == 1;
        restartOn(1, old);
        hosts.pause();
        cluster.loses = parcel -> parcel.from() == 1 && parcel.to() != 4;
        cluster.await(
                () -> hosts.node(1, 1).running().recovery().votingRight().hasUnprovenEntries(),
                "the proof");

        cluster.loses = parcel -> false;

        hosts.awaitVote(1, 1);
    }

    /** Both histories have the same term, so the leader's log would continue the wrong one. */
    @Test
    void repairKeepsNoEntryOfAGroupThatEmptyDirectoriesHaveBegun() throws IOException {
        hosts.crash(2);
        hosts.crash(3);
        MemoryDisk first = restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        start(3);
        hosts.write(1, 1, "wrong");
        start(2);
        hosts.pause();

        cluster.loses = parcel -> parcel.from() != 2 && parcel.to() != 2; // Member 3 must tell by itself.
        restartOn(1, first);

        hosts.awaitVote(1, 1);
        for (int start = 0; start < 2; start++) {
            hosts.lead(2, 1);
            hosts.pause();
            assertThat(hosts.node(3, 1).running().group().status().failure())
                    .containsInstanceOf(LeftBehindException.class);
            restartOn(3, cluster.disk(3));
        }
        cluster.loses = parcel -> false;
        hosts.destroy(1, 3);
        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 1, 2, 3));
        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "first");
    }

    /** Member 3 hears a true member over a one-way link, and restarts before that member can prove its loss. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void strayLogIsMarkedAlthoughItHasHeardTheWitnessBefore(boolean writesFirst)
            throws IOException {
        List.of(2L, 3L).forEach(hosts::crash);
        restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        cluster.loses = parcel -> parcel.to() == 2;
        if (writesFirst) {
            start(3);
            hosts.write(1, 1, "wrong");
            start(2);
        } else {
            start(2);
            start(3);
        }
        hosts.pause();
        hosts.crash(2);
        restartOn(1, cluster.disk(1));
        restartOn(3, cluster.disk(3));
        hosts.write(1, 1, "wrong again");

        cluster.loses = parcel -> false;
        start(2);
        hosts.pause();

        assertThat(hosts.node(3, 1).running().recovery().votingRight().isLeftBehind()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberLogsTheEndOfItsRepairOnlyAsAVoter(boolean restartsAsLearner) throws IOException {
        String end = "member has caught up and votes again";
        try (LogLines log = new LogLines()) {
            restartOn(1, new MemoryDisk());
            cluster.await(() -> hosts.node(1, 1).running().recovery().votingRight().votes(),
                    "the end of the loss");
            assertThat(hosts.node(2, 1).status().confState().learners()).containsExactly(1L);
            assertThat(log.beginningWith(end)).isEmpty();
            if (restartsAsLearner) {
                restartOn(1, cluster.disk(1));
            }

            hosts.awaitVote(1, 1);
            hosts.write(1, 1, "second");
            restartOn(1, cluster.disk(1));
            hosts.awaitVote(1, 1);

            assertThat(log.beginningWith(end)).hasSize(1);
        }
    }

    /** So a directory looks that release 0.5.0 has repaired after a rollback. */
    @Test
    void logThatHasPassedItsBindingWithoutARecordNeedsNoRepair() throws IOException {
        restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        writeMany();
        hosts.pause();
        hosts.crash(3);
        hosts.crash(1);
        cluster.disk(1).delete(BINDINGS);

        start(1);

        hosts.awaitVote(1, 1);
        hosts.write(2, 1, "with its acknowledgement");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void olderCopyThatKnowsARunOfALostDirectoryIsRepaired(boolean isOfLastRun) throws IOException {
        MemoryDisk copy = cluster.disk(3).afterCrash();
        if (!isOfLastRun) {
            restartOn(3, cluster.disk(3));
        }
        restartOn(1, cluster.disk(1));
        hosts.awaitVote(1, 1);
        restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        restartOn(1, cluster.disk(1));
        hosts.awaitVote(1, 1);

        restartOn(3, copy);

        hosts.awaitVote(3, 1);
    }

    /** The third disk cannot tell whether the first one came before it or after it. ADR 5 names this cost. */
    @Test
    void absentPeerThatKnowsTheFirstOfThreeDisksCausesOneMoreRepair() throws IOException {
        addLearner(4);
        hosts.crash(4);
        for (int loss = 0; loss < 2; loss++) {
            restartOn(1, new MemoryDisk());
            hosts.awaitVote(1, 1);
        }
        restartOn(1, cluster.disk(1));
        hosts.awaitVote(1, 1);

        try (LogLines log = new LogLines()) {
            hosts.open(4);
            hosts.startStored(4);
            hosts.pause();
            hosts.awaitVote(1, 1);
            restartOn(1, cluster.disk(1));
            hosts.awaitVote(1, 1);

            assertThat(log.beginningWith("member has lost data")).hasSize(1);
        }
        hosts.awaitLines(1, 1, "first");
    }

    @Test
    void learnerRevealsAStrayLog() throws IOException {
        addLearner(4);
        List.of(2L, 3L, 4L).forEach(hosts::crash);
        restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        start(3);
        hosts.write(1, 1, "wrong");

        hosts.open(4);
        hosts.startStored(4);
        hosts.pause();

        assertThat(hosts.node(3, 1).running().recovery().votingRight().isLeftBehind()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logWithoutItsMemberRecordIsRepaired(boolean meetsNewMember) throws IOException {
        hosts.crash(1);
        if (meetsNewMember) {
            addLearner(4);
        }
        cluster.disk(1).delete(Path.of("/member/wal", MemberRecord.FILE));
        cluster.loses = parcel -> parcel.to() == 1 && parcel.from() != 4;
        start(1);
        hosts.pause();

        cluster.loses = parcel -> false;

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isPositive();
    }

    @Test
    void membersVoteOnceTheirStatesAreBack() throws IOException {
        Map<Long, Journal> states = new TreeMap<>();
        for (long id : List.of(1L, 3L)) {
            Journal state = new Journal().keepState();
            states.put(id, state);
            hosts.stop(id, 1);
            hosts.start(id, THREE, state);
            hosts.awaitVote(id, 1);
        }
        writeMany();
        hosts.pause();
        for (long id : states.keySet()) {
            hosts.stop(id, 1);
        }
        for (long id : states.keySet()) {
            hosts.start(id, THREE, new Journal().keepState());
        }
        hosts.pause();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();

        for (Map.Entry<Long, Journal> state : states.entrySet()) {
            hosts.crash(state.getKey());
            hosts.open(state.getKey());
            hosts.start(state.getKey(), THREE, state.getValue());
        }

        hosts.write(1, 1, "again");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatIsWipedDuringItsRepairBecomesAVoter(boolean hasOlderMember) throws IOException {
        showEarlierRelease(3, hasOlderMember);
        restartOn(1, new MemoryDisk());
        cluster.await(() -> hosts.node(2, 1).status().confState().learners().contains(1L),
                "a learner");

        restartOn(1, new MemoryDisk());

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId() == 0).isEqualTo(hasOlderMember);
        hosts.crash(3);
        hosts.write(2, 1, "with its acknowledgement");
    }

    @Test
    void lossOfADestroyedGroupSurvivesACrashRightAfterItsJoin() throws IOException {
        hosts.destroy(1, 1);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));

        restartOn(1, cluster.disk(1).afterCrash());

        assertThat(GroupInternals.of(hosts.node(1, 1)).hasLostData()).isTrue();
    }

    @Test
    void repairAfterARollbackClearsTheBinding() throws IOException {
        restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isPositive();
        showEarlierRelease(3, true);

        restartOn(1, new MemoryDisk());

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowMemberIsPromotedUnderSteadyWrites(boolean hasOlderMember) throws IOException {
        showEarlierRelease(3, hasOlderMember);
        cluster.stalls.forcesTake(1, Duration.ofMillis(50));
        restartOn(1, new MemoryDisk());

        for (int i = 0; i < 1_000 && !hosts.node(1, 1).status().votes(); i++) {
            hosts.write(2, 1, "steady");
            cluster.loops.runFor(Duration.ofMillis(20));
        }

        assertThat(hosts.node(1, 1).status().votes()).isTrue();
        assertThat(hosts.node(2, 1).status().confState().voters()).contains(1L);
    }

    /** The server promotes each learner that its store lists as a voter, so its call overlaps the repair. */
    @Test
    void callThatARepairOvertakesPromotesNothing() throws IOException {
        restartOn(1, new MemoryDisk());
        RaftNode<Integer> leader = hosts.node(2, 1);
        cluster.await(() -> leader.status().confState().learners().contains(1L), "a learner");
        cluster.await(() -> hosts.node(1, 1).running().recovery().votingRight().votes(),
                "the end of the loss");
        cluster.stalls.forcesTake(3, Duration.ofMillis(10));

        hosts.done(leader.membership().promote(1));

        assertThat(leader.status().confState().voters()).contains(1L);
        assertThat(leader.running().group().status().membership().index())
                .isEqualTo(bindingOf(1).at().index());
    }

    @Test
    void repairedMemberTakesItsMembersFromTheLeader() throws IOException {
        hosts.wipe(1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 4));

        hosts.awaitVote(1, 1);

        assertThat(hosts.node(1, 1).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void lateFounderWithAnotherListTakesTheLeaders() throws IOException {
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.write(2, 2, "early");

        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 4));

        hosts.awaitVote(1, 2);
        hosts.awaitLines(1, 2, "early");
        assertThat(hosts.node(1, 2).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    /** The leader can commit nothing without this founder, so its snapshot has no entries. */
    @Test
    void neededFounderWithAnotherListStopsAndCanJoin() throws IOException {
        cluster.loses = parcel -> parcel.from() == 1
                && parcel.message().filter(Message.PreVoteRequest.class::isInstance).isPresent();
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 4));
        hosts.pause();
        assertThat(hosts.node(1, 2).details().problems().getFirst().explanation())
                .contains("[1, 2, 3]", "[1, 2, 4]", "GroupStart.JOIN");

        hosts.destroy(2, 1);
        hosts.start(1, Hosts.config(2, GroupStart.JOIN, 1, 2));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));

        hosts.awaitVote(1, 2);
    }

    /** The member has acknowledged the beginning of the log, and then restarts with a reason to doubt its members. */
    @Test
    void leaderSendsASnapshotToAMemberThatHasAcknowledgedOnlyTheBeginning() throws IOException {
        cluster.loses = parcel -> parcel.to() == 1
                && parcel.message().orElse(null) instanceof Message.AppendRequest;
        GroupConfig second = Hosts.config(2, GroupStart.NEW, 1, 2, 3);
        hosts.start(2, second);
        hosts.start(3, second);
        long term = hosts.lead(2, 2).status().term();
        hosts.start(1, second);
        hosts.pause();
        hosts.host(1).network().send(2, new Message.AppendResponse(1, 2, term, 1));
        hosts.done(hosts.node(2, 2).membership().addLearner(Hosts.member(4)));
        hosts.write(2, 2, "later");
        hosts.stop(1, 2);
        hosts.start(1, second);

        cluster.loses = parcel -> false;

        hosts.awaitLines(1, 2, "later");
    }

    @Test
    void adviceAboutDamagedBindingsKeepsTheData() throws IOException {
        restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        hosts.crash(1);
        cluster.disk(1).zeroSector(BINDINGS, 0);
        cluster.disk(1).zeroSector(BINDINGS, 4_096);
        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageContainingAll(BindingsFile.NAME, "move the file away");

        cluster.disk(1).delete(BINDINGS);
        start(1);

        hosts.awaitVote(1, 1);
        hosts.crash(3);
        hosts.write(2, 1, "second");
        hosts.awaitLines(1, 1, "first", "second");
    }

    private void addLearner(long id) throws IOException {
        hosts.open(id);
        hosts.start(id, Hosts.config(1, GroupStart.JOIN, id));
        hosts.done(hosts.node(2, 1).membership().addLearner(Hosts.member(id)));
        hosts.pause();
    }

    private Binding bindingOf(long member) {
        return hosts.node(2, 1).running().recovery().bindings().of(member);
    }

    private void showEarlierRelease(long id, boolean isOlder) {
        cluster.peers(id).changesNote = note -> isOlder
                && PeerMessage.decode(note).orElseThrow() instanceof PeerMessage.Introduction
                        ? ForwardedChangesTest.withoutSixthVersion(note)
                        : note;
        hosts.pause();
    }

    /** Makes all members take a snapshot, and cut their logs. */
    private void writeMany() {
        for (int i = 0; i < 30; i++) {
            hosts.write(2, 1, "line " + i);
        }
    }

    /** Returns the disk that the member had before. */
    private MemoryDisk restartOn(long id, MemoryDisk disk) throws IOException {
        MemoryDisk before = cluster.disk(id);
        hosts.crash(id);
        cluster.disks.put(id, disk);
        start(id);
        return before;
    }

    private void start(long id) throws IOException {
        hosts.open(id);
        hosts.start(id, THREE);
    }
}
