// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotFileTest {
    private static final Path PATH = Path.of("/member/record");
    private static final int SLOT_BYTES = 1024;
    private static final Bytes FIRST = Bytes.utf8("first");
    private static final Bytes SECOND = Bytes.utf8("second and longer");
    /* A slot after each of these two writes, from the jars of 0.1.0 and 0.2.0. */
    private static final int RELEASED_SLOT_BYTES = 40;
    private static final String RELEASED_FIRST = "98ec921400000001000000000000000100000005"
            + "6669727374000000000000000000000000000000";
    private static final String RELEASED_SECOND = "e43c465b00000001000000000000000200000011"
            + "7365636f6e6420616e64206c6f6e676572000000";

    private static SlotFile open(MemoryDisk disk) throws IOException {
        return SlotFile.open(disk, PATH, 1, SLOT_BYTES);
    }

    private static MemoryDisk written() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SlotFile file = open(disk)) {
            file.write(FIRST);
            file.write(SECOND);
        }
        return disk;
    }

    @Test
    void beginsEmptyAndKeepsWhatIsWritten() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SlotFile file = open(disk)) {
            assertThat(file.content()).isEmpty();
            assertThat(file.isDamaged()).isFalse();
        }
        assertThat(open(disk).content()).isEmpty();
        assertThat(open(disk).isDamaged()).isFalse();
        assertThat(open(written()).content()).contains(SECOND);
    }

    @Test
    void readCreatesNoFile() throws IOException {
        MemoryDisk disk = new MemoryDisk();

        assertThat(SlotFile.read(disk, PATH, 1, SLOT_BYTES)).isEmpty();

        assertThat(disk.exists(PATH)).isFalse();
        assertThat(SlotFile.read(written(), PATH, 1, SLOT_BYTES)).contains(SECOND);
    }

    @Test
    void anotherVersionIsRefusedAndLeftAsItIs() throws IOException {
        MemoryDisk disk = written();
        assertThatThrownBy(() -> SlotFile.open(disk, PATH, 2, SLOT_BYTES))
                .isInstanceOf(WalVersionException.class)
                .hasMessageContaining("has format version 1, but this program reads version 2");
        assertThat(open(disk).content()).contains(SECOND);
    }

    @Test
    void aCrashAtEveryOperationLeavesTheOldContentOrTheNew() throws IOException {
        for (Tear tear : new Tear[]{Tear.LOSE_ALL, Tear.KEEP_ALL, Tear.KEEP_EVEN, Tear.KEEP_ODD}) {
            for (int at = 1; at <= 10; at++) {
                MemoryDisk disk = new MemoryDisk();
                Optional<Bytes> last = Optional.empty();
                disk.crashAt(at);
                try (SlotFile file = open(disk)) {
                    file.write(FIRST);
                    last = Optional.of(FIRST);
                    file.write(SECOND);
                    last = Optional.of(SECOND);
                } catch (IOException _) {
                    assertThat(disk.isCrashed()).isTrue();
                }
                disk.crash();
                disk.restart(tear);
                Optional<Bytes> found = open(disk).content();
                if (last.isEmpty()) {
                    assertThat(found).isIn(Optional.empty(), Optional.of(FIRST));
                } else {
                    assertThat(found).as("crash at %s", at).isIn(last, Optional.of(SECOND));
                }
            }
        }
    }

    @Test
    void damageToOneSlotLosesNothing() throws IOException {
        for (int bit = 0; bit < 2 * SLOT_BYTES * 8; bit += 7) {
            MemoryDisk disk = written();
            disk.flipBit(PATH, bit / 8, bit % 8);
            assertThat(open(disk).content()).as("bit %s", bit).contains(SECOND);
        }
        for (int at = 0; at < 2 * SLOT_BYTES; at += 512) {
            MemoryDisk disk = written();
            disk.zeroSector(PATH, at);
            assertThat(open(disk).content()).as("sector at %s", at).contains(SECOND);
        }
    }

    @Test
    void damageToBothIsSaid() throws IOException {
        MemoryDisk disk = written();
        disk.flipBit(PATH, 22, 1);
        disk.flipBit(PATH, SLOT_BYTES + 22, 1);
        try (SlotFile file = open(disk)) {
            assertThat(file.content()).isEmpty();
            assertThat(file.isDamaged()).isTrue();
            file.write(FIRST);
        }
        assertThat(open(disk).content()).contains(FIRST);
    }

    @Test
    void canBeWrittenOnAFullDisk() throws IOException {
        MemoryDisk disk = written();
        disk.capacityBytes(1);
        try (SlotFile file = open(disk)) {
            file.write(FIRST);
        }
        assertThat(open(disk).content()).contains(FIRST);
    }

    @Test
    void aRecordLargerThanASlotIsRefused() throws IOException {
        try (SlotFile file = open(new MemoryDisk())) {
            assertThatThrownBy(() -> file.write(Bytes.wrap(new byte[SLOT_BYTES - 19])))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("1005").hasMessageContaining("1004");
        }
    }

    /** The new record is longer than a sector, so a crash can tear it. */
    @ParameterizedTest
    @ValueSource(ints = {0, SLOT_BYTES})
    void aCrashLosesNothingAfterOneSlotWasDamaged(int damagedAt) throws IOException {
        Bytes longer = Bytes.utf8("x".repeat(900));
        for (Tear tear : List.of(Tear.KEEP_EVEN, Tear.KEEP_ODD)) {
            for (int at = 1; at <= 4; at++) {
                MemoryDisk disk = written();
                disk.flipBit(PATH, damagedAt + 22, 1);
                SlotFile file = open(disk);
                disk.crashAt(disk.operations() + at);
                assertThatThrownBy(() -> file.write(longer)).isInstanceOf(IOException.class);
                disk.restart(tear);

                assertThat(open(disk).content()).as("crash at %s", at).get().isIn(SECOND, longer);
            }
        }
    }

    @Test
    void writesTheBytesThatTheReleasesRead() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SlotFile file = SlotFile.open(disk, PATH, 1, RELEASED_SLOT_BYTES)) {
            file.write(FIRST);
            file.write(SECOND);
        }

        try (DiskFile file = disk.open(PATH)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.bytes());
            file.read(bytes, 0);
            assertThat(HexFormat.of().formatHex(bytes.array()))
                    .isEqualTo(RELEASED_SECOND.repeat(2));
        }
    }

    @Test
    void readsAWriteOfTheReleasesThatEndedAtAnyByte() throws IOException {
        String before = RELEASED_FIRST.repeat(2);
        String after = RELEASED_SECOND.repeat(2);
        for (int end = 0; end <= after.length(); end += 2) {
            String torn = after.substring(0, end) + before.substring(end);

            assertThat(contentOf(torn)).as(torn)
                    .contains(torn.startsWith(RELEASED_SECOND) ? SECOND : FIRST);
        }
    }

    @Test
    void theSecondSlotCountsIfItIsNewer() throws IOException {
        assertThat(contentOf(RELEASED_FIRST + RELEASED_SECOND)).contains(SECOND);
    }

    private static Optional<Bytes> contentOf(String hex) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (DiskFile file = disk.create(PATH)) {
            file.write(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), 0);
        }
        try (SlotFile file = SlotFile.open(disk, PATH, 1, RELEASED_SLOT_BYTES)) {
            return file.content();
        }
    }
}
