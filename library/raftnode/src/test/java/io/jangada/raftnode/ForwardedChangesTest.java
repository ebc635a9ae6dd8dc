// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.VoterChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls of {@link Membership} on member 2, while member 1 leads. */
class ForwardedChangesTest {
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
        hosts.cluster.loses = parcel -> false;

        assertVoters(added, 1L, 2L, 3L, 4L);
        assertThat(hosts.node(2, 1).status().confState())
                .isEqualTo(hosts.node(1, 1).status().confState());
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
        assertNotLeader(
                calls.addVoter(Member.of(4, "h".repeat(Network.NOTE_BYTES_MAX) + ":1"), WHILE));
        hosts.cluster.hub.cut(2, 1);
        assertNotLeader(calls.remove(3));
    }

    @Test
    void leaderOfAnEarlierReleaseGetsNoCall() {
        hosts.cluster.peers(1).changesNote = note -> is(note, PeerMessage.Introduction.class)
                ? note.slice(0, note.size() - 1)
                : note;
        hosts.pause();

        assertNotLeader(calls.remove(3));
    }

    @Test
    void forwardedCallGoesNoFurther() {
        var removal = new VoterChange(VoterChange.Verb.REMOVE, 3, 0, List.of(), Duration.ZERO);

        hosts.host(3).network().sendNote(2, new PeerMessage.ChangeWanted(1, 1, removal).encode());
        hosts.pause();

        assertThat(hosts.node(1, 1).status().confState().voters()).hasSize(3);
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
