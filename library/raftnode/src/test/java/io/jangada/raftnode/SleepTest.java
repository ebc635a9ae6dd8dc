// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Courier;
import io.jangada.raft.DropReason;
import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three hosts whose groups have fallen asleep. Member 1 leads group 1, on which the tests act. */
@Tag("slow")
class SleepTest {
    private static final int GROUPS = 6;
    private static final Duration WHILE = Duration.ofSeconds(5);

    private final List<Message> sent = new ArrayList<>();

    private Cluster sleeping() throws IOException {
        return sleeping(builder -> builder);
    }

    private Cluster sleeping(UnaryOperator<GroupConfig.Builder> options) throws IOException {
        Cluster cluster = Cluster.of(3, options);
        cluster.awaitLeader();
        cluster.succeed(cluster.node(cluster.leader()).transferLeadership(1));
        for (long id = 1; id <= 3; id++) {
            startOthers(cluster, id);
        }
        cluster.overhears = sent::add;
        assertFallsAsleep(cluster);
        assertThat(cluster.leader()).isOne();
        return cluster;
    }

    private static void startOthers(Cluster cluster, long id) throws IOException {
        for (long group = 2; group <= GROUPS; group++) {
            cluster.startGroup(id, group, GroupStart.NEW);
        }
    }

    private void assertFallsAsleep(Cluster cluster) {
        cluster.loops.runFor(WHILE);
        sent.clear();
        cluster.loops.runFor(WHILE);
        assertThat(sent).isEmpty();
        cluster.running.values()
                .forEach(member -> assertThat(member.host().status().awake()).isZero());
    }

    @Test
    void theOnlyGroupOfItsHostsKeepsItsHeartbeats() throws IOException {
        Cluster cluster = Cluster.of(3);
        cluster.loops.runFor(WHILE);
        cluster.overhears = sent::add;

        cluster.loops.runFor(Duration.ofSeconds(1));

        assertThat(sent).filteredOn(Message.Heartbeat.class::isInstance).hasSize(20);
    }

    @ParameterizedTest
    @EnumSource(ReadOnlyMode.class)
    void callsNeedNoTickAndNoElection(ReadOnlyMode mode) throws IOException {
        Cluster cluster = sleeping(builder -> builder.readOnly(mode));
        long term = cluster.node(1).status().term();
        for (long id = 1; id <= 3; id++) {
            var proposal = cluster.node(id).propose(Bytes.utf8("a"));
            var read = cluster.node(id).readIndex();

            cluster.loops.runFor(Duration.ofMillis(1));

            assertThat(proposal)
                    .isCompletedWithValueMatching(ProposalResult.Applied.class::isInstance);
            assertThat(read).isCompletedWithValueMatching(ReadResult.Ready.class::isInstance);
            assertFallsAsleep(cluster);
            assertThat(cluster.node(id).status().term()).isEqualTo(term);
        }
    }

    @Test
    void theHostsHeartbeatsDoNotRenewALease() throws IOException {
        Cluster cluster = sleeping(builder -> builder.readOnly(ReadOnlyMode.LEASE));
        cluster.loses = parcel -> parcel.message().isPresent();

        assertThat(cluster.result(cluster.node(1).readIndex()))
                .isInstanceOf(ReadResult.Refused.class);
    }

    @ParameterizedTest
    @EnumSource(ReadOnlyMode.class)
    void aSilentLeaderIsReplacedWithinTwoElectionTimeoutsAndStepsDown(ReadOnlyMode mode)
            throws IOException {
        Cluster cluster = sleeping(builder -> builder.readOnly(mode));
        cluster.loses = parcel -> parcel.from() == 1 || parcel.to() == 1;

        cluster.loops.runFor(Duration.ofMillis(900));
        assertThat(sent).isEmpty();
        cluster.loops.runFor(Duration.ofMillis(1_100));

        assertThat(cluster.leader()).isIn(2L, 3L);
        assertFallsAsleep(cluster);
        assertThat(cluster.node(1).status().isLeader()).isFalse();
        cluster.loses = _ -> false;
        assertFallsAsleep(cluster);
        assertThat(cluster.node(1).status().leader()).isEqualTo(cluster.leader());
    }

    @Test
    void aLeaderThatHearsNobodyIsReplacedAlthoughItsHostIsHeard() throws IOException {
        Cluster cluster = sleeping();
        cluster.loses = parcel -> parcel.to() == 1;

        cluster.loops.runFor(WHILE.multipliedBy(2));

        assertThat(cluster.leader()).isIn(2L, 3L);
    }

    @Test
    void aLeaderThatStopsOnALiveHostIsReplacedEvenIfTheFirstNewsIsLost() throws IOException {
        Cluster cluster = sleeping();
        cluster.loses = _ -> true;
        cluster.result(cluster.node(1).stop());
        cluster.loops.runFor(Duration.ofMillis(200));
        cluster.loses = _ -> false;

        assertFallsAsleep(cluster);

        assertThat(cluster.leader()).isIn(2L, 3L);
    }

    @Test
    void groupsSleepWithoutADeadFollowerAndWakeToCatchItUp() throws IOException {
        Cluster cluster = sleeping();
        cluster.stop(3);
        cluster.write(1, "missed");
        assertFallsAsleep(cluster);

        cluster.start(3, GroupStart.NEW);
        assertFallsAsleep(cluster);

        assertThat(cluster.node(3).status().applied())
                .isEqualTo(cluster.node(1).status().applied());
        assertThat(cluster.node(3).status().leader()).isOne();
    }

    @Test
    void aFollowerThatMissedAnEntryKeepsItsLeaderAwake() throws IOException {
        assertRepairs(parcel -> parcel.to() == 3 && parcel.message().isPresent());
    }

    @Test
    void aFollowerThatMissedOnlyTheCommitWakesItsLeader() throws IOException {
        assertRepairs(parcel -> parcel.to() == 3 && parcel.message()
                .filter(message -> !(message instanceof Message.AppendRequest append)
                        || append.entries().isEmpty())
                .isPresent());
    }

    private void assertRepairs(Predicate<Courier.Parcel> lost) throws IOException {
        Cluster cluster = sleeping();
        cluster.loses = lost;
        cluster.write(1, "a");
        cluster.loops.runFor(WHILE);
        long applied = cluster.node(1).status().applied();
        assertThat(cluster.node(3).status().applied()).isLessThan(applied);
        cluster.loses = _ -> false;

        assertFallsAsleep(cluster);

        assertThat(cluster.node(3).status().applied()).isEqualTo(applied);
    }

    @Test
    void callsThatWaitOnAFollowerTimeOutWithoutAnElection() throws IOException {
        Cluster cluster = sleeping();
        cluster.loses = parcel -> parcel.message().filter(Message.Propose.class::isInstance)
                .isPresent();

        var read = cluster.result(
                cluster.node(2).read(new Consistency.Stale(99, ChronoUnit.FOREVER.getDuration())));
        var proposal = cluster.propose(2, "lost");

        assertThat(read).isEqualTo(new ReadResult.Refused(DropReason.LAGGING, 1));
        assertThat(proposal).isInstanceOf(ProposalResult.Unknown.class);
        assertThat(sent).noneMatch(Message.Ballot.class::isInstance);
    }

    @Test
    void aLearnerThatStartsLongAfterItWasAddedWakesTheLeader() throws IOException {
        Cluster cluster = sleeping();
        cluster.succeed(cluster.node(1).membership().addLearner(new Member(4, List.of())));
        assertFallsAsleep(cluster);

        cluster.start(4, GroupStart.JOIN);
        assertFallsAsleep(cluster);

        assertThat(cluster.node(4).status().applied())
                .isEqualTo(cluster.node(1).status().applied());
    }

    @Test
    void aHostWarnsOfAPeersGroupOnlyAfterItHasStoppedStartingGroups() throws IOException {
        Cluster cluster = sleeping();
        try (LogLines log = new LogLines("io.jangada.raftnode.peers.UnknownGroups")) {
            cluster.startGroup(1, 99, GroupStart.NEW);
            for (long group = 10; group < 15; group++) {
                cluster.loops.runFor(WHILE);
                for (long id = 1; id <= 3; id++) {
                    cluster.startGroup(id, group, GroupStart.NEW);
                }
            }
            assertThat(log.beginningWith("peer")).isEmpty();

            cluster.loops.runFor(Cluster.LONG);

            assertThat(log.beginningWith("peer")).hasSize(2)
                    .allMatch(line -> line.contains("runs group 99"));
        }
    }

    @Test
    void aSleepingLeaderLearnsThatDisksAreFullAndThatTheyHaveRoomAgain() throws IOException {
        Cluster cluster = sleeping();
        for (boolean isFull : List.of(true, false)) {
            cluster.node(2).stateFull(isFull);
            cluster.node(3).stateFull(isFull);
            cluster.loops.runFor(WHILE);

            assertThat(cluster.propose(1, "a")).isInstanceOf(
                    isFull ? ProposalResult.Refused.class : ProposalResult.Applied.class);
        }
        assertFallsAsleep(cluster);
    }
}
