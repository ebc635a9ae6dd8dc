// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.testkit.raft.RaftCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MicrometerMetricsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    /** Answers each command with itself. */
    static final class Echo implements MemoryState<String> {
        @Override
        public String apply(Bytes command) {
            return command.toUtf8();
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    @Test
    void aHostReportsItsProposalsAndItsLog(@TempDir Path directory) throws IOException {
        var metrics = new MicrometerMetrics(registry, Tags.of("member", "1"));
        GroupConfig group = GroupConfig
                .builder(5, GroupStart.NEW, List.of(new Member(1, List.of())))
                .proposalTimeout(Duration.ofMinutes(1)).build();
        try (RaftHost host = RaftHost.builder(7, 1, directory).metrics(metrics).open()) {
            RaftNode<String> node = host.start(group, new MemoryStateMachine<>(new Echo()));
            node.propose(Bytes.utf8("a")).join();
            node.propose(Bytes.utf8("b")).join();
            node.propose(Bytes.utf8("of a newer version"), 2).join();
            metrics.watch(host);
            assertThat(List.of("running", "leading", "leaderless", "abstaining", "failed"))
                    .map(state -> gauge("jangada.groups." + state))
                    .containsExactly(1.0, 1.0, 0.0, 0.0, 0.0);
        }

        assertThat(List.of("applied", "refused", "unknown"))
                .map(result -> registry.get("jangada.proposals")
                        .tags("member", "1", "group", "5", "result", result).timer().count())
                .containsExactly(2L, 1L, 0L);
        assertThat(registry.get("jangada.wal.forces").timer().count()).isGreaterThan(1);
        assertThat(registry.get("jangada.wal.written").counter().count()).isPositive();
        assertThat(registry.get("jangada.leader.changes").counter().count()).isEqualTo(1);
    }

    @Test
    void snapshotsAreCountedByGroupAndResult() {
        var metrics = new MicrometerMetrics(registry);
        metrics.snapshotTaken(1, 10);
        metrics.snapshotFailed(1);
        metrics.snapshotFailed(1);
        metrics.snapshotInstalled(2, 10);

        assertThat(List.of("taken", "failed", "installed"))
                .map(result -> registry.get("jangada.snapshots")
                        .tags("group", "1", "result", result).counter().count())
                .containsExactly(1.0, 2.0, 0.0);
    }

    @Test
    void filteredMessagesAreCountedByReason() {
        var metrics = new MicrometerMetrics(registry);
        metrics.messageFiltered(1, "backlog");
        metrics.messageFiltered(2, "backlog");
        metrics.messageFiltered(2, "refused-run");

        assertThat(registry.get("jangada.messages.filtered").tags("reason", "backlog").counter()
                .count()).isEqualTo(2);
    }

    @Test
    void gaugesFollowTheLatestNodeOfAGroup() {
        var metrics = new MicrometerMetrics(registry);
        try (var cluster = RaftCluster.start(1, 1, Echo::new, MemoryStateMachine::new)) {
            metrics.watch(1, cluster.node(1));
            cluster.propose(Bytes.utf8("a"));
            assertThat(gauge("jangada.leading")).isEqualTo(1);

            cluster.stop(1);
            assertThat(gauge("jangada.stopped")).isEqualTo(1);
            assertThat(gauge("jangada.leader.known")).isZero();

            cluster.restart(1);
            metrics.watch(1, cluster.node(1));
            cluster.propose(Bytes.utf8("b"));
            assertThat(gauge("jangada.stopped")).isZero();
            assertThat(gauge("jangada.index.applied"))
                    .isEqualTo((double) cluster.node(1).status().applied());
        }
    }

    @Test
    void groupsBeyondTheFirstTenShareTheirMetersUnlessWatched() {
        var metrics = new MicrometerMetrics(registry);
        for (long group = 1; group <= 1_000; group++) {
            metrics.leaderChanged(group, 1, 2);
        }
        try (var cluster = RaftCluster.start(1, 1, Echo::new, MemoryStateMachine::new)) {
            metrics.watch(500, cluster.node(1));
            metrics.leaderChanged(500, 1, 3);
        }

        assertThat(registry.get("jangada.leader.changes").counters()).hasSize(12);
        assertThat(List.of("10", "500", "other"))
                .map(group -> registry.get("jangada.leader.changes").tag("group", group).counter()
                        .count())
                .containsExactly(1.0, 1.0, 990.0);
    }

    @Test
    void leaderReportsItsFollowersAndEachMemberItsProblems() {
        try (var cluster = RaftCluster.start(3, 1, Echo::new, MemoryStateMachine::new)) {
            long leader = cluster.leader();
            String away = Long.toString(leader % 3 + 1);
            new MicrometerMetrics(registry).watch(1, cluster.node(leader));
            cluster.runFor(Duration.ofSeconds(1));
            cluster.crash(leader % 3 + 1);
            cluster.propose(Bytes.utf8("a"));
            cluster.runFor(Duration.ofSeconds(10));

            assertThat(registry.get("jangada.follower.lag").tag("follower", away).gauge().value())
                    .isOne();
            assertThat(
                    registry.get("jangada.follower.contact").tag("follower", away).gauge().value())
                    .isBetween(8.0, 11.0);

            cluster.isolate(leader);
            cluster.runFor(Duration.ofSeconds(5));
            assertThat(registry.find("jangada.follower.lag").gauges()).isEmpty();
            assertThat(registry.get("jangada.problem").tag("kind", "no-leader").gauge().value())
                    .isOne();
        }
    }

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }
}
