// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.leadership.FirstElection;
import io.jangada.raftnode.leadership.NextLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FirstElectionTest {
    private static final ConfState THREE = ConfState.ofVoters(List.of(1L, 2L, 3L));

    private final Set<Long> connected = new HashSet<>();
    private final Counts counts = new Counts();

    @Test
    void theOnlyVoterCampaignsUntilItLeads() {
        FirstElection election = election(10, true);
        election.tick(0, 0, ConfState.ofVoters(List.of(1L)));
        election.tick(1, 0, ConfState.ofVoters(List.of(1L)));
        assertThat(counts.campaigns).isEqualTo(2);
        counts.follows = false;
        election.tick(2, 0, ConfState.ofVoters(List.of(1L)));
        assertThat(counts.campaigns).isEqualTo(2);
        counts.follows = true;
        election.tick(2, 1, ConfState.ofVoters(List.of(1L)));
        election.tick(3, 0, ConfState.ofVoters(List.of(1L)));
        assertThat(counts.campaigns).isEqualTo(2);
        assertThat(counts.ticks).isZero();
    }

    @Test
    void oneOfThreeSkipsTheTimeoutOnceItReachesAMajority() {
        FirstElection election = election(10, true);
        election.tick(0, 0, THREE);
        connected.add(9L);
        election.tick(1, 0, THREE);
        assertThat(counts.ticks).isZero();
        connected.add(3L);
        election.tick(2, 0, THREE);
        assertThat(counts.ticks).isEqualTo(8);
        assertThat(counts.campaigns).isZero();
        election.tick(3, 0, THREE);
        election.tick(4, 0, THREE);
        assertThat(counts.ticks).isEqualTo(8);
    }

    @Test
    void theFirstOfThoseThatReachEachOtherCampaignsOnceATickLater() {
        FirstElection first = election(2, 10, true);
        connected.add(3L);
        first.tick(0, 0, THREE);
        assertThat(counts.campaigns).isZero();
        first.tick(1, 0, THREE);
        first.tick(2, 0, THREE);
        assertThat(counts.campaigns).isEqualTo(1);

        connected.add(1L);
        FirstElection second = election(2, 10, true);
        second.tick(0, 0, THREE);
        second.tick(1, 0, THREE);
        second.tick(2, 0, THREE);
        assertThat(counts.campaigns).isEqualTo(1);
    }

    @Test
    void aLeaderThatIsHeardInTimeIsNotChallenged() {
        connected.add(3L);
        FirstElection election = election(10, true);
        election.tick(0, 0, THREE);
        election.tick(1, 3, THREE);
        election.tick(2, 0, THREE);
        assertThat(counts.campaigns).isZero();
    }

    @Test
    void membersThatStartTogetherElectWithinFourTicks() throws Exception {
        Cluster cluster = Cluster.of(3);
        assertThat(cluster.loops.runUntil(() -> cluster.leader() != 0, Duration.ofMillis(400)))
                .isTrue();
    }

    @Test
    void theGroupsOfTheSameMembersHaveDifferentLeadersAlsoWhenOneHasStopped() throws Exception {
        Cluster cluster = Cluster.of(3);
        List<RaftNode<Integer>> nodes = new ArrayList<>();
        for (long group = 2; group <= 61; group++) {
            for (long id = 1; id <= 3; id++) {
                nodes.add(cluster.startGroup(id, group, GroupStart.NEW).node());
            }
        }
        cluster.await(() -> leaderships(nodes).values().stream().mapToLong(count -> count)
                .sum() == 60, "each group has a leader");
        Map<Long, Long> before = leaderships(nodes);
        assertThat(before).hasSize(3).allSatisfy((_, count) -> assertThat(count)
                .isGreaterThan(10));

        cluster.stop(1);
        cluster.loops.runFor(Duration.ofSeconds(3));
        assertThat(leaderships(nodes)).hasSize(2).allSatisfy((id, count) -> assertThat(count)
                .isGreaterThan(before.getOrDefault(id, 0L) + 5));
    }

    private static Map<Long, Long> leaderships(List<RaftNode<Integer>> nodes) {
        return nodes.stream().map(RaftNode::status)
                .filter(status -> status.isLeader() && !status.stopped())
                .collect(Collectors.groupingBy(RaftStatus::memberId, Collectors.counting()));
    }

    @Test
    void aLongTimeoutIsSkippedInParts() {
        FirstElection election = election(102, true);
        connected.add(2L);
        election.tick(0, 0, THREE);
        assertThat(counts.ticks).isEqualTo(64);
        election.tick(1, 0, THREE);
        assertThat(counts.ticks).isEqualTo(100);
    }

    @Test
    void nothingIsSkippedWithALeaderOrLateOrByALearnerOrWhenOff() {
        connected.add(2L);
        election(10, true).tick(1, 2, THREE);
        election(10, true).tick(51, 0, THREE);
        election(10, true).tick(1, 0, ConfState.ofVoters(List.of(2L, 3L)));
        election(10, false).tick(1, 0, THREE);
        assertThat(counts.ticks).isZero();
        assertThat(counts.campaigns).isZero();
    }

    @Test
    void aGroupOfOneServesBeforeItsFirstTick() throws Exception {
        Cluster cluster = Cluster.of(1);
        assertThat(cluster.loops.runUntil(() -> cluster.leader() == 1, Duration.ofMillis(50)))
                .isTrue();
    }

    @Test
    void aGroupOfOneIsNotKeptWaitingByASlowDisk() throws Exception {
        Cluster cluster = new Cluster(1, builder -> builder);
        cluster.stalls.forcesTake(1, Duration.ofMillis(250));
        cluster.start(1, GroupStart.NEW);
        assertThat(cluster.loops.runUntil(() -> cluster.leader() == 1, Duration.ofSeconds(1)))
                .isTrue();
    }

    private FirstElection election(int electionTimeoutTicks, boolean early) {
        return election(1, electionTimeoutTicks, early);
    }

    private FirstElection election(long member, int electionTimeoutTicks, boolean early) {
        GroupConfig config = GroupConfig
                .builder(1, GroupStart.NEW, List.of(new Member(1, List.of())))
                .electionTimeoutTicks(electionTimeoutTicks).earlyElection(early).build();
        return new FirstElection(config, member, connected::contains,
                NextLeader.precedence(config.group()), counts);
    }

    private static final class Counts implements FirstElection.Core {
        private int campaigns;
        private int ticks;
        private boolean follows = true;

        @Override
        public void campaign() {
            campaigns++;
        }

        @Override
        public boolean follows() {
            return follows;
        }

        @Override
        public void tick() {
            ticks++;
        }
    }
}
