// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** {@link Session#callOnce} on three members, in virtual time. The group keeps one session, so a new one expires the one before. */
class CallOnceTest {
    private static final Duration WITHIN = Duration.ofSeconds(30);
    private static final Duration BEYOND_AN_ATTEMPT = Duration.ofSeconds(8);
    private static final int PENDING_MAX = Session.OPEN_MAX + 100;

    private final Cluster cluster = Cluster.of(3);
    private final List<Journal> journals = new ArrayList<>();
    private final List<RaftNode<SessionAnswer<Integer>>> nodes = new ArrayList<>();
    private final int leader;
    private final int follower;

    CallOnceTest() throws IOException {
        List<Member> members = LongStream.of(1, 2, 3).mapToObj(id -> new Member(id, List.of()))
                .toList();
        GroupConfig config = GroupConfig.builder(2, GroupStart.NEW, members)
                .limits(Cluster.LIMITS.withPendingProposalsMax(PENDING_MAX)).build();
        for (Member member : members) {
            journals.add(new Journal());
            nodes.add(cluster.running(member.id()).host().start(config,
                    SessionStateMachineTest.machine(journals.getLast(),
                            new SessionLimits(1, 1 << 20, Duration.ofHours(1)))));
        }
        cluster.await(() -> node(1).status().leader() != 0, "a leader");
        leader = (int) node(1).status().leader();
        follower = leader % 3 + 1;
        assertThat(applied(call(follower, "first"))).isOne();
    }

    @Test
    void aCallWhoseResultWasLostIsAppliedOnce() {
        var call = callInDoubt();

        cluster.hub.heal();

        assertThat(applied(call)).isEqualTo(2);
        assertThat(lines(leader)).containsExactly("first", "once");
    }

    @Test
    void aCallOutlivesItsLeader() {
        cluster.hub.isolate(leader);

        assertThat(applied(call(follower, "once"))).isEqualTo(2);
        assertThat(lines(follower)).containsExactly("first", "once");
    }

    @Test
    void anExpiredSessionIsReplaced() {
        applied(call(leader, "evicts"));

        assertThat(applied(call(follower, "again"))).isEqualTo(3);
    }

    @Test
    void aCallInDoubtDoesNotMoveToANewSession() {
        var call = callInDoubt();
        applied(call(leader, "evicts"));

        cluster.hub.heal();

        assertThat(cluster.result(call)).isInstanceOf(ProposalResult.Unknown.class);
        applied(call(follower, "next"));
        assertThat(lines(follower)).containsExactly("first", "once", "evicts", "next");
    }

    @Test
    void laterRefusalsDoNotHideAnAttemptInDoubt() {
        var call = callInDoubt();

        cluster.loops.runFor(WITHIN);

        assertThat(call)
                .isCompletedWithValue(new ProposalResult.Unknown<>(UnknownCause.TIMED_OUT, 0));
    }

    @Test
    void theTimeLimitEndsAnOpenAttemptAsUnknown() {
        cluster.hub.cut(leader, follower);
        var call = Session.callOnce(node(follower), Bytes.utf8("once"), Duration.ofMillis(300));

        cluster.loops.runFor(Duration.ofMillis(500));

        assertThat(call).isCompletedWithValueMatching(ProposalResult.Unknown.class::isInstance);
        assertThat(lines(leader)).contains("once");
    }

    @Test
    void aCallThatWasAlwaysRefusedNamesTheReason() {
        var call = Session.callOnce(node(follower), Bytes.utf8("new"), 2, Duration.ofSeconds(1));

        assertThat(cluster.result(call))
                .isEqualTo(new ProposalResult.Refused<>(DropReason.OLDER_VERSION, true, leader));
    }

    @Test
    void aCallWithoutASessionIsRefusedAndTheNextOneWorks() {
        cluster.hub.isolate(leader);
        var call = call(leader, "never");
        cluster.loops.runFor(WITHIN.plusSeconds(1));
        assertThat(call).isCompletedWithValueMatching(ProposalResult.Refused.class::isInstance);

        cluster.hub.heal();

        assertThat(applied(call(leader, "next"))).isEqualTo(2);
    }

    @Test
    void aStopEndsOpenCallsAndRefusesNewOnes() {
        var call = callInDoubt();

        cluster.result(node(follower).stop());

        assertThat(call)
                .isCompletedWithValue(new ProposalResult.Unknown<>(UnknownCause.STOPPED, 0));
        assertThat(call(follower, "late"))
                .isCompletedWithValue(new ProposalResult.Refused<>(DropReason.STOPPED, false, 0));
    }

    @Test
    void callsWaitForRoomInTheSessionUpToALimit() {
        cluster.hub.isolate(follower);
        var calls = IntStream.range(0, PENDING_MAX).mapToObj(i -> call(follower, "c" + i)).toList();

        assertThat(cluster.result(call(follower, "more")))
                .isEqualTo(new ProposalResult.Refused<>(DropReason.OVERLOADED, true, leader));
        cluster.hub.heal();

        assertThat(calls.stream().map(this::applied).distinct()).hasSize(PENDING_MAX);
        assertThat(lines(follower)).hasSize(PENDING_MAX + 1);
    }

    @Test
    void theCallerMayReuseItsArray() {
        byte[] array = {'a'};
        var call = Session.callOnce(node(leader), Bytes.wrap(array), WITHIN);
        array[0] = 'b';

        applied(call);

        assertThat(lines(leader)).endsWith("a");
    }

    @Test
    void badArgumentsFailOnTheCallersThread() {
        int bytesMax = Cluster.LIMITS.proposalBytesMax() - 33;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> applied(call(leader, "x".repeat(bytesMax + 1))))
                .withMessageContaining((bytesMax + 1) + " bytes, more than the " + bytesMax);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> applied(Session.callOnce(node(leader), Bytes.EMPTY, Duration.ZERO)))
                .withMessageContaining("PT0S");
        assertThat(applied(call(leader, "x".repeat(bytesMax)))).isEqualTo(2);
    }

    /** The group has applied this call, but the follower's first attempt has timed out. */
    private CompletableFuture<ProposalResult<Integer>> callInDoubt() {
        cluster.hub.cut(leader, follower);
        var call = call(follower, "once");
        cluster.loops.runFor(BEYOND_AN_ATTEMPT);
        assertThat(lines(leader)).endsWith("once");
        assertThat(call).isNotDone();
        return call;
    }

    private CompletableFuture<ProposalResult<Integer>> call(int id, String command) {
        return Session.callOnce(node(id), Bytes.utf8(command), WITHIN);
    }

    private int applied(CompletableFuture<ProposalResult<Integer>> call) {
        assertThat(cluster.result(call)).isInstanceOf(ProposalResult.Applied.class);
        return ((ProposalResult.Applied<Integer>) call.join()).result();
    }

    private RaftNode<SessionAnswer<Integer>> node(int id) {
        return nodes.get(id - 1);
    }

    private List<String> lines(int id) {
        return journals.get(id - 1).lines();
    }
}
