// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.state.GroupEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A query of group 1 does not return, while its host has free apply threads. Member 1 leads both groups. */
class HungMemberTest {
    private final Hosts hosts = new Hosts(0);
    private final Cluster cluster = hosts.cluster;
    /** The later leaders of group 1. */
    private final List<Long> leaders = new ArrayList<>();

    HungMemberTest() throws IOException {
        cluster.hostOptions = builder -> builder.applyThreads(4);
        for (long id = 1; id <= 3; id++) {
            hosts.open(id);
        }
        for (long group = 1; group <= 2; group++) {
            hosts.begin(group, 1, 2, 3);
            hosts.lead(1, group);
        }
        hosts.node(3, 1).addObserver(new RaftObserver() {
            @Override
            public void leaderChanged(long leader, long term) {
                if (leader != 0) {
                    leaders.add(leader);
                }
            }
        });
        hosts.pause();
        leaders.clear();
    }

    @ParameterizedTest
    @CsvSource({"close, 2", "close, 21", "remove, 21", "full disk, 21", "hung disk, 21", "hang, 21",
        "server, 21"})
    void leaderSkipsTheHungMemberDespiteItsPriority(String reason, int seconds) {
        whileHung(2, seconds, () -> {
            preferMemberTwo(1);
            switch (reason) {
                case "close" -> cluster.result(hosts.host(1).closeAsync());
                case "remove" -> hosts.done(hosts.node(1, 1).membership().remove(1));
                case "full disk" -> hosts.node(1, 1).stateFull(true);
                case "hung disk" -> {
                    cluster.stalls.stallLog(1);
                    hosts.write(3, 2, "shows the stall");
                }
                case "hang" -> whileHung(1, 11, () -> {});
                default -> assertThat(handOver()).isTrue();
            }
            cluster.loops.runFor(Duration.ofSeconds(20));

            assertThat(leaders).containsExactly(3L);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void hungMemberGivesWayWhenTheLeadersProcessExits(long hung) {
        whileHung(hung, 2, () -> {
            hosts.host(1).network().close();
            hosts.node(2, 1).running().inbox().post(new GroupEvent.PeerGone(1));
            hosts.node(3, 1).running().inbox().post(new GroupEvent.PeerGone(1));
            hosts.pause();

            assertThat(leaders).containsExactly(5 - hung);
        });
    }

    @Test
    void hungMemberThatBecomesTheLeaderHandsOverAtOnce() {
        whileHung(2, 11, () -> {
            cluster.result(hosts.node(1, 1).transferLeadership(2));
            cluster.loops.runFor(Duration.ofMillis(300));

            assertThat(leaders).containsExactly(2L, 1L);
        });
    }

    /** The successor cannot apply its first entry, so it refuses the change. Each refusal leaves an empty entry in the log. */
    @Test
    void removalDoesNotFloodASuccessorThatHasJustBegunToHang() {
        long before = hosts.node(3, 1).status().last().index();
        cluster.loses = _ -> hosts.node(3, 1).status().last().index() > before + 100; // Ends a flood.

        whileHung(2, 0, () -> {
            hosts.node(1, 1).leaderPriorities(Map.of(3L, -1));

            assertThat(cluster.result(hosts.node(1, 1).membership().remove(1)))
                    .isInstanceOf(ChangeResult.Refused.class);
            assertThat(hosts.node(3, 1).status().last().index() - before).isLessThan(20);
        });
    }

    @Test
    void leaderStaysIfAllMembersHang() {
        whileHung(2, 0, () -> whileHung(3, 0, () -> whileHung(1, 40, () -> {
            assertThat(handOver()).isFalse();
            assertThat(leaders).isEmpty();
        })));
    }

    @Test
    void leaderStaysDuringACallOfNineSeconds() {
        whileHung(1, 9, () -> assertThat(leaders).isEmpty());
    }

    @Test
    void requestsOutlastAWriteStallAndTheLeaderHandsOver() {
        RaftNode<Integer> leader = hosts.node(1, 1);
        List<CompletableFuture<?>> requests = new ArrayList<>();
        whileHung(1, 0, () -> {
            GroupInternals.of(leader).throttled(true);
            requests.add(leader.propose(Journal.line("waits")));
            requests.add(leader.readIndex());
            cluster.loops.runFor(Duration.ofSeconds(25));
            GroupInternals.of(leader).throttled(false);
            cluster.loops.runFor(Duration.ofMillis(300));
        });
        assertThat(cluster.result(requests.get(0))).isInstanceOf(ProposalResult.Applied.class);
        assertThat(cluster.result(requests.getLast())).isInstanceOf(ReadResult.Ready.class);
        assertThat(leaders).hasSize(1).doesNotContain(1L);
    }

    @Test
    void hangBarsOnlyItsGroupAndOnlyWhileItLasts() {
        whileHung(2, 11, () -> {
            preferMemberTwo(1);
            preferMemberTwo(2);
            hosts.pause();

            assertThat(hosts.node(2, 2).status().isLeader()).isTrue();
            assertThat(leaders).isEmpty();
        });

        cluster.await(() -> leaders.contains(2L), "member 2 as the leader");
    }

    private boolean handOver() {
        return cluster.result(GroupInternals.of(hosts.node(1, 1)).handOver());
    }

    private void preferMemberTwo(long group) {
        for (long id = 1; id <= 3; id++) {
            hosts.node(id, group).leaderPriorities(Map.of(2L, 1));
        }
    }

    /** Runs {@code then} inside a query that has held its thread for {@code seconds}. */
    private void whileHung(long member, int seconds, Runnable then) {
        assertThat(cluster.result(hosts.node(member, 1).read(Consistency.LINEARIZABLE, () -> {
            cluster.loops.runFor(Duration.ofSeconds(seconds));
            then.run();
            return true;
        }))).isInstanceOf(QueryResult.Answered.class);
    }
}
