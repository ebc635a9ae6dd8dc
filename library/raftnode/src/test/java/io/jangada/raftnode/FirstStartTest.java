// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new directory votes only after each voter has answered it once, or the log has admitted it. */
@Tag("slow")
class FirstStartTest {
    private static final Path ANSWERS = HostFile.ANSWERS.in(Path.of("/member/wal"));

    private final Cluster cluster = new Cluster(3, group -> group);

    @Test
    void majorityWaitsForTheLastFounderAndNamesIt() throws IOException {
        try (LogLines log = new LogLines()) {
            start(1, 2);
            run(60);

            assertThat(cluster.leader()).isZero();
            assertThat(missing(cluster.node(1))).singleElement().asString()
                    .contains("members 3 have not", "RaftHost.declareNew(1)");
            assertThat(log.beginningWith("the data directory is new")).hasSize(2);
        }
        start(3);

        cluster.write(cluster.awaitLeader(), "first");
        assertThat(missing(cluster.node(1))).isEmpty();
    }

    @Test
    void twoLateVolumesDoNotFoundTheGroupAgain() throws IOException {
        foundAndStop();
        MemoryDisk first = cluster.disk(1);
        MemoryDisk second = cluster.disk(2);
        wipe(1, 2);

        start(1, 2);
        run(30);
        stop(1, 2);
        start(1, 2); // The directories have run before, and are still new.
        run(30);
        assertThat(cluster.leader()).isZero();

        stop(1, 2);
        cluster.disks.put(1L, first);
        cluster.disks.put(2L, second);
        start(1, 2, 3);
        cluster.write(cluster.awaitLeader(), "new");
        assertThat(cluster.journal(cluster.leader()).lines()).containsExactly("old", "new");
    }

    /** Member 3 has never met member 2, and only member 1 knows what member 2 has acknowledged. */
    @ParameterizedTest
    @EnumSource
    void wipedMemberElectsNoLateFounder(GroupStart how) throws IOException {
        declareAndStart(1, 2);
        cluster.write(cluster.awaitLeader(), "old");
        stop(1, 2);
        wipe(2);

        cluster.start(2, how);
        declareAndStart(3);
        run(30);
        assertThat(cluster.leader()).isZero();

        start(1);
        cluster.await(() -> cluster.journal(2).lines().equals(List.of("old"))
                && cluster.node(2).status().votes(), "the repair");
    }

    @Test
    void declarationOutlastsARestart() throws IOException {
        start(1, 2);
        run(5);
        stop(1, 2);

        declareAndStart(1, 2);
        cluster.crash(1);
        start(1);

        cluster.write(cluster.awaitLeader(), "first");
    }

    @Test
    void founderWithEntriesCanDoWithoutAVoterThatItNeverMet() throws IOException {
        cluster.loses = parcel -> parcel.from() != 1 && parcel.to() != 1;
        start(1, 2);
        declareAndStart(3);
        cluster.write(cluster.awaitLeader(), "old");
        cluster.await(() -> cluster.node(2).status().last().index() > 1, "an entry");
        run(5);
        assertThat(cluster.node(2).status().votes()).isFalse();
        stop(2, 3);

        declareAndStart(2);

        run(5);
        cluster.write(cluster.awaitLeader(), "new");
    }

    @Test
    void restartNeedsOnlyAMajority() throws IOException {
        start(1, 2, 3);
        cluster.awaitLeader();
        LongStream.of(1, 2, 3).forEach(cluster::crash);

        start(1, 2);

        cluster.write(cluster.awaitLeader(), "first");
    }

    @Test
    void voterThatWasAddedMeanwhileBlocksNoRestart() throws IOException {
        addFourthVoterWhileThirdIsDown();
        stop(4);

        start(3);

        cluster.await(() -> cluster.node(3).status().votes(), "the vote");
        run(5);
        cluster.write(cluster.awaitLeader(), "new");
    }

    @Test
    void replacementOfADeadVoterVotesAfterARestart() throws IOException {
        addFourthVoterWhileThirdIsDown();
        run(1);

        cluster.crash(4);
        cluster.start(4, JOIN);

        cluster.await(() -> cluster.node(4).status().votes(), "the vote");
        cluster.write(cluster.awaitLeader(), "new");
    }

    @Test
    void repairedMemberVotesAfterARestartWithoutAllAnswers() throws IOException {
        Cluster five = Cluster.of(5);
        five.write(five.awaitLeader(), "old");
        five.stop(5);
        five.stop(4);
        five.disks.remove(4L);
        five.start(4, NEW);
        five.await(() -> five.node(4).status().votes(), "the repair");

        five.stop(4);
        five.start(4, NEW);

        five.await(() -> five.node(4).status().votes(), "the vote");
    }

    @Test
    void removalOfTheMissingFounderEndsTheWait() throws IOException {
        Cluster five = new Cluster(5, group -> group);
        for (long id = 1; id <= 3; id++) {
            five.startDeclared(id);
        }
        five.start(4, NEW);
        long leader = five.awaitLeader();
        five.write(leader, "first");
        five.loops.runFor(Duration.ofSeconds(5));
        assertThat(missing(five.node(4))).hasSize(1);

        five.succeed(five.node(leader).membership().remove(5));

        five.await(() -> five.node(4).status().votes(), "the vote");
    }

    @Test
    void laterGroupWaitsForNoHostThatHasAnswered() throws IOException {
        foundAndStop();
        start(1, 2);

        RaftNode<Integer> later = cluster.startGroup(1, 2, NEW).node();
        cluster.startGroup(2, 2, NEW);

        cluster.await(() -> later.status().leader() != 0, "a leader");
    }

    @Test
    void childOfASplitWaitsForNobodyIfItsParentVotes() throws IOException {
        declareAndStart(1, 2);
        long leader = cluster.awaitLeader();
        for (long id = 1; id <= 2; id++) {
            RaftHost host = cluster.running(id).host();
            cluster.journal(id).whenNextApplied(() -> {
                try {
                    host.create(config(2, 1, 2, 3), 0, new Journal().snapshot());
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        }
        cluster.write(leader, "split");
        run(1);

        RaftNode<Integer> child = cluster.startGroup(1, 2, NEW).node();
        cluster.startGroup(2, 2, NEW);

        cluster.await(() -> child.status().leader() != 0, "a leader");
    }

    @Test
    void loneGroupClearsNoOtherGroup() throws IOException {
        for (long id = 1; id <= 2; id++) {
            RaftHost host = cluster.open(id);
            RaftNode<Integer> lone = host.start(config(10 + id, id), new Journal());
            cluster.await(() -> lone.status().isLeader(), "a leader");
            cluster.running.put(id, cluster.startGroup(host, 1, NEW, new Journal()));
        }

        run(30);

        assertThat(cluster.leader()).isZero();
    }

    /** Host 3 is up from the beginning, and starts the group later, with the second list. */
    @Test
    void overlappingListsElectOneLeaderAtMost() throws IOException {
        RaftHost shared = cluster.open(3);
        RaftNode<Integer> fourth = startTwoLists();
        assertThat(cluster.leader()).isZero();
        assertThat(fourth.status().leader()).isZero();

        shared.start(config(1, 3, 4, 5), new Journal());
        run(30);

        assertThat(cluster.leader()).isZero();
        assertThat(fourth.status().leader()).isNotZero();
    }

    @ParameterizedTest
    @EnumSource
    void commonMemberWithNeitherListAdmitsNobody(GroupStart how) throws IOException {
        cluster.open(3).start(config(1, how, 1, 2, 3, 4, 5), new Journal());

        RaftNode<Integer> fourth = startTwoLists();

        assertThat(List.of(cluster.node(1), fourth)).allSatisfy(node -> {
            assertThat(node.status().leader()).isZero();
            assertThat(missing(node)).singleElement().asString().contains("members 3 have not");
        });
    }

    /** No Raft message arrives, so only the answers show member 2 that the group has begun. */
    @Test
    void joinerCountsOnceTheGroupHasCommitted() throws IOException {
        Cluster five = new Cluster(5, group -> group);
        for (long id : List.of(1L, 4L, 5L)) {
            five.startDeclared(id);
        }
        five.write(five.awaitLeader(), "first");
        five.write(five.leader(), "second");
        five.loses = parcel -> parcel.message().isPresent();

        five.start(3, JOIN);
        five.start(2, NEW);

        five.await(() -> five.node(2).status().votes(), "the vote");
    }

    @Test
    void directoryOfAnEarlierReleaseNeverBecomesNew() throws IOException {
        start(1, 2);
        stop(1, 2);
        cluster.disk(1).delete(ANSWERS);
        cluster.disk(2).delete(ANSWERS);

        start(1, 2);
        RaftNode<Integer> later = cluster.startGroup(1, 2, NEW).node();
        cluster.startGroup(2, 2, NEW);

        cluster.write(cluster.awaitLeader(), "first");
        cluster.await(() -> later.status().leader() != 0, "a leader");
        assertThat(cluster.disk(1).exists(ANSWERS)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashDuringTheFirstStartLeavesTheDirectoryNew(boolean keepsWrites) throws IOException {
        Cluster counted = new Cluster(3, group -> group);
        counted.start(1, NEW);
        for (long at = 1; at <= counted.disk(1).operations(); at++) {
            Cluster first = new Cluster(3, group -> group);
            first.disk(1).crashAt(at);
            try {
                first.start(1, NEW);
            } catch (IOException _) {
                assertThat(first.disk(1).isCrashed()).isTrue();
            }
            first.disk(1).crash();
            first.disk(1).restart(keepsWrites ? Tear.KEEP_ALL : Tear.LOSE_ALL);

            Cluster next = new Cluster(3, group -> group);
            next.disks.put(1L, first.disk(1).copy());
            next.start(1, NEW);
            next.startDeclared(2);
            next.loops.runFor(Duration.ofSeconds(3));

            assertThat(next.node(1).status().votes()).as("crash at %s", at).isFalse();
            next.start(3, NEW);
            next.await(() -> next.node(1).status().votes(), "the vote");
        }
    }

    @Test
    void corruptFileWaitsForAllVotersOnceMore() throws IOException {
        foundAndStop();
        cluster.disk(1).flipBit(ANSWERS, 0, 0);
        cluster.disk(1).flipBit(ANSWERS, 12 << 10, 0);

        start(1, 2);
        run(5);
        assertThat(missing(cluster.node(1))).hasSize(1);
        start(3);
        cluster.await(() -> cluster.node(1).status().votes(), "the vote");
        stop(1, 3);

        start(1);

        cluster.await(() -> cluster.node(1).status().votes(), "the vote");
    }

    /** Members 1 and 2 list the members 1 to 3, and members 4 and 5 list 3 to 5. Returns member 4. */
    private RaftNode<Integer> startTwoLists() throws IOException {
        cluster.loses = parcel -> Math.min(parcel.from(), parcel.to()) < 3
                && Math.max(parcel.from(), parcel.to()) > 3;
        start(1, 2);
        RaftNode<Integer> fourth = cluster.open(4).start(config(1, 3, 4, 5), new Journal());
        cluster.open(5).start(config(1, 3, 4, 5), new Journal());
        run(30);
        return fourth;
    }

    private void addFourthVoterWhileThirdIsDown() throws IOException {
        foundAndStop();
        start(1, 2);
        cluster.start(4, JOIN);
        cluster.succeed(cluster.node(cluster.awaitLeader()).membership().addVoter(member(4),
                Cluster.LONG));
    }

    private void foundAndStop() throws IOException {
        start(1, 2, 3);
        cluster.write(cluster.awaitLeader(), "old");
        run(1);
        stop(1, 2, 3);
    }

    private void start(long... ids) throws IOException {
        for (long id : ids) {
            cluster.start(id, NEW);
        }
    }

    private void declareAndStart(long... ids) throws IOException {
        for (long id : ids) {
            cluster.startDeclared(id);
        }
    }

    private void stop(long... ids) {
        LongStream.of(ids).forEach(cluster::stop);
    }

    private void wipe(long... ids) {
        LongStream.of(ids).forEach(cluster.disks::remove);
    }

    private void run(int seconds) {
        cluster.loops.runFor(Duration.ofSeconds(seconds));
    }

    private static Member member(long id) {
        return new Member(id, List.of());
    }

    private static GroupConfig config(long group, long... ids) {
        return config(group, NEW, ids);
    }

    private static GroupConfig config(long group, GroupStart how, long... ids) {
        return GroupConfig
                .builder(group, how, LongStream.of(ids).mapToObj(FirstStartTest::member).toList())
                .limits(Cluster.LIMITS).build();
    }

    private static List<String> missing(RaftNode<?> node) {
        return node.details().problems().stream()
                .filter(problem -> problem.kind().equals(GroupProblem.FOUNDER_MISSING))
                .map(GroupProblem::explanation).toList();
    }
}
