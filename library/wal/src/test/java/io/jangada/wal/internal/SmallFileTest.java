// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SmallFileTest {
    private static final Path DIRECTORY = Path.of("/member");
    private static final Path PATH = DIRECTORY.resolve("file");
    private static final Bytes OLD = Bytes.utf8("old");
    private static final Bytes NEW = Bytes.utf8("new".repeat(400));
    private static final IfDamaged IGNORE = IfDamaged.ignore("nothing happens");
    private static final IfDamaged REFUSE = IfDamaged.refuse("call for help");

    private final MemoryDisk disk = MemoryDisk.withWindowsRules();
    private final SmallFile file = new SmallFile(disk, PATH, Framing.CHECKSUM_LAST, REFUSE);

    @Test
    void aCrashAtAnyOperationLeavesTheOldContentOrTheNew() throws IOException {
        file.replace(OLD);
        long before = disk.operations();
        MemoryDisk start = disk.copy();
        file.replace(NEW);
        assertThat(on(disk.afterCrash()).read()).hasValue(NEW);

        for (long operation = 1; operation <= disk.operations() - before; operation++) {
            for (Tear tear : List.of(Tear.LOSE_ALL, Tear.KEEP_ALL)) {
                MemoryDisk crashing = start.copy();
                crashing.crashAt(operation);
                assertThatIOException().isThrownBy(() -> on(crashing).replace(NEW));
                crashing.restart(tear);
                assertThat(on(crashing).read().orElseThrow()).isIn(OLD, NEW);
            }
        }
    }

    @Test
    void eachChangeIsDurable() throws IOException {
        file.create(OLD);
        assertThat(on(disk.afterCrash()).read()).hasValue(OLD);
        file.delete();
        assertThat(on(disk.afterCrash()).read()).isEmpty();
        file.mark();
        assertThat(on(disk.afterCrash()).exists()).isTrue();
    }

    @Test
    void aMarkThatACrashedProcessHasLeftBecomesDurable() throws IOException {
        disk.create(PATH).close();

        file.mark();

        assertThat(on(disk.afterCrash()).exists()).isTrue();
    }

    @Test
    void aRetryAfterAFailedFsyncWritesTheBytesAgain() throws IOException {
        disk.failForces(1);
        assertThatIOException().isThrownBy(() -> file.replace(NEW));

        file.replace(NEW);

        assertThat(on(disk.afterCrash()).read()).hasValue(NEW);
    }

    @Test
    void aFullDiskKeepsTheOldContentAndItsFreeSpace() throws IOException {
        file.replace(OLD);
        disk.capacityBytes(1_000);

        assertThatExceptionOfType(DiskFullException.class).isThrownBy(() -> file.replace(NEW));

        assertThat(disk.list(DIRECTORY)).containsExactly("file");
        assertThat(file.read()).hasValue(OLD);
        assertThat(disk.openFiles()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"NONE, file.tmp", "CHECKSUM_LAST, file.tmp", "CHECKSUM_FIRST, file.new",
        "MIRRORED, file.next", "MIRRORED_SECTORS, file.next"})
    void deletesTheTemporaryFileOfAnEarlierRelease(Framing framing, String name)
            throws IOException {
        SmallFile framed = new SmallFile(disk, PATH, framing, REFUSE);
        disk.create(DIRECTORY.resolve(name)).close();
        framed.replace(OLD);
        assertThat(disk.list(DIRECTORY)).containsExactly("file");

        disk.create(DIRECTORY.resolve(name)).close();
        framed.delete();
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CHECKSUM_LAST", "CHECKSUM_FIRST", "MIRRORED"})
    void aFlippedBitIsFoundAndAMirrorMakesUpForIt(Framing framing) throws IOException {
        SmallFile framed = new SmallFile(disk, PATH, framing, IGNORE);
        framed.replace(OLD);
        assertThat(framed.read()).hasValue(OLD);

        for (long offset = 0; offset < bytes(); offset++) {
            disk.flipBit(PATH, offset, 3);
            assertThat(framed.read())
                    .isEqualTo(framing == Framing.MIRRORED ? Optional.of(OLD) : Optional.empty());
            disk.flipBit(PATH, offset, 3);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aShortFileOfZerosIsDamaged(Framing framing) throws IOException {
        try (DiskFile zeros = disk.create(PATH)) {
            for (int bytes = 0; bytes <= 12; bytes++) {
                zeros.preallocate(bytes);
                assertThat(new SmallFile(disk, PATH, framing, IGNORE).read()).isEmpty();
                assertThatIOException().isThrownBy(new SmallFile(disk, PATH, framing, REFUSE)::read)
                        .withMessage(PATH
                                + " is corrupt (its checksum does not match), so call for help");
            }
        }
    }

    @Test
    void aReadErrorIsNoDamage() throws IOException {
        SmallFile hint = new SmallFile(disk, PATH, Framing.CHECKSUM_LAST, IGNORE);
        hint.replace(OLD);
        disk.failReads(2);

        assertThatIOException().isThrownBy(hint::read);
        assertThat(hint.tryRead()).isEmpty();
        assertThat(hint.tryRead()).hasValue(OLD);
    }

    @Test
    void neitherWritesNorReadsAFileAboveTheLimit() throws IOException {
        file.replace(OLD);
        assertThatIOException()
                .isThrownBy(() -> file.replace(Bytes.wrap(new byte[SmallFile.BYTES_MAX - 3])))
                .withMessageContaining("the limit is " + SmallFile.BYTES_MAX);
        assertThat(file.read()).hasValue(OLD);

        try (DiskFile grown = disk.open(PATH)) {
            grown.preallocate(SmallFile.BYTES_MAX + 1L);
        }
        assertThatIOException().isThrownBy(file::read)
                .withMessageContaining("the limit is " + SmallFile.BYTES_MAX);
    }

    private static SmallFile on(MemoryDisk other) {
        return new SmallFile(other, PATH, Framing.CHECKSUM_LAST, REFUSE);
    }

    private long bytes() throws IOException {
        try (DiskFile open = disk.open(PATH)) {
            return open.bytes();
        }
    }
}
