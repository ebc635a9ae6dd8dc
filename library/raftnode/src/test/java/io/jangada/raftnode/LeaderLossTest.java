// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the loss of a leader costs: the time without one, and the proposals that it had. In virtual time. */
class LeaderLossTest {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private Cluster cluster;
    private long leader;
    private long follower;

    @BeforeEach
    void start() throws IOException {
        start(options -> options);
    }

    private void start(UnaryOperator<GroupConfig.Builder> options) throws IOException {
        cluster = Cluster.of(3, options);
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        assertThat(cluster.propose(leader, "first")).isInstanceOf(ProposalResult.Applied.class);
        cluster.loops.runFor(ELECTION_TIMEOUT);
    }

    private CompletableFuture<ProposalResult<Integer>> propose(long member, String line) {
        CompletableFuture<ProposalResult<Integer>> result = cluster.node(member)
                .propose(Journal.line(line));
        cluster.loops.runFor(Duration.ofMillis(1));
        return result;
    }

    private void awaitSuccessor() {
        cluster.await(() -> cluster.leader() != leader && cluster.leader() != 0, "a new leader");
    }

    @Test
    void writesGoOnWithinATickAfterTheLeadersProcessEnds() {
        cluster.crash(leader);

        var result = propose(follower, "second");
        cluster.loops.runFor(TICK);

        assertThat(result.getNow(null)).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void writesGoOnWithinATickAfterANeededVoterHasRestoredItsSnapshot() throws IOException {
        start(options -> options.snapshotCount(5).catchUpEntries(1));
        long lagging = follower % 3 + 1;
        cluster.hub.isolate(lagging);
        cluster.loops.runFor(ELECTION_TIMEOUT.multipliedBy(3));
        for (int i = 0; i < 20; i++) {
            cluster.write(leader, "more");
        }
        cluster.stalls.stallApplies(lagging, true);
        cluster.hub.heal();
        cluster.await(() -> cluster.node(lagging).snapshotProgress().stream()
                .anyMatch(one -> one.step() == SnapshotProgress.Step.RESTORING), "a restore");

        cluster.crash(leader);
        cluster.loops.runFor(ELECTION_TIMEOUT.multipliedBy(3));
        assertThat(cluster.leader()).isZero();
        cluster.stalls.stallApplies(lagging, false);
        var result = propose(follower, "last");
        cluster.loops.runFor(TICK);

        assertThat(result.getNow(null)).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void withLeaseReadsTheOthersKeepTheirPromise() throws IOException {
        start(options -> options.readOnly(ReadOnlyMode.LEASE));
        long term = cluster.node(leader).status().term();

        cluster.crash(leader);
        cluster.loops.runFor(ELECTION_TIMEOUT.minus(TICK.multipliedBy(2)));

        assertThat(cluster.running.values()).allMatch(one -> one.node().status().term() == term);
        awaitSuccessor();
    }

    @Test
    void theGroupsOfALostHostGetDifferentLeaders() throws IOException {
        List<RaftNode<Integer>> groups = new ArrayList<>();
        for (long group = 2; group <= 30; group++) {
            for (long id = 1; id <= 3; id++) {
                RaftNode<Integer> node = cluster.startGroup(id, group, GroupStart.NEW).node();
                if (id == follower) {
                    groups.add(node);
                }
            }
        }
        cluster.loops.runFor(ELECTION_TIMEOUT.multipliedBy(5));
        groups.removeIf(node -> node.status().leader() != leader);

        cluster.crash(leader);
        cluster.loops.runFor(TICK);

        assertThat(groups.stream().map(node -> node.status().leader()).distinct())
                .containsExactlyInAnyOrderElementsOf(cluster.running.keySet());
    }

    @Test
    void aDeposedLeaderRefusesWhatTheNewLogLacks() {
        cluster.hub.isolate(leader);
        var lost = propose(leader, "lost");
        awaitSuccessor();
        assertThat(lost).isNotDone();

        cluster.hub.heal();
        cluster.loops.runFor(TICK.multipliedBy(3));

        assertThat(lost.getNow(null)).isEqualTo(
                new ProposalResult.Refused<>(DropReason.LEADER_CHANGED, true, cluster.leader()));
        assertThat(cluster.journal(leader).lines()).containsExactly("first");
    }

    @Test
    void aDeposedLeaderAnswersWhatTheNewLogHas() {
        cluster.loses = parcel -> parcel.to() == leader;
        var kept = propose(leader, "kept");
        cluster.hub.isolate(leader);
        awaitSuccessor();

        cluster.loses = _ -> false;
        cluster.hub.heal();

        assertThat(cluster.result(kept)).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void aSnapshotHidesTheFateOfAProposal() throws IOException {
        start(options -> options.snapshotCount(5).catchUpEntries(1));
        cluster.loses = parcel -> parcel.to() == leader;
        var hidden = propose(leader, "hidden");
        cluster.hub.isolate(leader);
        awaitSuccessor();
        for (int i = 0; i < 20; i++) {
            assertThat(cluster.propose(follower, "more"))
                    .isInstanceOf(ProposalResult.Applied.class);
        }

        cluster.loses = _ -> false;
        cluster.hub.heal();
        cluster.loops.runFor(ELECTION_TIMEOUT);

        assertThat(cluster.journal(leader).lines()).contains("hidden");
        assertThat(hidden.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
    }

    @Test
    void aProposalThatWasForwardedToAKilledLeaderEndsWithTheElection() {
        cluster.loses = parcel -> parcel.to() == leader;
        var lost = propose(follower, "lost");

        cluster.crash(leader);
        cluster.loops.runFor(TICK);

        assertThat(lost.getNow(null))
                .isEqualTo(new ProposalResult.Unknown<>(UnknownCause.TIMED_OUT, cluster.leader()));
    }

    @Test
    void aProposalThatWasForwardedToASilentLeaderEndsAnElectionTimeoutLater() {
        cluster.loses = parcel -> parcel.to() == leader || parcel.from() == leader;
        var lost = propose(follower, "lost");
        awaitSuccessor();

        cluster.loops.runFor(ELECTION_TIMEOUT.minus(TICK.multipliedBy(2)));
        assertThat(lost).isNotDone();
        cluster.loops.runFor(TICK.multipliedBy(3));

        assertThat(lost.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
    }

    @Test
    void theOldLeaderMayStillPassAProposalOn() {
        List<Message> late = new ArrayList<>();
        cluster.loses = parcel -> parcel.message().filter(Message.Propose.class::isInstance)
                .map(late::add).isPresent();
        var delayed = propose(follower, "delayed");
        cluster.loses = _ -> false;
        assertThat(cluster.result(cluster.node(leader).transferLeadership(follower % 3 + 1)))
                .isInstanceOf(TransferResult.Transferred.class);
        cluster.loops.runFor(TICK.multipliedBy(3));

        assertThat(cluster.node(leader).running().gate().receive(late.get(0))).isTrue();

        assertThat(cluster.result(delayed)).isInstanceOf(ProposalResult.Applied.class);
    }
}
