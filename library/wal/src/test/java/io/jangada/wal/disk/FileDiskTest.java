// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest {
    private final FileDisk disk = new FileDisk();

    @TempDir
    private Path directory;

    @Test
    void oneLocksADirectoryAtATime() throws IOException {
        DirectoryLock lock = disk.lock(directory);
        assertThatThrownBy(() -> disk.lock(directory)).isInstanceOf(DirectoryLockedException.class);
        lock.close();
        lock.close();
        try (DirectoryLock next = disk.lock(directory)) {
            lock.close();
            assertThatThrownBy(() -> disk.lock(directory))
                    .isInstanceOf(DirectoryLockedException.class);
            assertThat(next).isNotNull();
        }
    }

    /* Other processes see what /proc/locks says of this one. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void aRefusedLockLeavesTheFirstOneToOtherProcessesToo() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory);
        try (DirectoryLock lock = disk.lock(directory)) {
            assertThat(isLocked()).isTrue();
            assertThatThrownBy(() -> disk.lock(link)).isInstanceOf(DirectoryLockedException.class);
            assertThat(isLocked()).isTrue();
            assertThat(lock).isNotNull();
        }
        assertThat(isLocked()).isFalse();
    }

    private boolean isLocked() throws IOException {
        Object inode = Files.getAttribute(directory.resolve("LOCK"), "unix:ino");
        return Files.readAllLines(Path.of("/proc/locks")).stream()
                .anyMatch(line -> line.contains(":" + inode + " "));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void filesAreForTheirOwnerAlone() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        disk.create(directory.resolve("new")).close();
        disk.lock(directory).close();
        Path old = Files.createFile(directory.resolve("old"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
        disk.protect(old);

        for (String name : disk.list(directory)) {
            assertThat(Files.getPosixFilePermissions(directory.resolve(name))).as(name)
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(disk.list(directory)).containsExactly("LOCK", "new", "old");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void aLinkToNothingIsNoMissingFile() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("nothing"));
        assertThat(disk.list(directory)).containsExactly("link");
        assertThat(disk.exists(link)).isTrue();
        assertThatThrownBy(() -> disk.open(link)).isInstanceOf(NoSuchFileException.class);
    }

    /** It would say that others may be able to read what is not there. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void aLinkToNothingIsProtectedWithoutAWarning() throws IOException {
        List<String> warnings = new ArrayList<>();
        Logger logger = Logger.getLogger(FileDisk.class.getName());
        logger.setFilter(line -> warnings.add(line.getMessage()));
        try {
            disk.protect(Files.createSymbolicLink(directory.resolve("link"), Path.of("nothing")));
            assertThat(warnings).isEmpty();
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void whatCannotBeExaminedIsNotTakenForMissing() throws IOException {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        assertThatThrownBy(() -> disk.exists(loop.resolve("file"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> disk.list(loop)).isInstanceOf(IOException.class);
        assertThat(disk.exists(directory.resolve("nothing"))).isFalse();
        assertThat(disk.list(directory.resolve("nothing"))).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs /proc")
    void aFileSystemWithoutASizeHasRoom() {
        assertThat(disk.freeBytes(Path.of("/proc"))).isEqualTo(Long.MAX_VALUE);
        assertThat(disk.freeBytes(directory)).isBetween(1L, Long.MAX_VALUE - 1);
    }
}
