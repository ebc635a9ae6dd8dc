// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.config;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter moves to another host. In virtual time. */
class MemberMoveTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void memberMovesAwayAndBack(long leader) throws IOException {
        Hosts hosts = readyToMove();

        hosts.done(hosts.lead(leader, 1).membership().move(3, member(4), WHILE));
        hosts.destroy(1, 3);
        hosts.write(4, 1, "two");
        hosts.pause();
        hosts.removals.clear();
        hosts.start(3, config(1, JOIN, 1, 2, 3, 4));
        hosts.pause();
        hosts.done(hosts.lead(4, 1).membership().move(4, member(3), Cluster.LONG));

        hosts.awaitLines(3, 1, "one", "two");
        assertThat(hosts.lead(3, 1).status().confState())
                .isEqualTo(ConfState.ofVoters(List.of(1L, 2L, 3L)));
        assertThat(hosts.removals).doesNotContain(List.of(3L, 1L));
    }

    @Test
    void onlyVoterMoves() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1);
        hosts.begin(2, 1, 2);
        hosts.write(1, 1, "one");
        hosts.start(2, config(1, JOIN, 1, 2));

        hosts.done(hosts.node(1, 1).membership().move(1, member(2), WHILE));
        hosts.destroy(1, 1);

        hosts.write(2, 1, "two");
        hosts.awaitLines(2, 1, "one", "two");
        assertThat(hosts.node(2, 1).status().confState())
                .isEqualTo(ConfState.ofVoters(List.of(2L)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void moveIsRepeatedAfterTheMovingLeaderCrashed(int entryCount) throws IOException {
        Hosts hosts = readyToMove();
        RaftNode<Integer> leader = hosts.lead(3, 1);
        long index = leader.status().last().index() + entryCount;
        var interrupted = leader.membership().move(3, member(4), WHILE);
        hosts.cluster.await(() -> leader.status().last().index() >= index, "the step");
        assertThat(interrupted).isNotDone();
        hosts.crash(3);
        hosts.pause();

        RaftNode<Integer> next = hosts.lead(1, 1);
        hosts.done(next.membership().move(3, member(4), WHILE));
        EntryId last = next.status().last();
        hosts.done(next.membership().move(3, member(4), WHILE));

        assertThat(next.status().last()).as("a finished move proposes nothing").isEqualTo(last);
        assertThat(hosts.node(1, 1).status().confState())
                .isEqualTo(ConfState.ofVoters(List.of(1L, 2L, 4L)));
    }

    /** The moving leader hands over and continues, while its successor repeats the call some tasks later. */
    @Tag("slow")
    @Test
    void moveThatOverlapsItsRepetitionEndsWell() throws IOException {
        for (int delay = 0; delay < 120; delay += 7) {
            Hosts hosts = readyToMove();
            var first = hosts.lead(3, 1).membership().move(3, member(4), WHILE);
            RaftNode<Integer> next = hosts.node(1, 1);
            hosts.cluster.await(() -> next.status().isLeader(), "the hand-over");
            AtomicInteger tasksLeft = new AtomicInteger(delay);
            hosts.cluster.await(() -> tasksLeft.getAndDecrement() <= 0, "the delay");

            hosts.done(next.membership().move(3, member(4), WHILE));

            hosts.cluster.result(first);
            assertThat(next.status().confState()).as("after %d tasks", delay)
                    .isEqualTo(ConfState.ofVoters(List.of(1L, 2L, 4L)));
        }
    }

    @Test
    void impossibleMovesLeaveTheVoters() throws IOException {
        Hosts hosts = readyToMove();
        Membership membership = hosts.lead(1, 1).membership();

        assertThat(List.of(hosts.cluster.result(membership.move(3, member(2), WHILE)),
                hosts.cluster.result(membership.move(9, member(4), WHILE)),
                hosts.cluster.result(membership.move(3, member(9), WHILE)),
                hosts.cluster.result(hosts.node(4, 1).membership().move(3, member(4), WHILE))))
                .extracting(result -> ((ChangeResult.Refused) result).reason())
                .containsExactly(ChangeRefusal.ALREADY_THERE, ChangeRefusal.UNKNOWN_MEMBER,
                        ChangeRefusal.NOT_CAUGHT_UP, ChangeRefusal.NOT_LEADER);
        assertThat(hosts.node(1, 1).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    private static Hosts readyToMove() throws IOException {
        Hosts hosts = new Hosts(4);
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "one");
        hosts.start(4, config(1, JOIN, 1, 2, 3, 4));
        return hosts;
    }
}
