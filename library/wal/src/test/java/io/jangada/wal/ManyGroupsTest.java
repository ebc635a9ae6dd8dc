// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log in which group 0 writes beside many idle groups. */
class ManyGroupsTest {
    private static final ConfState VOTERS = ConfState.ofVoters(List.of(1L, 2L, 3L));
    private static final HardState ELECTED = new HardState(2, 1, 2);

    private final MemoryDisk memory = new MemoryDisk();
    private Disk disk = memory;
    private Path directory = WalFixture.DIRECTORY;
    private long busyIndex;

    @Test
    void checkpointLargerThanASegmentIsNotWrittenAtEachForce() throws IOException {
        try (Wal wal = withIdleGroups(100, 4096)) {
            write(wal, 10);
            List<Long> segments = segments();
            for (int i = 0; i < 20; i++) {
                write(wal, 10);
            }
            assertThat(segments()).isEqualTo(segments);
        }
    }

    @Test
    void purgeDoesNotCollectAllHolders() throws IOException {
        try (Wal wal = withIdleGroups(1_000, 1 << 20)) {
            while (wal.closedBytes() == 0) {
                write(wal, 1 << 16);
            }
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            wal.purge();
            long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;

            assertThat(wal.oldestHolders()).hasSize(1_000);
            assertThat(allocatedBytes).isLessThan(10_000);
        }
    }

    @Test
    void rewriteSharesItsReadsBetweenGroups() throws IOException {
        try (Wal wal = withIdleGroups(1_000, 1 << 20)) {
            var calls = new AtomicLong();
            memory.faults((_, _) -> {
                calls.incrementAndGet();
                return Optional.empty();
            });
            while (segments().contains(1L)) {
                write(wal, 1 << 16);
            }
            assertThat(calls).hasValueLessThan(1_000);
        }
        assertRecovers(1_000);
    }

    /** With {@code -Djangada.groups=100000}, the segments have their default size. */
    @Test
    @Tag("thorough")
    void allGroupsFitIntoOneCheckpoint(@TempDir Path files) throws IOException {
        disk = new FileDisk(); // A disk in memory is slow with files of this size.
        directory = files;
        int count = Integer.getInteger("jangada.groups", 10_000);
        try (Wal wal = withIdleGroups(count, WalConfig.DEFAULT.segmentBytes() * count / 100_000)) {
            List<Long> segments = segments();
            while (segments().getLast().equals(segments.getLast())) {
                write(wal, 1 << 20);
            }
        }
        assertRecovers(count);
    }

    private Wal withIdleGroups(int count, long segmentBytes) throws IOException {
        Wal wal = open(new WalConfig(segmentBytes, 1 << 20, WalConfig.DEFAULT.batchBytesMax()));
        for (long group = 1; group <= count; group++) {
            wal.mark(group, new SnapshotMark(new EntryId(1, 1), VOTERS));
            wal.append(group, ELECTED, WalFixture.entries(2, 2, 2, (int) group % 8));
        }
        wal.force();
        return wal;
    }

    private Wal open(WalConfig config) throws IOException {
        return Wal.openLazily(disk, directory, config, WalFixture.IDENTITY,
                Runnable::run);
    }

    /** Writes an entry of the busy group, with a mark that covers it. */
    private void write(Wal wal, int dataBytes) throws IOException {
        busyIndex++;
        wal.append(0, HardState.EMPTY, List.of(WalFixture.entry(1, busyIndex, dataBytes)));
        wal.mark(0, new SnapshotMark(new EntryId(1, busyIndex), VOTERS));
        wal.force();
        wal.purge();
    }

    private List<Long> segments() throws IOException {
        return SegmentHeader.sequences(disk.list(directory));
    }

    private void assertRecovers(int idleCount) throws IOException {
        try (Wal wal = open(WalConfig.DEFAULT)) {
            assertThat(wal.groups().stream().filter(group -> group.hardState().equals(ELECTED))
                    .count()).isEqualTo(idleCount);
            for (long group = idleCount; group > 0; group -= 37) {
                assertThat(wal.group(group).read(2, 1))
                        .isEqualTo(WalFixture.entries(2, 2, 2, (int) group % 8));
            }
        }
    }
}
