// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.internal.PlanId;
import io.jangada.network.HostPort;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.FollowerDetails;
import io.jangada.raftnode.GroupDetails;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.status.internal.MemberDetails;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What the views of several members say together. */
class GroupVerdictTest {
    private static final long TERM = 5;
    /** The first terms of generation 0 with a first state, and of generation 1. */
    private static final long WITH_STATE = 500_000_000_001L;
    private static final long NEXT_GENERATION = 1_000_000_000_001L;

    private final Map<Long, View> views = new TreeMap<>();
    private final Set<Long> emptyHosts = new HashSet<>();
    private final Set<Long> refusing = new HashSet<>();
    private final List<FollowerDetails> followers = new ArrayList<>();
    private ConfState members = ConfState.ofVoters(List.of(1L, 2L, 3L));

    /** By default, a healthy member that follows member 1. */
    private final class View {
        long leader = 1;
        long term = TERM;
        long index = 9;
        boolean votes = true;
        String problem = "";

        GroupDetails details(long id) {
            var status = new RaftStatus(id, leader, term,
                    id == leader ? RoleName.LEADER : RoleName.FOLLOWER,
                    index, index, new EntryId(term, index), 1,
                    index == 0 ? ConfState.EMPTY : members, 0, 0, votes,
                    problem.equals(GroupProblem.STOPPED));
            return new MemberDetails(1, 0, 1, status, id == leader ? followers : List.of(),
                    problem.isEmpty()
                            ? List.of()
                            : List.of(new MemberDetails.Problem(problem, "")));
        }
    }

    @Test
    void healthyGroupSurvivesAMinority() {
        for (int count = 1; count <= 6; count++) {
            members = ConfState.ofVoters(LongStream.rangeClosed(1, count).boxed().toList());
            answer(count);

            assertThat(verdict().spareCount()).hasValue((count - 1) / 2);
            assertThat(verdict().problems()).isEmpty();
        }
    }

    @Test
    void weakerHalfOfAJointConfigurationDecidesAndLearnersDoNotCount() {
        List<Long> strong = List.of(1L, 2L, 4L);
        List<Long> weak = List.of(1L, 2L, 3L);
        answer(1, 2, 4, 5);

        members = new ConfState(strong, List.of(5L, 6L), weak, List.of(3L), true);
        assertOnlyMissing("voter 3 does not answer");
        members = new ConfState(weak, List.of(5L, 6L), strong, List.of(), true);
        assertOnlyMissing("voter 3 does not answer");
    }

    @Test
    void voterThatHasNotStartedIsMissingWhateverTheLeaderSays() {
        answer(1, 2);
        emptyHosts.add(3L);
        leaderHeardThird(9, 0);

        assertOnlyMissing("voter 3 has not started the group, although its host is up");
    }

    @Test
    void voterThatRunsButCannotHelpIsMissing() {
        answer(1, 2, 3);
        leaderHeardThird(9, 40);
        assertOnlyMissing("voter 3 has not answered the leader for 40 s");
        view(3).leader = 0;
        assertOnlyMissing("voter 3 does not hear the leader");
        view(3).votes = false;
        assertOnlyMissing("voter 3 does not vote until its peers confirm that it has lost no data");
        for (String kind : List.of(GroupProblem.LOST_DATA, GroupProblem.DISK_HANGS,
                GroupProblem.STOPPED)) {
            view(3).problem = kind;
            assertOnlyMissing("voter 3 reports the problem " + kind);
        }
    }

    @Test
    void leaderSpeaksForAVoterWhoseServiceDoesNotAnswer() {
        answer(1, 2);

        leaderHeardThird(9, 1);
        assertThat(verdict().spareCount()).hasValue(1);
        leaderHeardThird(9, 4);
        assertOnlyMissing("voter 3 has not answered the leader for 4 s");
        leaderHeardThird(0, 1);
        assertOnlyMissing("voter 3 does not answer");
    }

    @Test
    void hostsThatRefuseTheCallerAreNoOutage() {
        answer(2);
        refusing.addAll(List.of(1L, 3L));

        assertThat(verdict().witness()).isPresent();
        assertThat(verdict().spareCount()).isEmpty();
        assertThat(verdict().problems()).isEmpty();
    }

    @Test
    void leaderWhoseFollowersHaveStoppedIsNone() {
        answer(1);
        view(2).problem = GroupProblem.STOPPED;
        emptyHosts.add(3L);

        assertThat(verdict().witness()).isEmpty();
        assertThat(verdict().problems()).map(GroupProblem::kind).contains(GroupProblem.NO_MAJORITY);
    }

    @Test
    void followersDoNotNameALeaderThatHasSteppedDown() {
        answer(2, 3);
        view(1).leader = 0;

        assertThat(verdict().witness()).isEmpty();
    }

    @Test
    void membersThatNeverCampaignDoNotNameAnUnreachableLeader() {
        view(2).problem = GroupProblem.STOPPED;
        view(3).votes = false;
        answer(4);

        assertThat(verdict().witness()).isEmpty();
    }

    @Test
    void leaderWithASuccessorIsNone() {
        answer(1);
        view(2).leader = 3;
        view(2).term++;
        view(2).problem = GroupProblem.STOPPED;

        assertThat(verdict().witness()).isEmpty();
    }

    @Test
    void secondGenerationIsAnAlarmButDeposesNoLeader() {
        answer(1, 2);
        view(3).leader = 0;
        for (long term : List.of(WITH_STATE, NEXT_GENERATION)) {
            view(3).term = term;

            assertThat(verdict().leader()).isPresent();
            assertThat(verdict().problems()).map(GroupProblem::kind)
                    .contains(GroupProblem.GENERATIONS_DIFFER);
            assertOnlyMissing("voter 3 has another generation");
        }
    }

    @Test
    void memberThatJoinsOrHasAnEmptyDiskIsNoSecondGeneration() {
        view(4).index = 0;
        assertThat(verdict().spareCount()).isEmpty();
        view(1).term = NEXT_GENERATION;
        view(2).index = 1;
        view(2).problem = GroupProblem.NO_STATE;
        view(3).index = 1;
        view(3).problem = GroupProblem.LOST_DATA;

        assertThat(verdict().problems()).map(GroupProblem::kind)
                .doesNotContain(GroupProblem.GENERATIONS_DIFFER);
    }

    @Test
    void majorityThatOnlyTheOperatorReachesPreventsARecovery() throws IOException {
        view(1).leader = 0;
        view(2).leader = 0;
        var survey = new GroupSurvey(Map.of(1L, verdict()), Map.of(), Map.of(), Map.of());
        try (RaftClient unused = RaftClient.builder(7, List.of(new HostPort("127.0.0.1", 1)))
                .open()) {
            var recovery = new RemoteRecovery(unused, 1, survey, TestHosts.LONG);

            assertThatThrownBy(() -> recovery.plan(1)).hasMessageContaining("while a majority");
            assertThatThrownBy(() -> recovery.confirm(new PlanId(1, 1, 0)))
                    .hasMessageContaining("while a majority");
        }
    }

    private void assertOnlyMissing(String explanation) {
        assertThat(verdict().spareCount()).hasValue(0);
        assertThat(verdict().problems())
                .filteredOn(one -> one.kind().equals(GroupProblem.VOTER_MISSING))
                .isSubsetOf(verdict().problems(3)).map(GroupProblem::explanation)
                .containsExactly(explanation);
    }

    private void leaderHeardThird(long match, long secondsAgo) {
        followers.clear();
        followers.add(new MemberDetails.Follower(3, match, 0, Duration.ofSeconds(secondsAgo)));
    }

    private void answer(long... ids) {
        LongStream.of(ids).forEach(this::view);
    }

    private View view(long id) {
        return views.computeIfAbsent(id, _ -> new View());
    }

    private GroupVerdict verdict() {
        return new GroupVerdict(views.keySet().stream().map(id -> view(id).details(id)).toList(),
                new GroupVerdict.Answers(emptyHosts, refusing));
    }
}
