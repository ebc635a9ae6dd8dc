// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static io.jangada.wal.WalFixture.DIRECTORY;
import static io.jangada.wal.WalFixture.entries;
import static io.jangada.wal.WalFixture.open;
import static io.jangada.wal.WalFixture.segment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A log of version 1, as the program of that time left it when its process was killed: two segments, with zeros behind the last batch. */
class OldFormatTest {
    private static final long LAST_SECTOR = 0xe00;
    private static final List<Tear> TEARS = List.of(Tear.LOSE_ALL, Tear.KEEP_ALL, Tear.KEEP_EVEN,
            Tear.KEEP_ODD);

    private static MemoryDisk old() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        for (int sequence = 1; sequence <= 2; sequence++) {
            String name = "version-1/" + SegmentHeader.fileName(sequence);
            try (InputStream source = Objects
                    .requireNonNull(OldFormatTest.class.getResourceAsStream(name));
                    DiskFile file = disk.create(segment(sequence))) {
                file.write(ByteBuffer.wrap(source.readAllBytes()), 0);
                file.force();
            }
        }
        disk.syncDirectory(DIRECTORY);
        return disk;
    }

    private static WalRecovery.Group upTo(long lastIndex) {
        return new WalRecovery.Group(1, new HardState(3, 2, lastIndex - 1),
                new SnapshotMark(new EntryId(1, 1), ConfState.ofVoters(List.of(1L, 2L, 3L))),
                entries(3, 2, lastIndex, 400));
    }

    private static int version(MemoryDisk disk, long sequence) throws IOException {
        try (DiskFile file = disk.open(segment(sequence))) {
            return SegmentHeader.read(file, segment(sequence), WalFixture.IDENTITY, sequence)
                    .version();
        }
    }

    @Test
    void itOpensWholeAndGoesOnInASegmentOfThePresentFormat() throws IOException {
        MemoryDisk disk = old();
        assertThat(WalFixture.read(disk)).containsExactly(upTo(13));

        for (long index = 14; index <= 30; index++) {
            WalRecovery recovery = open(disk);
            assertThat(recovery.groups()).containsExactly(upTo(index - 1));
            assertThat(recovery.cutBytes()).isZero();
            try (Wal wal = recovery.wal()) {
                wal.append(1, new HardState(3, 2, index - 1), entries(3, index, index, 400));
                wal.force();
            }
        }

        assertThat(version(disk, 2)).isEqualTo(1);
        assertThat(version(disk, 3)).isEqualTo(SegmentHeader.VERSION);
    }

    /** What a first start may find. */
    enum Found {
        OLD, OVERRUN, OVERRUN_AND_LISTED;

        MemoryDisk disk() throws IOException {
            if (this == OLD) {
                return old();
            }
            MemoryDisk disk = overrun(upgraded());
            if (this == OVERRUN_AND_LISTED) {
                SegmentRange.endAt(disk, DIRECTORY, 3);
            }
            return disk;
        }

        WalRecovery.Group group() {
            return this == OLD ? upTo(13) : voted(13, 4);
        }
    }

    private static WalRecovery.Group voted(long lastIndex, long term) {
        WalRecovery.Group before = upTo(lastIndex);
        return new WalRecovery.Group(1, vote(term), before.mark(), before.entries());
    }

    private static HardState vote(long term) {
        return new HardState(term, 1, 12);
    }

    /** The old log after a start that wrote nothing but the empty batch of a clean stop. */
    private static MemoryDisk upgraded() throws IOException {
        MemoryDisk disk = old();
        open(disk).wal().close();
        return disk;
    }

    /** The fault of an earlier release: it voted in the old segment, although the third segment of {@code next} had its name. */
    private static MemoryDisk overrun(MemoryDisk next) throws IOException {
        MemoryDisk disk = old();
        disk.capacityBytes(0);
        try (Wal wal = open(disk).wal()) {
            wal.append(1, vote(4), List.of());
            wal.force();
        }
        disk.capacityBytes(Long.MAX_VALUE);
        disk.putBack(segment(3), next);
        return disk;
    }

    /** Starts, and votes in the terms 5 and 6. Waits for room as a member does. */
    private static final class Voter {
        /** The acknowledged state, and the one in flight. */
        private List<WalRecovery.Group> allowed;

        Voter(Found found) {
            allowed = List.of(found.group());
        }

        void run(MemoryDisk disk) throws IOException {
            try (Wal wal = open(disk).wal()) {
                for (long term = 5; term <= 6; term++) {
                    allowed = List.of(allowed.get(0), voted(13, term));
                    wal.append(1, vote(term), List.of());
                    try {
                        wal.force();
                    } catch (WalFullException _) {
                        wal.force();
                    }
                    allowed = List.of(voted(13, term));
                }
            }
        }

        void checkNextStart(MemoryDisk disk, String when) throws IOException {
            WalRecovery recovery = open(disk);
            try (Wal wal = recovery.wal()) {
                assertThat(recovery.groups()).as(when).singleElement().isIn(allowed);
                wal.append(1, vote(7), List.of());
                wal.force();
            }
            assertThat(WalFixture.read(disk)).as(when).containsExactly(voted(13, 7));
            assertThat(version(disk, 3)).as(when).isEqualTo(SegmentHeader.VERSION);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void aCrashAtAnyOperationOfTheFirstStartLosesNothing(Found found) throws IOException {
        MemoryDisk whole = found.disk().copy();
        new Voter(found).run(whole);
        for (long at = 1; at <= whole.operations(); at++) {
            for (Tear tear : TEARS) {
                MemoryDisk disk = found.disk().copy();
                Voter voter = new Voter(found);
                disk.crashAt(at);
                assertThatThrownBy(() -> voter.run(disk)).isInstanceOf(IOException.class);
                disk.restart(tear);
                voter.checkNextStart(disk, "crash at " + at);
            }
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void aFailureOfAnyCallOfTheFirstStartLosesNothing(Found found) throws IOException {
        MemoryDisk before = found.disk();
        OneFault none = new OneFault(-1, Optional.empty());
        MemoryDisk whole = before.copy();
        whole.faults(none);
        new Voter(found).run(whole);
        List<DiskCall> calls = none.calls();
        for (int at = 0; at < calls.size(); at++) {
            for (DiskError error : DiskError.KINDS) {
                if (calls.get(at).errors().contains(error)) {
                    for (DiskFault.Done done : DiskFault.Done.values()) {
                        fail(before.copy(), new Voter(found), at, new DiskFault(error, done));
                    }
                }
            }
        }
    }

    private static void fail(MemoryDisk disk, Voter voter, int at, DiskFault fault)
            throws IOException {
        String when = "call " + at + ", " + fault;
        boolean wasOverrun = isOverrun(disk);
        disk.faults(new OneFault(at, Optional.of(fault)));
        try {
            voter.run(disk);
        } catch (IOException failed) {
            when += ", " + failed;
        }
        disk.faults(DiskFaults.NONE);
        assertThat(disk.openFiles()).as(when).isZero();
        assertThat(isOverrun(disk) && !wasOverrun).as("%s: overrun", when).isFalse();
        voter.checkNextStart(disk.afterCrash(), when + ", then a crash");
        voter.checkNextStart(disk, when);
    }

    /** Whether the old segment has writes behind the end that the new one names. The release before would drop them. */
    private static boolean isOverrun(MemoryDisk disk) throws IOException {
        if (!disk.exists(segment(3))) {
            return false;
        }
        try (DiskFile old = disk.open(segment(2)); DiskFile next = disk.open(segment(3))) {
            ByteBuffer behind = ByteBuffer.allocate(Long.BYTES);
            old.read(behind,
                    SegmentHeader.read(next, segment(3), WalFixture.IDENTITY, 3).previousEnd());
            return behind.getLong(0) != 0;
        }
    }

    @Test
    void writesBehindTheEndOfTheOldSegmentAreRead() throws IOException {
        assertThat(WalFixture.read(overrun(upgraded()))).containsExactly(voted(13, 4));
    }

    @Test
    void theNewSegmentCountsOnceTheMemberHasWrittenToIt() throws IOException {
        MemoryDisk next = upgraded();
        new Voter(Found.OLD).run(next);

        assertThat(WalFixture.read(overrun(next))).containsExactly(voted(13, 6));
    }

    @Test
    void anOverrunSegmentTakesNoMoreWritesOnAFullDisk() throws IOException {
        MemoryDisk disk = overrun(upgraded());
        disk.capacityBytes(0);
        try (Wal wal = open(disk).wal()) {
            wal.append(1, vote(5), List.of());
            assertThatThrownBy(wal::force).isInstanceOf(WalFullException.class);
            disk.capacityBytes(Long.MAX_VALUE);
            wal.force();
        }

        assertThat(WalFixture.read(disk)).containsExactly(voted(13, 5));
    }

    @Test
    void withoutRoomForANewSegmentItGoesOnInTheOldOne() throws IOException {
        MemoryDisk disk = old();
        disk.capacityBytes(0);
        try (Wal wal = open(disk).wal()) {
            wal.append(1, new HardState(4, 1, 12), List.of());
            wal.force();
        }

        assertThat(disk.exists(segment(3))).isFalse();
        assertThat(WalFixture.read(disk).get(0).hardState())
                .isEqualTo(new HardState(4, 1, 12));
    }

    @Test
    void aTornLastBatchIsCut() throws IOException {
        MemoryDisk disk = old();
        disk.zeroSector(segment(2), LAST_SECTOR);

        WalRecovery recovery = open(disk);

        assertThat(recovery.groups()).containsExactly(upTo(12));
        assertThat(recovery.cutBytes()).isPositive();
    }

    @Test
    void damageBeforeTheLastBatchIsRefused() throws IOException {
        MemoryDisk disk = old();
        disk.zeroSector(segment(2), LAST_SECTOR - 3 * MemoryDisk.SECTOR_BYTES);

        assertThatThrownBy(() -> open(disk)).isInstanceOf(WalCorruptException.class);
    }
}
