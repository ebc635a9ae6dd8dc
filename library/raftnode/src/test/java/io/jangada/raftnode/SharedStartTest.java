// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** New groups on hosts that already have one. */
class SharedStartTest {
    @Test
    void loopOfStartsSharesOneForce() throws IOException {
        Cluster cluster = settledCluster();
        var forces = new AtomicLong();
        cluster.disk(1).beforeForces(forces::incrementAndGet);
        for (long group = 2; group <= 50; group++) {
            cluster.startGroup(1, group, GroupStart.NEW);
        }
        cluster.loops.runFor(Duration.ofMillis(1));

        assertThat(forces).as("with the allocation of the next segment").hasValueLessThan(10);
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        assertThat(cluster.startGroup(1, 50, GroupStart.JOIN).node().status().confState().voters())
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void groupBeginsAgainIfAllMembersCrashBetweenTheirStateAndTheirMark() throws IOException {
        Cluster cluster = settledCluster();
        List<Journal> journals = Stream.generate(() -> new Journal().keepState()).limit(3).toList();
        for (int id = 1; id <= 3; id++) {
            cluster.startGroup(cluster.running(id).host(), 2, GroupStart.NEW, journals.get(id - 1));
            cluster.crash(id);
        }

        List<RaftNode<Integer>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            RaftHost host = cluster.start(id, GroupStart.NEW).host();
            nodes.add(cluster.startGroup(host, 2, GroupStart.NEW, journals.get(id - 1)).node());
        }

        cluster.await(
                () -> nodes.stream()
                        .allMatch(node -> node.status().votes() && node.status().leader() != 0),
                "three voters");
        assertThat(cluster.result(nodes.get(0).propose(Journal.line("a"))))
                .isInstanceOf(ProposalResult.Applied.class);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "1, 2"})
    void firstGroupAndOnlyMemberWaitForTheirMark(int memberCount, long group) throws IOException {
        Cluster cluster = new Cluster(memberCount, builder -> builder);
        RaftNode<Integer> node = cluster.start(1, GroupStart.NEW).node();
        if (group > 1) {
            cluster.startGroup(1, group, GroupStart.NEW);
        }

        assertThat(node.running().host().writer().stored(group).lastIndex())
                .isPositive();
    }

    @Test
    void startOnAFailedLogThrows() throws IOException {
        Cluster cluster = settledCluster();
        cluster.disk(1).failForces(1);
        RaftNode<Integer> queued = cluster.startGroup(1, 2, GroupStart.NEW).node();
        cluster.loops.runFor(Duration.ofMillis(1));

        assertThat(queued.status().stopped()).isTrue();
        assertThatThrownBy(() -> cluster.startGroup(1, 3, GroupStart.NEW))
                .isInstanceOf(IOException.class);
    }

    private static Cluster settledCluster() throws IOException {
        Cluster cluster = Cluster.of(3);
        cluster.write(cluster.awaitLeader(), "first");
        cluster.loops.runFor(Duration.ofSeconds(1));
        return cluster;
    }
}
