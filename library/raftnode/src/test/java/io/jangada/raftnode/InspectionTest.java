// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.trace.internal.ElectionStep;
import io.jangada.raftnode.trace.internal.ElectionStep.Kind;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogOutline;
import io.jangada.raftnode.trace.internal.MessageCount;
import io.jangada.raftnode.trace.internal.MessageType;
import io.jangada.raftnode.trace.internal.ReadySummary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the console sees inside the members of a group, in virtual time. */
class InspectionTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Cluster cluster = new Cluster(3, builder -> builder);
    private long leader;
    private long follower;

    @BeforeEach
    void start() throws IOException {
        cluster.tracing = true;
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        cluster.loops.runFor(SECOND);
    }

    private Inside inside(long member) {
        return cluster.result(GroupInternals.of(cluster.node(member)).inside());
    }

    private EntryId propose(long member) {
        return ((ProposalResult.Applied<Integer>) cluster.propose(member, "a")).id();
    }

    private static long received(Inside inside, long peer, MessageType type) {
        return inside.messages().stream().filter(one -> one.peer() == peer && one.type() == type)
                .mapToLong(MessageCount::receivedCount).sum();
    }

    @Test
    void theLastReadysOfAWriteStayInSightAmongHeartbeats() {
        long index = propose(leader).index();
        cluster.loops.runFor(SECOND);

        Inside inside = inside(leader);
        ReadySummary.Span entry = new ReadySummary.Span(index, index);
        assertThat(inside.readys()).anySatisfy(ready -> {
            assertThat(ready.entries()).isEqualTo(entry);
            assertThat(ready.messages()).containsExactly(MessageType.APP, MessageType.APP);
        }).anySatisfy(ready -> assertThat(ready.committed()).isEqualTo(entry));
        assertThat(inside.readyc().count()).isGreaterThan(inside.readys().get(0).number());
    }

    @Test
    void aForwardedProposalPassesTheFollowersPropcAndTheLeadersRecvc() {
        propose(follower);

        assertThat(inside(follower).channels().propc().count()).isOne();
        assertThat(inside(leader).channels().propc().count()).isZero();
        assertThat(received(inside(leader), follower, MessageType.PROP)).isOne();
        assertThat(inside(follower).messages())
                .contains(new MessageCount(leader, MessageType.PROP, 1, 0));
    }

    @Test
    void onlyTheCountsOfAFollowerThatIsCutOffStandStill() {
        long other = follower % 3 + 1;
        cluster.hub.isolate(follower);
        cluster.loops.runFor(SECOND);
        Inside before = inside(leader);
        cluster.loops.runFor(SECOND);
        Inside after = inside(leader);

        assertThat(received(after, follower, MessageType.HEARTBEAT_RESP)).isPositive()
                .isEqualTo(received(before, follower, MessageType.HEARTBEAT_RESP));
        assertThat(received(after, other, MessageType.HEARTBEAT_RESP))
                .isGreaterThan(received(before, other, MessageType.HEARTBEAT_RESP));
    }

    @Test
    void entriesAreUnstableOnlyAtTheMemberWithTheSlowDisk() {
        cluster.stalls.forcesTake(follower, SECOND);
        long index = propose(leader).index();

        Inside slow = inside(follower);
        assertThat(slow.log().last()).isEqualTo(index);
        assertThat(slow.log().stable()).isEqualTo(index - 1);
        assertThat(slow.openAppendCount()).isPositive();
        assertThat(inside(leader).log().stable()).isEqualTo(index);
    }

    @Test
    void theLogShowsWhereEachTermBegins() {
        propose(leader);
        EntryId lastOfOld = propose(leader);
        cluster.crash(leader);
        long next = cluster.awaitLeader();
        propose(next);
        EntryId last = propose(next);

        LogOutline log = inside(next).log();
        assertThat(log.terms()).containsExactly(new EntryId(1, 1), new EntryId(lastOfOld.term(), 2),
                new EntryId(last.term(), lastOfOld.index() + 1));
        assertThat(List.of(log.committed(), log.stable(), log.last())).containsOnly(last.index());
    }

    @Test
    void theWinnerAndItsVoterRememberTheElection() {
        cluster.crash(leader);
        long winner = cluster.awaitLeader();
        long voter = 6 - leader - winner;
        long term = propose(winner).term();

        assertThat(kinds(winner, term)).containsSubsequence(Kind.PRE_CANDIDATE, Kind.PRE_VOTE_ASKED,
                Kind.PRE_VOTE_RECEIVED, Kind.CANDIDATE, Kind.VOTE_ASKED, Kind.VOTE_RECEIVED,
                Kind.LEADER, Kind.ACKNOWLEDGED, Kind.FIRST_COMMIT)
                .containsOnlyOnce(Kind.FORCED, Kind.ACKNOWLEDGED, Kind.FIRST_COMMIT);
        assertThat(kinds(voter, term)).containsSubsequence(Kind.PRE_VOTE_GRANTED, Kind.VOTE_GRANTED,
                Kind.FOLLOWS);
    }

    @Test
    void aMemberThatCampaignsForEverKeepsOnlyItsLastSteps() {
        cluster.hub.isolate(follower);
        cluster.loops.runFor(Duration.ofMinutes(3));

        assertThat(inside(follower).elections()).hasSize(128);
    }

    @Test
    void aStoppedGroupCanStillBeInspected() {
        long index = propose(leader).index();
        cluster.result(cluster.node(leader).stop());

        assertThat(inside(leader).log().last()).isEqualTo(index);
    }

    private List<Kind> kinds(long member, long term) {
        return inside(member).elections().stream().filter(step -> step.term() == term)
                .map(ElectionStep::kind).toList();
    }
}
