// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two groups on one host share its log: one writes all the time, the other one hardly ever. */
@Tag("slow")
final class SharedLogTest {
    private static final String LARGE = "x".repeat(10_000);
    private static final int SEGMENTS_MAX = 14;

    private Cluster cluster;
    private Cluster.Running quiet;

    @BeforeEach
    void startTwoGroups() throws IOException {
        cluster = Cluster.of(1, group -> group.snapshotCount(20).catchUpEntries(10));
        cluster.awaitLeader();
        quiet = cluster.startGroup(1, 2, GroupStart.NEW);
        cluster.await(() -> quiet.node().status().isLeader(), "the quiet group leads");
        cluster.succeed(quiet.node().propose(Journal.line("seldom")));
    }

    @Test
    void aQuietGroupDoesNotKeepTheLogOfABusyOne() throws IOException {
        write(300);
        assertThat(segments()).isLessThan(SEGMENTS_MAX);

        cluster.stop(1);
        cluster.start(1, GroupStart.NEW);
        Cluster.Running back = cluster.startGroup(1, 2, GroupStart.NEW);
        cluster.await(() -> back.journal().lines().size() == 1, "the quiet group is back");
    }

    @Test
    void aGroupThatHasLeftIsDiscarded() throws IOException {
        RaftHost host = cluster.running(1).host();
        assertThatIllegalArgumentException().isThrownBy(() -> host.discard(2))
                .withMessageContaining("is already running");
        cluster.result(quiet.node().stop());
        write(200);
        assertThat(segments()).as("beside a stopped group").isLessThan(SEGMENTS_MAX);

        host.discard(2);
        write(20);
        assertThat(segments()).isLessThan(SEGMENTS_MAX);

        cluster.stop(1);
        cluster.start(1, GroupStart.NEW);
        cluster.await(() -> cluster.journal(1).lines().size() == 220, "the busy group is whole");
        write(200);
        assertThat(segments()).as("after a restart").isLessThan(SEGMENTS_MAX);
    }

    @Test
    void aQuietFollowerThatWasStartedAgainDoesNotKeepItEither() throws IOException {
        cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(10));
        cluster.awaitLeader();
        List<RaftNode<Integer>> seldom = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            seldom.add(cluster.startGroup(id, 2, GroupStart.NEW).node());
        }
        cluster.await(() -> seldom.stream().allMatch(node -> node.status().leader() != 0),
                "the quiet group has a leader");
        cluster.succeed(seldom.get(0).propose(Journal.line("seldom")));
        long follower = cluster.awaitLeader() % 3 + 1;
        cluster.stop(follower);
        cluster.start(follower, GroupStart.NEW);
        cluster.startGroup(follower, 2, GroupStart.NEW);
        cluster.loops.runFor(Duration.ofSeconds(5));
        for (int i = 0; i < 300; i++) {
            cluster.write(cluster.awaitLeader(), LARGE);
        }
        cluster.loops.runFor(Duration.ofSeconds(5));
        assertThat(segments(follower)).isLessThan(SEGMENTS_MAX);
    }

    @Test
    void groupsThatWereOnlyElectedOrNeverStartedKeepNothingButTheirEntries() throws IOException {
        for (long group = 3; group <= 40; group++) {
            RaftNode<Integer> node = cluster.startGroup(1, group, GroupStart.NEW).node();
            cluster.await(() -> node.status().isLeader(), "a leader");
            cluster.succeed(node.propose(Journal.line("of " + group)));
        }
        cluster.stop(1);
        cluster.start(1, GroupStart.NEW);
        cluster.startGroup(1, 2, GroupStart.NEW);
        cluster.awaitLeader();

        write(300);

        assertThat(segments()).isLessThan(SEGMENTS_MAX);
        Journal late = cluster.startGroup(1, 40, GroupStart.NEW).journal();
        cluster.await(() -> late.lines().equals(List.of("of 40")), "the rewritten entries");
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        Journal back = cluster.startGroup(1, 3, GroupStart.NEW).journal();
        cluster.await(() -> back.lines().equals(List.of("of 3")), "the same after a crash");
    }

    @Test
    void aFailedGroupDoesNotKeepTheLog() throws IOException {
        quiet.journal().whenNextApplied(() -> {
            throw new IllegalStateException("a bug of the state machine");
        });
        cluster.result(quiet.node().propose(Journal.line("fatal")));
        assertThat(quiet.node().status().stopped()).isTrue();

        write(300);

        assertThat(segments()).isLessThan(SEGMENTS_MAX);
    }

    @Test
    void quietGroupsMakeNoSnapshotsWhenABusyOneFillsTheLog() throws IOException {
        cluster = new Cluster(1, group -> group);
        cluster.hostOptions = host -> host.logDiskBytesMax(16 << 16);
        cluster.start(1, GroupStart.NEW, new Journal().keepState());
        List<RaftNode<Integer>> seldom = new ArrayList<>();
        for (long group = 2; group <= 30; group++) {
            seldom.add(cluster.startGroup(1, group, GroupStart.NEW).node());
            cluster.succeed(seldom.getLast().propose(Journal.line("seldom")));
        }

        for (int i = 0; i < 400; i++) {
            write(1);
            assertThat(segments()).isLessThanOrEqualTo(16 + 4);
        }

        assertThat(seldom).filteredOn(node -> node.status().firstIndex() > 2).hasSizeLessThan(3);
    }

    @Test
    void aGroupSleepsWhileItKeepsItsLogForAMemberAndCutsItAfterwards() throws IOException {
        cluster = Cluster.of(3, group -> group.limits(Cluster.LIMITS.withLogBytesMax(200_000)));
        for (long id = 1; id <= 3; id++) {
            cluster.startGroup(id, 2, GroupStart.NEW);
        }
        cluster.loops.runFor(Duration.ofSeconds(5));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.stop(away);
        for (int i = 0; i < 40; i++) {
            cluster.write(leader, LARGE);
        }
        cluster.loops.runFor(Duration.ofSeconds(10));

        RaftHost host = cluster.running(leader).host();
        assertThat(cluster.loops.runUntil(() -> host.status().awake() > 0, Duration.ofSeconds(10)))
                .isFalse();
        assertThat(cluster.node(leader).status().firstIndex()).isLessThan(10);
        cluster.start(away, GroupStart.NEW);
        cluster.startGroup(away, 2, GroupStart.NEW);
        cluster.await(() -> cluster.node(leader).status().firstIndex() > 10, "the cut");
    }

    private void write(int lines) {
        for (int i = 0; i < lines; i++) {
            assertThat(cluster.propose(1, LARGE)).isInstanceOf(ProposalResult.Applied.class);
        }
    }

    private long segments() throws IOException {
        return segments(1);
    }

    private long segments(long member) throws IOException {
        return cluster.disk(member).list(Path.of("/member/wal")).stream()
                .filter(name -> name.endsWith(".wal")).count();
    }
}
