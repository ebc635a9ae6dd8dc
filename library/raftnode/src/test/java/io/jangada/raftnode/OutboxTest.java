// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When followers hear of a commit; the time is virtual, and messages take none. */
class OutboxTest {
    private static final Duration HELD = Duration.ofNanos(300_000);

    private final List<Message.AppendRequest> notices = new ArrayList<>();
    private Cluster cluster;
    private long leader;
    private long follower;

    @BeforeEach
    void settle() throws IOException {
        cluster = Cluster.of(3);
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        cluster.write(leader, "first");
        cluster.loops.runFor(Duration.ofSeconds(1));
        cluster.overhears = message -> {
            if (message instanceof Message.AppendRequest append && append.entries().isEmpty()) {
                notices.add(append);
            }
        };
    }

    private int applied(long member) {
        return cluster.journal(member).lines().size();
    }

    /** Two proposals without a pause. */
    private void beginBurst() {
        cluster.write(leader, "one");
        cluster.write(leader, "two");
        notices.clear();
    }

    @Test
    void inABurstTheNextEntriesTellOfACommit() {
        beginBurst();
        int before = applied(follower);
        for (int i = 0; i < 100; i++) {
            cluster.write(leader, "line " + i);
        }
        cluster.loops.runFor(HELD.dividedBy(2));
        assertThat(notices).isEmpty();
        assertThat(applied(follower)).isEqualTo(applied(leader) - 1).isGreaterThan(before);
    }

    @Test
    void theLastCommitOfABurstIsToldSoon() {
        beginBurst();
        cluster.loops.runFor(HELD.dividedBy(2));
        assertThat(applied(follower)).isEqualTo(applied(leader) - 1);
        cluster.loops.runFor(HELD);
        assertThat(applied(follower)).isEqualTo(applied(leader));
        assertThat(notices).hasSize(2);
    }

    @Test
    void aCommitAfterAPauseIsToldAtOnce() {
        cluster.write(leader, "line");
        cluster.loops.runFor(Duration.ofNanos(1));
        assertThat(applied(follower)).isEqualTo(applied(leader));
    }

    @Test
    void aFollowerDoesNotAnswerACommitNotice() {
        List<Message> sent = new ArrayList<>();
        cluster.overhears = sent::add;
        cluster.write(leader, "line");
        cluster.loops.runFor(HELD);
        assertThat(sent).filteredOn(Message.AppendRequest.class::isInstance).hasSize(4);
        assertThat(sent).filteredOn(Message.AppendResponse.class::isInstance).hasSize(2);
    }

    @Test
    void aFollowerWithAHigherTermTellsTheLeaderUntilItStepsDown() {
        RaftStatus before = cluster.node(follower).status();
        long candidate = follower % 3 + 1;
        cluster.loses = parcel -> parcel.from() == follower;
        cluster.peers(candidate).send(1, new Message.VoteRequest(candidate, follower,
                before.term() + 1, before.last(), true, EntryId.ZERO));
        cluster.loops.runFor(Duration.ofMillis(500));
        assertThat(cluster.node(follower).status().leader()).isZero();

        cluster.loses = _ -> false;

        cluster.await(() -> cluster.node(follower).status().leader() != 0,
                "a leader of the higher term");
    }

    @Test
    void aLostAcknowledgementIsRepeatedAfterTheNextHeartbeat() {
        cluster.loses = parcel -> parcel.message()
                .filter(Message.AppendResponse.class::isInstance).isPresent();
        var result = cluster.node(leader).propose(Journal.line("line"));
        cluster.loops.runFor(HELD);
        assertThat(result).isNotDone();
        cluster.loses = _ -> false;
        cluster.loops.runFor(Duration.ofMillis(100));
        assertThat(result).isCompletedWithValueMatching(ProposalResult.Applied.class::isInstance);
    }

    @Test
    void aFollowerThatForwardsAProposalIsToldOfItsCommitAtOnce() {
        beginBurst();
        long begun = cluster.loops.clock().nanos();
        assertThat(cluster.propose(follower, "line")).isInstanceOf(ProposalResult.Applied.class);
        assertThat(cluster.loops.clock().nanos()).isEqualTo(begun);
        assertThat(notices).isNotEmpty();
    }

    /**
     * Without the commit notice, the removed member would have its connections refused, or wait for
     * a leader.
     */
    @Test
    void removedFollowerGetsItsCommitNoticeAtOnce() {
        beginBurst();
        long begun = cluster.loops.clock().nanos();
        assertThat(cluster.result(cluster.node(leader).membership().remove(follower)))
                .isInstanceOf(ChangeResult.Done.class);
        assertThat(cluster.loops.clock().nanos()).isEqualTo(begun);
        assertThat(notices).anyMatch(notice -> notice.to() == follower);
    }
}
