// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.tracker.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that lost data does not vote, and the leader probes its log from scratch. */
class AbstainTest {
    private static TestNode abstaining() {
        TestNode node = TestNode.of(1, options -> options.preVote(true), 1, 2, 3);
        node.raft.step(new LocalEvent.Abstain(true));
        return node;
    }

    @Test
    void givesNeitherVoteNorPreVote() {
        TestNode node = abstaining();
        node.raft.step(new Message.PreVoteRequest(2, 1, 1, TestNode.id(9, 1)));
        node.raft.step(new Message.VoteRequest(2, 1, 1, EntryId.ZERO, false));
        node.raft.step(new Message.VoteRequest(3, 1, 2, TestNode.id(9, 1), true));
        assertThat(node.messages()).containsExactly(
                new Message.PreVoteResponse(1, 2, 0, false),
                new Message.VoteResponse(1, 2, 1, false),
                new Message.VoteResponse(1, 3, 2, false));
        assertThat(node.raft.vote()).isZero();
    }

    @Test
    void doesNotCampaignUntilItMayVoteAgain() {
        TestNode node = abstaining();
        node.tick(100);
        node.raft.step(new LocalEvent.Campaign());
        assertThat(node.messages()).isEmpty();
        node.raft.step(new LocalEvent.Abstain(false));
        node.tick(100);
        assertThat(node.messages(Message.PreVoteRequest.class)).isNotEmpty();
    }

    @Test
    void assumesThatItVotedForTheLeaderOfTheTerm() {
        TestNode node = abstaining();
        node.raft.step(new Message.AppendRequest(2, 1, 5, EntryId.ZERO, List.of(), 0));
        assertThat(node.raft.vote()).isEqualTo(2);
        node.raft.step(new LocalEvent.Abstain(false));
        node.raft.step(new LocalEvent.ForgetLeader());
        node.messages();
        node.raft.step(new Message.VoteRequest(3, 1, 5, TestNode.id(9, 5), true));
        assertThat(node.messages()).containsExactly(new Message.VoteResponse(1, 3, 5, false));
    }

    @Test
    void acknowledgesWhatItHas() {
        TestNode node = abstaining();
        node.raft.step(new Message.AppendRequest(2, 1, 5, EntryId.ZERO,
                TestNode.entries(1, 5, 5), 1));
        assertThat(node.messages()).containsExactly(new Message.AppendResponse(1, 2, 5, 2));
        assertThat(node.raft.log().committed()).isEqualTo(1);
    }

    /**
     * The member's directory was rolled back to an earlier leader's entries. The leader still
     * relies on what the member acknowledged before that.
     */
    @Test
    void heartbeatCommitsOnlyEntriesThatThisLeadersAppendsHaveMatched() {
        TestNode node = abstaining();
        node.raft.step(new Message.AppendRequest(3, 1, 4, EntryId.ZERO,
                TestNode.entries(1, 4, 4, 4), 1));
        node.raft.step(new Message.Heartbeat(2, 1, 5, 3, 0));
        assertThat(node.raft.log().committed()).isEqualTo(1);
        node.raft.step(new Message.AppendRequest(2, 1, 5, TestNode.id(1, 4),
                TestNode.entries(2, 5), 1));
        node.raft.step(new Message.Heartbeat(2, 1, 5, 9, 0));
        assertThat(node.raft.log().committed()).isEqualTo(2);
        assertThat(node.messages(Message.HeartbeatResponse.class)).hasSize(2);
        node.raft.step(new Message.AppendRequest(2, 1, 5, TestNode.id(2, 5),
                TestNode.entries(3, 5, 5), 2));
        node.raft.step(new LocalEvent.Abstain(false));
        node.raft.step(new Message.Heartbeat(2, 1, 5, 4, 0));
        assertThat(node.raft.log().committed()).isEqualTo(4);
    }

    @Test
    void aLeaderThatMustAbstainStepsDown() {
        TestNode node = TestNode.of(1, 1, 2, 3).leader();
        node.raft.step(new LocalEvent.Abstain(true));
        assertThat(node.raft.roleName()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void aPeerThatForgotIsProbedFromTheEndOfItsLog() {
        TestNode node = TestNode.of(1, 1, 2, 3).leader();
        node.propose("one");
        node.propose("two");
        node.raft.step(new Message.AppendResponse(2, 1, 1, 3));
        node.messages();

        /* Until the leader learns of the data loss, it ignores the rejection as outdated. */
        node.raft.step(new Message.AppendReject(2, 1, 1, 3, EntryId.ZERO));
        Progress progress = node.raft.tracker().progress(2).orElseThrow();
        assertThat(progress.match()).isEqualTo(3);

        node.raft.step(new LocalEvent.PeerForgot(2));
        assertThat(progress.match()).isZero();
        Message.AppendRequest probe = node
                .messages(Message.AppendRequest.class).get(0);
        assertThat(probe.previous().index()).isEqualTo(3);
        node.raft.step(new Message.AppendReject(2, 1, 1, 3, TestNode.id(1, 1)));
        Message.AppendRequest next = node
                .messages(Message.AppendRequest.class).get(0);
        assertThat(next.previous().index()).isEqualTo(1);
        assertThat(next.entries()).hasSize(2);
    }

    /**
     * Each round of reads sends heartbeats. Their answers must not each trigger an append to a peer
     * that lost its log.
     */
    @Test
    void readsDoNotAskAPeerAgainForWhatItHasLost() {
        TestNode leader = TestNode.of(1, 1, 2, 3).leader();
        leader.raft.step(new Message.AppendResponse(2, 1, 1, 1));
        leader.raft.step(new LocalEvent.Unreachable(2));
        leader.messages();
        int asked = 0;
        for (int read = 0; read < 100; read++) {
            leader.raft.role().readIndex(1, Bytes.utf8("read"));
            leader.messages();
            leader.raft.step(new Message.HeartbeatResponse(2, 1, 1, leader.raft.readPosition()));
            asked += refused(leader);
        }
        assertThat(asked).isEqualTo(2);
        leader.tick(1);
        leader.messages();
        leader.raft.step(new Message.HeartbeatResponse(2, 1, 1, 0));
        assertThat(refused(leader)).isEqualTo(2);
    }

    /**
     * Lets member 2, whose log is empty, reject appends until no more come. Returns their number.
     */
    private static int refused(TestNode leader) {
        int count = 0;
        for (List<Message.AppendRequest> sent = leader.messages(Message.AppendRequest.class); !sent
                .isEmpty() && count < 1000; sent = leader.messages(Message.AppendRequest.class)) {
            for (Message.AppendRequest append : sent) {
                count++;
                leader.raft.step(new Message.AppendReject(2, 1, 1, append.previous().index(),
                        EntryId.ZERO));
            }
        }
        return count;
    }

    @Test
    void peerForgotIsIgnoredByAFollowerAndForAnUnknownPeer() {
        TestNode node = TestNode.of(1, 1, 2, 3);
        node.raft.step(new LocalEvent.PeerForgot(2));
        TestNode leader = TestNode.of(1, 1, 2, 3).leader();
        leader.raft.step(new LocalEvent.PeerForgot(9));
        assertThat(node.messages()).isEmpty();
    }
}
