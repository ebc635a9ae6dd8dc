// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.internal.GroupInternals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What lazy members save, and what they still do at once. The time is virtual, and messages take none. */
class LazinessTest {
    private static final Duration PAUSE = Duration.ofMillis(1);
    private static final Duration TICK = Duration.ofMillis(100);

    private final Map<Long, GroupInternals> groups = new TreeMap<>();
    private final List<Message> sent = new ArrayList<>();
    private Cluster cluster;
    private long leader;
    private long follower;
    private long other;

    @BeforeEach
    void start() throws IOException {
        makeAllLazy(Cluster.of(3));
    }

    /** Ends just after a tick. */
    private void makeAllLazy(Cluster started) {
        cluster = started;
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        other = follower % 3 + 1;
        // The first command has a stamp in place of its proposer, so each member applies it at once.
        assertThat(cluster.propose(leader, "first")).isInstanceOf(ProposalResult.Applied.class);
        cluster.loops.runFor(Duration.ofSeconds(1));
        for (long id = 1; id <= 3; id++) {
            GroupInternals group = GroupInternals.of(cluster.node(id));
            group.mayApplyLate(command -> !command.equals(Journal.line("urgent")));
            group.lazy(true);
            groups.put(id, group);
        }
        sent.clear();
        cluster.overhears = sent::add;
        cluster.await(() -> sent.stream().anyMatch(Message.Heartbeat.class::isInstance), "a tick");
        cluster.loops.runFor(PAUSE);
        sent.clear();
    }

    /** Without the first command. */
    private int applied(long member) {
        return cluster.journal(member).lines().size() - 1;
    }

    private void propose(long member, String line, int count) {
        for (int i = 0; i < count; i++) {
            long begun = cluster.loops.clock().nanos();
            assertThat(cluster.propose(member, line)).isInstanceOf(ProposalResult.Applied.class);
            assertThat(cluster.loops.clock().nanos()).as("the proposer never waits")
                    .isEqualTo(begun);
            cluster.loops.runFor(PAUSE);
        }
    }

    @Test
    void aProposalTakesOneAppendAndOneAcknowledgementForEachFollower() {
        propose(leader, "line", 10);
        assertThat(sent).hasSize(10 * 4);
        assertThat(applied(follower)).isZero();
    }

    @Test
    void allIsAppliedAfterTwoTicks() {
        propose(leader, "line", 10);
        cluster.loops.runFor(TICK.multipliedBy(2));
        assertThat(applied(follower)).isEqualTo(10);
    }

    @Test
    void atMostSixteenEntriesWait() {
        int batches = cluster.journal(follower).batches();
        propose(leader, "line", 17);
        assertThat(applied(follower)).isZero();
        propose(leader, "line", 1); // Its append tells of the 17th commit.
        assertThat(applied(follower)).isEqualTo(17);
        assertThat(cluster.journal(follower).batches()).isEqualTo(batches + 1);
    }

    @Test
    void atMostSixtyFourKibibytesWait() {
        propose(leader, "x".repeat(15_000), 5);
        assertThat(applied(follower)).isZero();
        propose(leader, "line", 1);
        assertThat(applied(follower)).isEqualTo(5);
    }

    @Test
    void onlyTheProposerAppliesAtOnce() {
        propose(follower, "line", 3);
        assertThat(List.of(applied(follower), applied(leader), applied(other)))
                .containsExactly(3, 0, 0);
    }

    @Test
    void aCommandThatMayNotWaitIsAppliedEverywhereAtOnce() {
        propose(follower, "line", 3);
        propose(follower, "urgent", 1);
        assertThat(List.of(applied(leader), applied(other))).containsOnly(4);
    }

    @Test
    void aReadDoesNotWaitForATick() {
        propose(follower, "line", 3);
        long begun = cluster.loops.clock().nanos();
        for (long member : List.of(leader, other)) {
            assertThat(cluster.result(cluster.node(member).readIndex()))
                    .isInstanceOf(ReadResult.Ready.class);
            assertThat(applied(member)).isEqualTo(3);
        }
        assertThat(cluster.loops.clock().nanos()).isEqualTo(begun);
    }

    /** No heartbeat confirms such a read, so none tells the follower of the commit. */
    @Test
    void aLeaseReadDoesNotWaitForATick() throws IOException {
        makeAllLazy(Cluster.of(3, group -> group.readOnly(ReadOnlyMode.LEASE)));
        propose(leader, "line", 3);
        var read = cluster.node(follower).readIndex();
        cluster.loops.runFor(PAUSE);
        assertThat(read).isCompletedWithValueMatching(ReadResult.Ready.class::isInstance);
        assertThat(applied(follower)).isEqualTo(3);
    }

    @Test
    void anEntryIsAppliedAtOnceIfAReadAlreadyWaitsForIt() {
        var read = cluster.node(follower)
                .read(Consistency.atLeast(cluster.node(leader).status().applied() + 1));
        cluster.loops.runFor(PAUSE);
        propose(leader, "line", 2); // The second append tells of the first commit.
        assertThat(read).isCompletedWithValueMatching(ReadResult.Ready.class::isInstance);
    }

    @Test
    void aProbeAfterALostAcknowledgementDoesNotWait() {
        cluster.loses = parcel -> parcel.message()
                .filter(Message.AppendResponse.class::isInstance).isPresent();
        var result = cluster.node(leader).propose(Journal.line("line"));
        cluster.loops.runFor(PAUSE);
        assertThat(result).isNotDone();
        cluster.loses = _ -> false;
        cluster.loops.runFor(TICK);
        assertThat(result).isCompletedWithValueMatching(ProposalResult.Applied.class::isInstance);
    }

    @Test
    void aFutureLeaderLearnsTheCommitBeforeItIsToldToCampaign() {
        propose(leader, "line", 3);
        long commit = cluster.node(leader).status().commit();
        cluster.succeed(cluster.node(leader).transferLeadership(follower));
        assertThat(sent.stream().takeWhile(message -> !(message instanceof Message.TimeoutNow)))
                .anyMatch(message -> message instanceof Message.AppendRequest append
                        && append.to() == follower && append.commit() == commit);
    }

    @Test
    void aChangeOfMembershipIsInForceEverywhereAtOnce() {
        long begun = cluster.loops.clock().nanos();
        assertThat(cluster.result(cluster.node(leader).membership().remove(follower)))
                .isInstanceOf(ChangeResult.Done.class);
        cluster.loops.runFor(Duration.ofNanos(1));
        assertThat(cluster.node(other).status().confState().voters()).doesNotContain(follower);
        assertThat(cluster.loops.clock().nanos()).isEqualTo(begun + 1);
    }

    @Test
    void aMemberThatStopsBeingLazyAppliesEachEntryAtOnce() {
        propose(leader, "line", 3);
        requireNonNull(groups.get(follower)).lazy(false);
        cluster.loops.runFor(PAUSE);
        assertThat(applied(follower)).isEqualTo(2);
        propose(leader, "line", 1);
        assertThat(List.of(applied(follower), applied(other))).containsExactly(4, 0);
    }
}
