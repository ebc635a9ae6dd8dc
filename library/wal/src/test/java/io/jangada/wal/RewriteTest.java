// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A quiet group beside a busy one: the log copies the quiet one's records, and deletes the segments behind them. */
@Tag("slow")
class RewriteTest {
    private static final long QUIET = 1;
    private static final long BUSY = 2;
    private static final HardState PROMISED = new HardState(2, 3, 2);
    private static final int ROUNDS = 12;

    private final List<Entry> live = new ArrayList<>(WalFixture.entries(1, 1, 2, 100));

    RewriteTest() {
        live.addAll(WalFixture.entries(2, 3, 4, 100));
    }

    private Wal begin(MemoryDisk disk) throws IOException {
        Wal wal = WalFixture.open(disk).wal();
        wal.append(QUIET, HardState.EMPTY, WalFixture.entries(1, 1, 6, 100));
        wal.append(QUIET, PROMISED, live.subList(2, live.size()));
        wal.force();
        return wal;
    }

    private static void beBusy(Wal wal, int rounds, int bytes) throws IOException {
        for (long index = 1; index <= rounds; index++) {
            wal.append(BUSY, new HardState(1, 1, index),
                    WalFixture.entries(1, index, index, bytes));
            wal.mark(BUSY,
                    new SnapshotMark(new EntryId(1, index), ConfState.ofVoters(List.of(1L))));
            wal.force();
            wal.purge();
        }
    }

    private void assertWhole(MemoryDisk disk, String when) throws IOException {
        assertThat(WalFixture.read(disk).get(0)).as(when)
                .isEqualTo(new WalRecovery.Group(QUIET, PROMISED, SnapshotMark.NONE, live));
    }

    @Test
    void theSegmentsDependOnTheLiveEntries() throws IOException {
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = begin(disk)) {
            beBusy(wal, 100, 2_500);

            assertThat(wal.closedBytes()).isLessThanOrEqualTo(4 * 4096);
            assertThat(wal.group(QUIET).read(2, Long.MAX_VALUE)).isEqualTo(live.subList(1, 4));
        }
        assertWhole(disk, "after a stop");
    }

    @Test
    void aCopyMayBeLargerThanABatchAndASegment() throws IOException {
        live.addAll(WalFixture.entries(2, 5, 44, 60_000));
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = begin(disk)) {
            beBusy(wal, 250, 60_000);
        }
        assertThat(disk.exists(WalFixture.segment(3))).isFalse();
        assertWhole(disk, "after a stop");
    }

    @Test
    void aCrashAtAnyOperationLosesNothing() throws IOException {
        MemoryDisk counted = MemoryDisk.withWindowsRules();
        Wal whole = begin(counted);
        long first = counted.operations();
        beBusy(whole, ROUNDS, 2_500);
        assertThat(counted.exists(WalFixture.segment(1))).isFalse();

        for (long at = first + 1; at <= counted.operations(); at++) {
            for (Tear tear : List.of(Tear.LOSE_ALL, Tear.KEEP_ALL, Tear.KEEP_EVEN)) {
                MemoryDisk disk = MemoryDisk.withWindowsRules();
                Wal wal = begin(disk);
                disk.crashAt(at);
                try {
                    beBusy(wal, ROUNDS, 2_500);
                } catch (IOException crash) {
                    assertThat(disk.isCrashed()).as("%s", crash).isTrue();
                }
                disk.crash();
                disk.restart(tear);
                assertWhole(disk, "crash at operation " + at);
            }
        }
    }

    @Test
    void aDamagedEntryIsNotCopiedAndTheOtherGroupsGoOn() throws IOException {
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = begin(disk)) {
            try (DiskFile file = disk.open(WalFixture.segment(1))) {
                file.write(ByteBuffer.wrap(new byte[]{1, 2, 3}), 200);
            }

            beBusy(wal, ROUNDS, 2_500);

            assertThat(disk.exists(WalFixture.segment(1))).isTrue();
            assertThatThrownBy(() -> wal.group(QUIET).read(1, 1))
                    .isInstanceOf(WalCorruptException.class).hasMessageContaining("entry 1");
        }
    }

    /** Seed 3201695974: a blocked group released its entries, and no later write began a segment. */
    @Test
    void logReturnsToItsBoundWithoutFurtherWrites() throws IOException {
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = begin(disk)) {
            wal.limit(4096, new SpaceListener() {
                @Override
                public void release(long group, long index) {}

                @Override
                public void unreadable(long group, boolean isOverdue) {}
            });
            for (long index = 1; index <= ROUNDS; index++) {
                wal.append(BUSY, new HardState(1, 1, index),
                        WalFixture.entries(1, index, index, 2_500));
                wal.force();
                wal.purge();
            }
            assertThat(wal.closedBytes()).isGreaterThan(8 * 4096);

            wal.mark(BUSY,
                    new SnapshotMark(new EntryId(1, ROUNDS), ConfState.ofVoters(List.of(1L))));
            wal.force();
            wal.purge();

            assertThat(wal.closedBytes()).isLessThanOrEqualTo(4096);
        }
        assertWhole(disk, "after a stop");
    }
}
