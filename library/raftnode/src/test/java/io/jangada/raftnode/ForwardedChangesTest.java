// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Network;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.protocol.internal.ChangeRequest;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls of {@link Membership} on member 2, while member 1 leads. */
@Tag("slow")
class ForwardedChangesTest {
    private static final Duration MOMENT = Duration.ofMillis(200);

    private final Hosts hosts = new Hosts(4);
    private final Membership calls;

    ForwardedChangesTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.start(4, Hosts.config(1, GroupStart.JOIN, 1, 2, 3, 4));
        hosts.lead(1, 1);
        calls = hosts.node(2, 1).membership();
    }

    @Test
    void followerHasAppliedItsChangeWhenTheCallEnds() {
        hosts.cluster.loses = parcel -> parcel.to() == 2 && parcel.message().isPresent();
        CompletableFuture<ChangeResult> added = calls.addVoter(member(4),
                Duration.ofNanos(Long.MAX_VALUE / 2));
        hosts.cluster.loops.runFor(Duration.ofSeconds(3));
        hosts.cluster.loses = _ -> false;

        assertVoters(added, 1L, 2L, 3L, 4L);
        assertThat(hosts.node(2, 1).status().confState())
                .isEqualTo(hosts.node(1, 1).status().confState());
    }

    @Test
    void removalOfALearnerWaitsForTheSuccessorOfADeadLeader() {
        hosts.done(calls.addLearner(member(4)));
        hosts.host(1).network().close();

        hosts.done(calls.remove(4));
    }

    @Test
    void followerPromotesAndRemovesTheLeader() {
        hosts.done(calls.addLearner(member(4)));

        assertVoters(calls.promote(4), 1L, 2L, 3L, 4L);
        assertVoters(calls.remove(1), 2L, 3L, 4L);
    }

    @Test
    void followerReplacesADeadMember() {
        hosts.crash(3);

        assertVoters(calls.replace(3, member(4), WHILE), 1L, 2L, 4L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void followerMovesTheLeaderOrItself(long from) {
        assertVoters(calls.move(from, member(4), WHILE), 3 - from, 3L, 4L);
    }

    @Test
    void followerThatRemovesItselfNeedsNoAnswer() {
        loseAnswers();

        hosts.done(calls.remove(2));

        assertThat(hosts.node(1, 1).members()).doesNotContain(member(2));
    }

    @Test
    void lostAnswerLeavesTheResultUnknown() {
        loseAnswers();
        CompletableFuture<ChangeResult> removed = calls.remove(3);
        hosts.cluster.loops.runFor(Duration.ofSeconds(36));

        assertThat(removed)
                .isCompletedWithValue(new ChangeResult.Unknown(UnknownCause.TIMED_OUT, 1));
    }

    @Test
    void lossOfTheLeaderEndsALongCallAsUnknown() {
        CompletableFuture<ChangeResult> added = calls.addVoter(member(9), Duration.ofHours(1));
        hosts.pause();
        hosts.crash(1);

        assertThat(hosts.cluster.result(added)).isInstanceOf(ChangeResult.Unknown.class);
    }

    @Test
    void callThatCannotBeSentIsRefused() {
        assertThat(assertRefused(
                calls.addLearner(member(4), Bytes.wrap(new byte[Network.NOTE_BYTES_MAX])),
                ChangeRefusal.NOT_LEADER).explanation()).contains("at most 65536");
        hosts.cluster.hub.cut(2, 1);
        assertNotLeader(calls.remove(3));
    }

    @Test
    void forwardedCallGoesNoFurther() {
        var removal = new ChangeRequest(ChangeRequest.Verb.REMOVE, 3, 0, List.of(), Duration.ZERO);

        hosts.host(3).network().sendNote(2, new PeerMessage.ChangeWanted(1, 1, removal).encode());
        hosts.pause();

        assertThat(hosts.node(1, 1).status().confState().voters()).hasSize(3);
    }

    @Test
    void laggingFollowerDoesNotDemoteAVoter() {
        hosts.cluster.stalls.stallApplies(2, true);
        hosts.done(leader().addVoter(member(4), WHILE));

        CompletableFuture<ChangeResult> added = calls.addLearner(member(4));
        resumeAppliesSoon(2);

        assertRefused(added, ChangeRefusal.ALREADY_THERE);
        assertThat(hosts.node(1, 1).status().confState().voters()).contains(4L);
    }

    @Test
    void laggingFollowerDoesNotRemoveAVoterAsALearner() {
        hosts.done(calls.addLearner(member(4)));
        hosts.cluster.stalls.stallApplies(2, true);
        hosts.done(leader().promote(4));
        List<ConfState> seen = watchLeader();

        CompletableFuture<ChangeResult> removed = calls.remove(4);
        resumeAppliesSoon(2);

        assertVoters(removed, 1L, 2L, 3L);
        assertThat(seen).as("the demotion").anyMatch(one -> one.learners().contains(4L));
    }

    @Test
    void laggingFollowerUpdatesAMemberThatItDoesNotKnow() {
        hosts.cluster.stalls.stallApplies(2, true);
        hosts.done(leader().addLearner(member(4)));
        List<Bytes> notes = new ArrayList<>();
        hosts.node(1, 1).addObserver(new RaftObserver() {
            @Override
            public void membershipChanged(ConfState next, Optional<ConfChange> change) {
                change.map(Membership::note).ifPresent(notes::add);
            }
        });

        CompletableFuture<ChangeResult> updated = calls.update(member(4), Bytes.utf8("rack"));
        resumeAppliesSoon(2);

        hosts.done(updated);
        assertThat(notes).contains(Bytes.utf8("rack"));
    }

    @Test
    void laggingFollowerDoesNotTakeAnOldRemovalForItsOwn() {
        hosts.cluster.stalls.stallApplies(2, true);
        hosts.done(leader().remove(2));
        hosts.done(leader().addLearner(member(2)));
        hosts.cluster.loops.runFor(MOMENT);
        hosts.cluster.peers(2).losesNote = note -> is(note, PeerMessage.ChangeWanted.class);

        CompletableFuture<ChangeResult> removed = calls.remove(2);
        resumeAppliesSoon(2);
        hosts.cluster.await(GroupInternals.of(hosts.node(2, 1))::isRemoved, "the old removal");
        hosts.cluster.stalls.stallApplies(2, true);
        hosts.pause();

        assertThat(removed).isNotDone();
    }

    @Test
    void laggingLeaderJudgesAfterItHasApplied() {
        hosts.cluster.stalls.stallApplies(1, true);
        hosts.cluster.result(changeAtOnce(ConfChangeType.ADD_LEARNER_NODE, 4));

        CompletableFuture<ChangeResult> removed = calls.remove(4);
        resumeAppliesSoon(1);

        assertVoters(removed, 1L, 2L, 3L);
    }

    @Test
    void leaderThatIsCutOffGivesNoFinalRefusal() {
        hosts.cluster.loses = parcel -> parcel.to() == 1 || parcel.from() == 1;

        assertRefused(leader().remove(4), ChangeRefusal.NOT_LEADER);
    }

    @Test
    void promotionDoesNotBringBackALearnerThatWasRemovedMeanwhile() {
        hosts.done(calls.addLearner(member(4)));
        hosts.pause();
        LongStream.of(2, 3).forEach(hosts.cluster.stalls::stallLog);
        CompletableFuture<ChangeResult> promoted = leader().promote(4);
        hosts.cluster.loops.runFor(MOMENT);

        CompletableFuture<ChangeResult> removed = calls.remove(4);
        hosts.cluster.loops.runFor(MOMENT);
        LongStream.of(2, 3).forEach(hosts.cluster.stalls::resumeLog);

        hosts.done(removed);
        assertRefused(promoted, ChangeRefusal.UNKNOWN_MEMBER);
    }

    @Test
    void removalDemotesALearnerThatWasPromotedMeanwhile() {
        hosts.done(calls.addLearner(member(4)));
        LongStream.of(2, 3).forEach(hosts.cluster.stalls::stallLog);
        var _ = changeAtOnce(ConfChangeType.ADD_NODE, 4);
        hosts.cluster.loops.runFor(MOMENT);
        List<ConfState> seen = watchLeader();

        CompletableFuture<ChangeResult> removed = calls.remove(4);
        hosts.cluster.loops.runFor(MOMENT);
        LongStream.of(2, 3).forEach(hosts.cluster.stalls::resumeLog);

        assertVoters(removed, 1L, 2L, 3L);
        assertThat(seen).extracting(ConfState::learners).endsWith(List.of(), List.of(4L),
                List.of());
    }

    @Test
    void changeOfAFormerLeaderIsNotForwarded() {
        hosts.lead(3, 1);
        CompletableFuture<MembershipResult> result = new CompletableFuture<>();

        hosts.node(1, 1).running().proposals()
                .proposeAsLeader(change(ConfChangeType.ADD_LEARNER_NODE, 2), result);

        assertThat(hosts.cluster.result(result))
                .isEqualTo(new MembershipResult.Refused(DropReason.LEADER_CHANGED, 3));
    }

    @Test
    void followerRemovesTheLearnerForWhichTheLeaderWaits() {
        CompletableFuture<ChangeResult> added = leader().addVoter(member(9), Duration.ofHours(1));
        hosts.pause();

        assertRefused(calls.remove(3), ChangeRefusal.CHANGE_IN_PROGRESS);
        assertVoters(calls.remove(9), 1L, 2L, 3L);
        assertRefused(added, ChangeRefusal.UNKNOWN_MEMBER);
    }

    @Test
    void learnerIsAddedAfterTheElection() {
        hosts.cluster.loses = parcel -> parcel.message().isPresent();
        hosts.pause();
        CompletableFuture<ChangeResult> added = calls.addLearner(member(4));

        hosts.cluster.loses = _ -> false;

        hosts.done(added);
    }

    @Test
    void callsBeyondTheLimitAreRefused() {
        hosts.cluster.loses = parcel -> parcel.message().isPresent();
        for (int number = 0; number < 16; number++) {
            hosts.host(3).network().sendNote(1,
                    new PeerMessage.ChangeWanted(number, 1, ChangeRequest.removal(9)).encode());
        }

        assertRefused(calls.addLearner(member(4)), ChangeRefusal.CHANGE_IN_PROGRESS);
    }

    private List<ConfState> watchLeader() {
        List<ConfState> seen = new ArrayList<>();
        hosts.node(1, 1).addObserver(new RaftObserver() {
            @Override
            public void membershipChanged(ConfState next, Optional<ConfChange> change) {
                seen.add(next);
            }
        });
        return seen;
    }

    private Membership leader() {
        return hosts.node(1, 1).membership();
    }

    private CompletableFuture<MembershipResult> changeAtOnce(ConfChangeType type, long id) {
        return hosts.node(3, 1).changeMembership(change(type, id));
    }

    private static ConfChange change(ConfChangeType type, long id) {
        return new ConfChange.V1(0, new ConfChangeSingle(type, id), Bytes.EMPTY);
    }

    private void resumeAppliesSoon(long id) {
        hosts.cluster.loops.runFor(MOMENT);
        hosts.cluster.stalls.stallApplies(id, false);
    }

    private ChangeResult.Refused assertRefused(CompletableFuture<ChangeResult> call,
            ChangeRefusal reason) {
        assertThat(hosts.cluster.result(call)).isInstanceOfSatisfying(ChangeResult.Refused.class,
                refused -> assertThat(refused.reason()).isEqualTo(reason));
        return (ChangeResult.Refused) call.join();
    }

    /* A reply bypasses the sender's KnownPeers. So the request gets a number for which nobody waits. */
    private void loseAnswers() {
        hosts.cluster.peers(2).changesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof PeerMessage.ChangeWanted asked
                        ? new PeerMessage.ChangeWanted(asked.number() - 1, asked.group(),
                                asked.change()).encode()
                        : note;
    }

    private static boolean is(Bytes note, Class<?> kind) {
        return kind.isInstance(PeerMessage.decode(note).orElseThrow());
    }

    private void assertVoters(CompletableFuture<ChangeResult> call, Long... voters) {
        assertThat(hosts.cluster.result(call))
                .isEqualTo(new ChangeResult.Done(ConfState.ofVoters(List.of(voters))));
    }

    private void assertNotLeader(CompletableFuture<ChangeResult> call) {
        hosts.cluster.loops.runFor(Duration.ofMillis(1));
        assertThat(call).isCompletedWithValue(new ChangeResult.Refused(ChangeRefusal.NOT_LEADER, 1,
                "member 2 is not the leader"));
    }
}
