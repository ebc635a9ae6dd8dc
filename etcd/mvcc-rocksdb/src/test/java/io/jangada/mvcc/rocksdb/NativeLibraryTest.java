// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.util.Environment;

final class NativeLibraryTest {
    private static final String NAME = "library.so";

    @TempDir
    private Path folder;
    private Path packed = Path.of("");

    @BeforeEach
    void pack() throws IOException {
        packed = Files.writeString(folder.resolve("packed"), "the library");
    }

    @Test
    void isPackedForThisPlatform() {
        assertThat(NativeLibrary.packed()).isPresent();
    }

    @Test
    void isInstalledOnlyIfAFolderOfTheLibraryPathHasIt() throws IOException {
        String path = folder.resolve("other") + File.pathSeparator + folder;
        assertThat(NativeLibrary.isInstalled(path)).isFalse();

        Files.createFile(folder.resolve(Environment.getJniLibraryFileName("rocksdb")));

        assertThat(NativeLibrary.isInstalled(path)).isTrue();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs inode numbers")
    void staysWhereItWasUnpacked() throws IOException {
        Path first = NativeLibrary.unpacked(url(), NAME, folder);
        Object before = Files.getAttribute(first.resolve(NAME), "unix:ino");
        assertThat(NativeLibrary.unpacked(url(), NAME, folder)).isEqualTo(first);
        assertThat(Files.getAttribute(first.resolve(NAME), "unix:ino")).isEqualTo(before);
        assertThat(Files.readString(first.resolve(NAME))).isEqualTo("the library");
        assertThat(names(first)).containsExactly(NAME);
    }

    @Test
    void replacesOneThatWasCutShort() throws IOException {
        Path unpacked = NativeLibrary.unpacked(url(), NAME, folder);
        Files.writeString(unpacked.resolve(NAME), "the lib");
        NativeLibrary.unpacked(url(), NAME, folder);
        assertThat(Files.readString(unpacked.resolve(NAME))).isEqualTo("the library");
    }

    /** A crash of the machine may leave the size of a file, and zeros where its content was not written yet. */
    @Test
    void replacesOneWithZerosInIt() throws IOException {
        Path unpacked = NativeLibrary.unpacked(url(), NAME, folder);
        Files.write(unpacked.resolve(NAME), new byte["the library".length()]);
        NativeLibrary.unpacked(url(), NAME, folder);
        assertThat(Files.readString(unpacked.resolve(NAME))).isEqualTo("the library");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void refusesAFolderThatOthersMayWrite() throws IOException {
        Path unpacked = NativeLibrary.unpacked(url(), NAME, folder);
        Files.setPosixFilePermissions(unpacked, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(() -> NativeLibrary.unpacked(url(), NAME, folder))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("must be a directory that only this user can access");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void recognizesANoexecMount(@TempDir Path mount) throws Exception {
        assumeTrue(LoopDisk.run("mount", "-t", "tmpfs", "jangada-test", mount.toString()),
                "needs the right to mount a file system");
        try {
            assertThat(NativeLibrary.isNoexec(mount)).isFalse();
            assertThat(LoopDisk.run("mount", "-o", "remount,noexec", mount.toString())).isTrue();
            assertThat(NativeLibrary.isNoexec(mount)).isTrue();
            assertThat(mount).isEmptyDirectory();
        } finally {
            assertThat(LoopDisk.run("umount", "-l", mount.toString())).isTrue();
        }
    }

    private URL url() throws IOException {
        return packed.toUri().toURL();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
