// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.storage.LogMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log in memory is bounded in bytes, whatever the size of an entry. */
@Tag("slow")
final class LogBytesTest {
    private static final long LOG_BYTES_MAX = 1 << 20;
    /** Two steps of the eviction, and a little more. */
    private static final long TAIL_BYTES_MAX = 300 << 10;
    private static final String LARGE = "x".repeat(10_000);

    private static GroupLimits limits() {
        GroupLimits all = Cluster.LIMITS;
        return new GroupLimits(all.proposalBytesMax(), all.pendingProposalsMax(),
                all.pendingReadsMax(), all.applyBatchCountMax(), all.applyBatchBytesMax(),
                LOG_BYTES_MAX, all.appendBytesMax());
    }

    @Tag("thorough")
    @Test
    void aLogOfLargeEntriesIsCutBeforeItsTimeAndNothingIsLost() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.limits(limits()));
        for (int i = 0; i < 400; i++) {
            long leader = cluster.awaitLeader();
            cluster.write(leader, i + " " + LARGE);
            RaftStatus status = cluster.node(leader).status();
            long kept = status.applied() - status.firstIndex() + 1;
            // The limit counts once before the last snapshot, and once after it. The next few entries come while a snapshot is made.
            assertThat(kept * LARGE.length()).as("kept at %s", i)
                    .isLessThan(2 * LOG_BYTES_MAX + 10L * LARGE.length());
        }
        long first = cluster.node(cluster.leader()).status().firstIndex();
        assertThat(first).isGreaterThan(100);
        for (long id = 1; id <= 3; id++) {
            Cluster.Running member = cluster.running(id);
            cluster.await(() -> member.journal().lines().size() == 400, "all lines at a member");
        }
    }

    /** Writing the snapshot may take long, and must not hold up other work. */
    @Test
    void whileASnapshotIsWrittenForAMemberEntriesLeaveMemory() throws Exception {
        Cluster cluster = new Cluster(3,
                group -> group.limits(limits()).snapshotCount(20).catchUpEntries(5));
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW, new Journal().keepState());
        }
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        Journal journal = cluster.journal(leader);
        cluster.crash(away);
        for (int i = 0; i < 50; i++) {
            cluster.write(leader, "line");
        }
        List<Long> kept = new ArrayList<>();
        journal.whenNextWritten(() -> {
            for (int i = 0; i < 300; i++) {
                cluster.write(leader, LARGE);
                kept.add(cluster.logBytes(leader));
            }
        });
        Cluster.Running back = cluster.start(away, GroupStart.NEW);
        cluster.await(() -> back.journal().lines().size() == 350, "caught up");
        assertThat(kept).hasSize(300)
                .allMatch(bytes -> bytes < LOG_BYTES_MAX + 10L * LARGE.length());
    }

    @Test
    void idleGroupsTakeNothingFromTheLogOfABusyOne() throws Exception {
        Cluster cluster = Cluster.of(1);
        long groups = Runtime.getRuntime().maxMemory() / 8 / (2 * LogMemory.GROUP_BYTES_MIN);
        for (long group = 2; group <= groups; group++) {
            cluster.startGroup(1, group, GroupStart.NEW);
        }
        cluster.awaitLeader();
        for (int i = 0; i < 400; i++) {
            cluster.write(1, LARGE);
        }
        assertThat(cluster.node(1).status().firstIndex()).isEqualTo(2);
    }

    @Test
    void onlyTheLeaderKeepsAppliedEntriesAndOnlyWhileAFollowerLags() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        writeLarge(cluster, 100);
        assertThat(List.of(1L, 2L, 3L)).allMatch(id -> cluster.logBytes(id) < TAIL_BYTES_MAX);

        cluster.stop(away);
        writeLarge(cluster, 100);
        assertThat(cluster.logBytes(leader)).isGreaterThan(100L * LARGE.length());
        assertThat(cluster.logBytes(away % 3 + 1)).isLessThan(TAIL_BYTES_MAX);

        Journal back = cluster.start(away, GroupStart.NEW).journal();
        cluster.await(() -> back.lines().size() == 200, "caught up");
        trickle(cluster);
        assertThat(cluster.logBytes(leader)).isLessThan(TAIL_BYTES_MAX);

        cluster.stop(away);
        cluster.start(away, GroupStart.NEW);
        trickle(cluster);
        assertThat(cluster.logBytes(away)).isLessThan(TAIL_BYTES_MAX);
    }

    /* The group is never quiet, and fills no step of the eviction. */
    private static void trickle(Cluster cluster) {
        for (int second = 0; second < 5; second++) {
            cluster.write(cluster.leader(), "small");
            cluster.loops.runFor(Duration.ofSeconds(1));
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "5"})
    void aFollowerThatLagsAcrossASnapshotAndAFailoverGetsEvictedEntries(int restSeconds)
            throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(100));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.write(leader, "first");
        cluster.stop(away);
        writeLarge(cluster, 95);
        cluster.loops.runFor(Duration.ofSeconds(restSeconds));
        writeLarge(cluster, 55);
        cluster.crash(leader);

        Journal back = cluster.start(away, GroupStart.NEW).journal();

        cluster.await(() -> back.lines().size() == 151, "caught up");
        assertThat(cluster.node(away).status().firstIndex()).as("without a snapshot").isEqualTo(2);
    }

    @Test
    void snapshotsFollowTheSizeOfTheLogAndNotWhatMemoryHolds() throws Exception {
        Cluster cluster = Cluster.of(1, group -> group.limits(limits()));
        cluster.awaitLeader();
        List<AppliedState> taken = observeSnapshots(cluster);

        for (int burst = 0; burst < 8; burst++) {
            writeLarge(cluster, 40);
            cluster.loops.runFor(Duration.ofSeconds(5));
        }

        assertThat(taken).hasSize((int) (320L * LARGE.length() / LOG_BYTES_MAX));
        long keptCount = taken.getLast().index() - cluster.node(1).status().firstIndex() + 1;
        assertThat(keptCount * LARGE.length()).isBetween(LOG_BYTES_MAX * 9 / 10,
                LOG_BYTES_MAX * 11 / 10);
    }

    private static void writeLarge(Cluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.write(cluster.leader(), LARGE);
        }
    }

    private static List<AppliedState> observeSnapshots(Cluster cluster) {
        List<AppliedState> taken = new ArrayList<>();
        cluster.node(1).addObserver(new RaftObserver() {
            @Override
            public void snapshotTaken(AppliedState at) {
                taken.add(at);
            }
        });
        return taken;
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aQuietLogLeavesMemory(boolean hasOthers) throws Exception {
        Cluster cluster = Cluster.of(3);
        for (long id = 1; hasOthers && id <= 3; id++) {
            cluster.startGroup(id, 2, GroupStart.NEW);
        }
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.write(leader, "first");
        cluster.stop(away);
        for (int i = 0; i < 80; i++) {
            cluster.write(leader, LARGE);
        }

        cluster.loops.runFor(Duration.ofSeconds(5));

        assertThat(cluster.logBytes(leader)).isLessThanOrEqualTo(256);
        Journal back = cluster.start(away, GroupStart.NEW).journal();
        cluster.await(() -> back.lines().size() == 81, "caught up");
        assertThat(cluster.node(away).status().firstIndex()).as("without a snapshot").isEqualTo(2);
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"1024, true", "4, false"})
    void aLargeStateIsWrittenLessOftenIfTheLogHasRoom(long diskMib, boolean grows)
            throws Exception {
        Cluster cluster = new Cluster(1,
                group -> group.limits(Cluster.LIMITS.withLogBytesMax(LOG_BYTES_MAX)));
        cluster.hostOptions = host -> host.logDiskBytesMax(diskMib << 20);
        cluster.start(1, GroupStart.NEW);
        cluster.awaitLeader();
        List<AppliedState> taken = observeSnapshots(cluster);

        for (int i = 0; i < 800; i++) {
            cluster.write(1, LARGE);
        }

        long lastGap = taken.getLast().index() - taken.get(taken.size() - 2).index();
        assertThat(lastGap * LARGE.length() > LOG_BYTES_MAX * 11 / 10).as("%s", taken)
                .isEqualTo(grows);
    }

    @Test
    void aMemberThatWasAwayReadsOnFromThePackedLog() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.write(leader, "first");
        cluster.crash(away);
        for (int i = 0; i < 150; i++) {
            cluster.write(cluster.awaitLeader(), i + " " + LARGE);
        }
        assertThat(cluster.node(cluster.leader()).status().firstIndex()).isLessThan(5);
        Cluster.Running back = cluster.start(away, GroupStart.NEW);
        cluster.await(() -> back.journal().lines().size() == 151, "caught up");
        assertThat(back.journal().lines())
                .isEqualTo(cluster.journal(cluster.leader()).lines());
    }
}
