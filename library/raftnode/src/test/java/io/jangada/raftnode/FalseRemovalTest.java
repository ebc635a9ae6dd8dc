// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.config;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A removal counts only for its own group, and only until the member is added again. In virtual time. */
@Tag("slow")
class FalseRemovalTest {
    @Test
    void removalDoesNotHitALaterGroup() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.done(hosts.lead(1, 1).membership().remove(2));
        hosts.pause();
        hosts.stop(2, 1);
        hosts.host(2).discard(1);

        for (long id : List.of(2L, 1L, 3L)) {
            hosts.start(id, config(2, NEW, 1, 2, 3));
            hosts.pause();
        }

        assertThat(hosts.removals).containsExactly(List.of(2L, 1L));
        assertThat(hosts.cluster.result(hosts.lead(2, 2).readIndex()))
                .isInstanceOf(ReadResult.Ready.class);
    }

    @Test
    void removalDoesNotHitAGroupThatThePeerHasNotStartedYet() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1, 2);
        hosts.begin(2, 1, 2);
        hosts.write(2, 2, "one");
        hosts.crash(1);
        hosts.open(1);
        hosts.start(1, config(1, NEW, 1, 2));

        hosts.done(hosts.lead(1, 1).membership().remove(2));
        hosts.pause();

        assertThat(hosts.removals).containsExactly(List.of(2L, 1L));
    }

    @Test
    void laggingMemberFollowsALeaderThatItHasRemovedFromAnotherGroup() throws IOException {
        Hosts hosts = new Hosts(4);
        hosts.begin(1, 1, 4);
        hosts.done(hosts.lead(1, 1).membership().remove(4));
        hosts.pause();
        hosts.begin(2, 1, 2, 3);
        hosts.lead(2, 2);
        hosts.stop(1, 2);
        hosts.start(4, config(2, JOIN, 1, 2, 3, 4));
        hosts.done(hosts.node(2, 2).membership().addVoter(member(4), WHILE));
        hosts.lead(4, 2);
        hosts.write(4, 2, "one");

        hosts.startStored(1);

        hosts.awaitLines(1, 2, "one");
        assertThat(hosts.removals).containsExactly(List.of(4L, 1L));
    }

    @Test
    void delayedNoticeDoesNotHitAMemberThatWasAddedAgain() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1, 2);
        hosts.begin(2, 1, 2);
        RaftNode<Integer> leader = hosts.lead(1, 1);
        hosts.done(leader.membership().remove(2));
        Bytes notice = new PeerMessage.Removed(1, leader.status().applied()).encode();
        hosts.destroy(1, 2);
        hosts.removals.clear();
        hosts.start(2, config(1, JOIN, 1, 2));

        hosts.host(1).network().sendNote(2, notice);
        hosts.done(leader.membership().addVoter(member(2), Cluster.LONG));
        hosts.host(1).network().sendNote(2, notice);
        hosts.pause();

        assertThat(hosts.removals).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laggingHostElectsAVoterThatHasReturned(boolean restarts) throws IOException {
        Hosts hosts = withoutThird();
        if (restarts) {
            hosts.crash(2);
        }
        hosts.cluster.loses = parcel -> parcel.to() == 2;
        addThirdAgain(hosts);
        hosts.done(hosts.node(1, 1).membership().remove(4));
        hosts.write(1, 1, "one");
        hosts.crash(1);
        if (restarts) {
            hosts.open(2);
            hosts.startStored(2);
            hosts.pause();
        }

        hosts.cluster.loses = _ -> false;

        hosts.awaitLines(2, 1, "one");
        assertThat(hosts.removals).doesNotContain(List.of(3L, 1L));
    }

    /** A refusal names no group, and the peer may not have applied the member's return yet. */
    @Test
    void refusedConnectionsProveNoRemoval() throws IOException {
        Hosts hosts = threeVoters();
        hosts.cluster.loses = parcel -> parcel.message().isPresent();

        hosts.host(1).network().removePeer(3);
        hosts.host(2).network().removePeer(3);
        hosts.pause();

        assertThat(hosts.removals).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void leaderAndItsFollowerIgnoreANotice(long id) throws IOException {
        Hosts hosts = threeVoters();

        hosts.host(2).network().sendNote(id, new PeerMessage.Removed(1, 0).encode());
        hosts.pause();

        assertThat(hosts.removals).isEmpty();
    }

    @Test
    void leaderEndsAReportedRemoval() throws IOException {
        Hosts hosts = threeVoters();
        hosts.cluster.loses = parcel -> parcel.to() == 3 && parcel.message().isPresent();
        hosts.pause();
        hosts.host(2).network().sendNote(3, new PeerMessage.Removed(1, 0).encode());
        hosts.cluster.await(() -> !hosts.removals.isEmpty(), "the report");

        hosts.cluster.loses = _ -> false;
        hosts.pause();

        assertThat(hosts.node(3, 1).details().problems()).isEmpty();
    }

    @Test
    void memberWithoutALeaderIgnoresANoticeFromBeforeItsReturn() throws IOException {
        Hosts hosts = withoutThird();
        Bytes notice = new PeerMessage.Removed(1, hosts.node(1, 1).status().applied()).encode();
        addThirdAgain(hosts);
        hosts.cluster.loses = parcel -> parcel.message().isPresent();
        hosts.pause();

        hosts.host(2).network().sendNote(3, notice);
        hosts.pause();

        assertThat(hosts.removals).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void wipedMemberReplaysAnOldRemovalWithoutHarm(long wiped) throws IOException {
        Hosts hosts = withoutThird();
        addThirdAgain(hosts);
        for (int i = 0; i < 2; i++) {
            hosts.pause();
            hosts.wipe(wiped);
            hosts.start(wiped, keepingItsLog());
            hosts.awaitVote(wiped, 1);
        }

        assertThat(hosts.removals).isEmpty();
        assertThat(hosts.lead(3, 1).details().problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void formerHostDoesNotJudgeAWipedMember(boolean hasDestroyed) throws IOException {
        Hosts hosts = withoutThird();
        hosts.done(hosts.node(1, 1).membership().remove(4));
        hosts.pause();
        if (hasDestroyed) {
            hosts.destroy(1, 4);
        }
        addThirdAgain(hosts);
        hosts.crash(1);
        hosts.crash(2);

        hosts.wipe(3);
        hosts.start(3, keepingItsLog());
        hosts.cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.removals).doesNotContain(List.of(3L, 1L));
        assertThat(hosts.node(3, 1).status().stopped()).isFalse();
    }

    private static Hosts threeVoters() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
        hosts.pause();
        return hosts;
    }

    /** Member 1 leads 2 and 4. All have applied the removal of 3, which has destroyed the group. */
    private static Hosts withoutThird() throws IOException {
        Hosts hosts = new Hosts(4);
        for (long id = 1; id <= 4; id++) {
            hosts.start(id, keepingItsLog());
        }
        hosts.done(hosts.lead(1, 1).membership().remove(3));
        hosts.destroy(1, 3);
        hosts.pause();
        hosts.removals.clear();
        return hosts;
    }

    private static GroupConfig keepingItsLog() {
        return GroupConfig.builder(1, NEW, List.of(member(1), member(2), member(3), member(4)))
                .limits(Cluster.LIMITS).build();
    }

    private static void addThirdAgain(Hosts hosts) throws IOException {
        hosts.start(3, config(1, JOIN, 1, 3));
        hosts.done(hosts.node(1, 1).membership().addVoter(member(3), Cluster.LONG));
    }
}
