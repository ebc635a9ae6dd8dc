// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The real disk and the simulated one throw exactly the same types. Otherwise a test would take another path than production. */
class DiskContractTest {
    @TempDir
    private Path directory;

    static Stream<Disk> disks() {
        return Stream.of(new FileDisk(), new MemoryDisk());
    }

    @ParameterizedTest
    @MethodSource("disks")
    void missingFile(Disk disk) throws IOException {
        Path missing = directory.resolve("missing");
        Path other = directory.resolve("other");

        assertThrows(NoSuchFileException.class, () -> disk.open(missing),
                () -> disk.rename(missing, other), () -> disk.link(missing, other));
        disk.delete(missing);
        assertThat(disk.exists(missing)).isFalse();
        assertThat(disk.list(missing)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("disks")
    void fileInTheWay(Disk disk) throws IOException {
        Path file = directory.resolve("file");
        disk.create(file).close();

        assertThrows(FileAlreadyExistsException.class, () -> disk.create(file),
                () -> disk.link(file, file));
        assertThrows(NotDirectoryException.class, () -> disk.list(file),
                () -> disk.listDirectories(file));
        assertThrows(DirectoryNotEmptyException.class, () -> disk.delete(directory));
    }

    @ParameterizedTest
    @MethodSource("disks")
    void closedFile(Disk disk) throws IOException {
        DiskFile file = disk.create(directory.resolve("file"));
        assertThat(file.read(oneByte(), 0)).isZero();
        file.close();

        assertThrows(ClosedChannelException.class, file::bytes, file::force,
                () -> file.read(oneByte(), 0), () -> file.write(oneByte(), 0),
                () -> file.preallocate(1));
    }

    @ParameterizedTest
    @MethodSource("disks")
    void lockedDirectory(Disk disk) throws IOException {
        DirectoryLock lock = disk.lock(directory);
        try (lock) {
            assertThrows(DirectoryLockedException.class, () -> disk.lock(directory));
        }
    }

    @ParameterizedTest
    @MethodSource("disks")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void errorOfACallWithAPath(Disk disk) throws IOException {
        Path file = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"))
                .resolve("file");
        simulate(disk, DiskError.ELOOP);

        assertThrows(FileSystemException.class, () -> disk.open(file), () -> disk.create(file),
                () -> disk.exists(file), () -> disk.list(file), () -> disk.delete(file),
                () -> disk.rename(file, file.resolveSibling("other")),
                () -> disk.syncDirectory(file));
    }

    /** A named pipe has no positions and no fsync, so Linux fails each of these calls. */
    @ParameterizedTest
    @MethodSource("disks")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void errorOfAnOpenFile(Disk disk) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

        try (DiskFile file = failing(disk, pipe, DiskError.EIO)) {
            assertThrows(IOException.class, () -> file.read(oneByte(), 0),
                    () -> file.write(oneByte(), 0), () -> file.preallocate(1), file::force);
        }
    }

    @ParameterizedTest
    @MethodSource("disks")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void fullDisk(Disk disk) throws IOException {
        try (DiskFile file = failing(disk, Path.of("/dev/full"), DiskError.ENOSPC)) {
            assertThrows(DiskFullException.class, () -> file.write(oneByte(), 0),
                    () -> file.preallocate(1));
        }
    }

    @Test
    void onlyWindowsRulesKeepARenameFromReplacingAnOpenFile() throws IOException {
        assertThat(replacesAnOpenFile(new MemoryDisk())).isTrue();
        assertThat(replacesAnOpenFile(MemoryDisk.withWindowsRules().copy().afterCrash())).isFalse();
        assertThat(replacesAnOpenFile(new FileDisk())).isEqualTo(!OS.WINDOWS.isCurrentOs());
    }

    private boolean replacesAnOpenFile(Disk disk) throws IOException {
        Path from = directory.resolve("from");
        Path to = directory.resolve("to");
        disk.create(from).close();
        DiskFile open = disk.create(to);
        try (open) {
            disk.rename(from, to);
            return true;
        } catch (AccessDeniedException _) {
            disk.rename(from, to); // The file is closed now.
            return false;
        }
    }

    private static DiskFile failing(Disk disk, Path device, DiskError error) throws IOException {
        DiskFile file = disk instanceof MemoryDisk ? disk.create(device) : disk.open(device);
        simulate(disk, error);
        return file;
    }

    private static void simulate(Disk disk, DiskError error) {
        if (disk instanceof MemoryDisk simulated) {
            simulated.faults(
                    (_, _) -> Optional.of(new DiskFault(error, DiskFault.Done.NOTHING)));
        }
    }

    private static ByteBuffer oneByte() {
        return ByteBuffer.allocate(1);
    }

    private static void assertThrows(Class<?> type, ThrowingCallable... calls) {
        assertThat(calls).allSatisfy(call -> assertThatThrownBy(call).isExactlyInstanceOf(type));
    }
}
