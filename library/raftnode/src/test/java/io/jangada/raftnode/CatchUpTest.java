// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entries leave memory, and come back from the disk for followers and state machines that lag. */
@Tag("slow")
final class CatchUpTest {
    private static final long MEMORY_BYTES = 1 << 20;
    private static final String LARGE = "x".repeat(10_000);
    /** Three times as many lines as the log keeps in memory. */
    private static final int LINES = 300;

    private final Cluster cluster = new Cluster(3,
            group -> group.limits(Cluster.LIMITS.withLogBytesMax(MEMORY_BYTES)));
    private long leader;
    private long follower;
    private int written;
    private int snapshots;

    private void start() throws IOException {
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW, new Journal().keepState());
        }
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        write(1);
        cluster.loops.runFor(Duration.ofSeconds(1));
    }

    @Test
    void aMemberThatWasAwayBrieflyNeedsNoSnapshot() throws IOException {
        start();
        cluster.crash(follower);
        write(LINES);

        returnFollower();

        awaitEqual();
        assertThat(snapshots).isZero();
        cluster.loops.runFor(Duration.ofSeconds(2));
        assertThat(firstIndex()).as("the log is cut once it has caught up").isGreaterThan(100);
    }

    @Test
    void aMemberThatStaysAwayGetsASnapshot() throws IOException {
        start();
        cluster.crash(follower);
        write(LINES);
        cluster.loops.runFor(Duration.ofMinutes(4));
        assertThat(firstIndex()).isLessThan(10);

        cluster.loops.runFor(Duration.ofSeconds(62));

        assertThat(firstIndex()).isGreaterThan(100);
        returnFollower();
        awaitEqual();
        assertThat(snapshots).isOne();
    }

    @Tag("thorough")
    @Test
    void theLeaderDeletesALargeCopyOfItsStateOnceItIsDelivered() throws IOException {
        cluster.hostOptions = host -> host.logDiskBytesMax(2 * MEMORY_BYTES);
        start();
        cluster.crash(follower);
        write(LINES);
        cluster.journal(leader).padSnapshots(6 << 20);
        returnFollower();
        awaitEqual();
        assertThat(snapshots).isOne();
        assertThat(DataFiles.in(cluster.disk(leader), Path.of("/member/snap"))).isEmpty();
    }

    @Test
    void theLeaderKeepsNoMoreThanItsShareOfTheDisk() throws IOException {
        long limit = 2 * MEMORY_BYTES;
        cluster.hostOptions = host -> host.logDiskBytesMax(limit);
        start();
        cluster.crash(follower);

        for (int i = 0; i < LINES; i++) {
            write(1);
            assertThat(segments(leader).size() * 65_536L).isLessThan(limit + 3 * 65_536L);
        }

        returnFollower();
        awaitEqual();
        assertThat(snapshots).isOne();
    }

    @Test
    void oneSnapshotIsEnoughWhateverIsWrittenWhileItIsMadeAndRestored() throws IOException {
        start();
        cluster.crash(follower);
        write(LINES);
        cluster.loops.runFor(Duration.ofMinutes(6));
        cluster.journal(leader).whenNextWritten(() -> write(LINES));

        returnFollower();
        cluster.journal(follower).whenNextApplied(() -> write(LINES));

        cluster.await(() -> written == 3 * LINES + 1, "all writes");
        awaitEqual();
        assertThat(snapshots).isOne();
    }

    @Test
    void aDamagedOldEntryCostsASnapshotAndNotTheLeader() throws IOException {
        start();
        cluster.crash(follower);
        write(LINES);
        try (DiskFile file = cluster.disk(leader).open(segments(leader).get(2))) {
            file.write(ByteBuffer.wrap(new byte[]{1, 2, 3}), 5_000);
        }

        returnFollower();

        awaitEqual();
        assertThat(snapshots).isOne();
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(GroupInternals.of(cluster.node(leader)).facts(MemberFact.ReadFailed.class))
                .hasSize(1);
    }

    @Test
    void aSlowStateMachineCostsBoundedMemoryAndDoesNotSlowTheLeader() throws IOException {
        start();
        List<Long> bytes = new ArrayList<>();
        cluster.journal(follower).whenNextApplied(() -> {
            for (int i = 0; i < LINES; i++) {
                write(1);
                bytes.add(cluster.logBytes(follower));
            }
            assertThat(cluster.node(follower).status().last().index()).isGreaterThan(LINES);
        });

        write(1);

        cluster.await(() -> bytes.size() == LINES, "all writes");
        awaitEqual();
        assertThat(bytes).allMatch(held -> held <= MEMORY_BYTES);
    }

    @Test
    void aRestartHoldsNoMoreOfALongLogInMemory() throws IOException {
        start();
        cluster.crash(follower);
        write(LINES);
        Journal kept = cluster.journal(leader);
        cluster.stop(leader);

        cluster.start(leader, GroupStart.NEW, kept);

        assertThat(firstIndex()).isLessThan(10);
        assertThat(cluster.logBytes(leader)).isLessThanOrEqualTo(MEMORY_BYTES);
    }

    @Test
    void aMajorityThatLagsBeyondTheDiskLimitStopsCommandsUntilItHasApplied() throws IOException {
        cluster.hostOptions = host -> host.logDiskBytesMax(2 * MEMORY_BYTES);
        start();
        List<ProposalResult<Integer>> results = new ArrayList<>();
        Runnable load = () -> {
            while (results.size() < LINES && (results.isEmpty()
                    || results.getLast() instanceof ProposalResult.Applied)) {
                results.add(cluster.propose(leader, LARGE));
                cluster.loops.runFor(Duration.ofMillis(20));
            }
        };
        cluster.journal(follower).whenNextApplied(load);
        cluster.crash(follower % 3 + 1);

        write(1);

        cluster.await(() -> !results.isEmpty(), "the load");
        assertThat(results).hasSizeBetween(200, 240);
        assertThat(results.getLast()).isInstanceOfSatisfying(ProposalResult.Refused.class,
                refused -> assertThat(refused.reason()).isEqualTo(DropReason.DISK_FULL));
        cluster.loops.runFor(Duration.ofSeconds(3));
        write(1);
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(cluster.propose(leader, written++ + LARGE))
                    .isInstanceOf(ProposalResult.Applied.class);
            assertThat(cluster.logBytes(leader)).isLessThanOrEqualTo(MEMORY_BYTES);
        }
    }

    private void returnFollower() throws IOException {
        cluster.start(follower, GroupStart.NEW).node().addObserver(new RaftObserver() {
            @Override
            public void restored(AppliedState at) {
                snapshots++;
            }
        });
    }

    private void awaitEqual() {
        cluster.await(() -> cluster.journal(follower).at().index() == cluster.node(leader).status()
                .applied(), "the follower has caught up");
        assertThat(cluster.journal(follower).lines()).hasSize(written)
                .isEqualTo(cluster.journal(leader).lines());
    }

    private long firstIndex() {
        return cluster.node(leader).status().firstIndex();
    }

    private List<Path> segments(long member) throws IOException {
        Path directory = Path.of("/member/wal");
        return cluster.disk(member).list(directory).stream().filter(name -> name.endsWith(".wal"))
                .map(directory::resolve).toList();
    }
}
