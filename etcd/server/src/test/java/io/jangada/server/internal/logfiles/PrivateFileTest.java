// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.LogRotation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
class PrivateFileTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void existingFileLosesItsOtherReadersAndKeepsItsTornLineApart() throws IOException {
        Path path = Files.writeString(folder.resolve("audit.log"), "one\ntw");
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
        PrivateFile file = PrivateFile.open(path, null, InstantSource.system());
        write(file, "three\n");
        file.close();

        assertThat(path).hasContent("one\ntw\nthree\n");
        assertThat(permissions(path)).isEqualTo("rw-r-----");
    }

    @Test
    void followsItsPathBetweenLines() throws IOException {
        Path path = folder.resolve("logs/audit.log");
        PrivateFile file = PrivateFile.open(path, null, InstantSource.system());
        write(file, "o");
        Path renamed = Files.move(path, folder.resolve("audit.log.1"));
        Files.createFile(path);
        write(file, "ne\n");
        write(file, "two\n");
        assertThat(renamed).hasContent("one\n");
        assertThat(path).hasContent("two\n");

        Files.delete(path);
        Files.delete(folder.resolve("logs"));
        write(file, "three\n");
        file.close();
        assertThat(path).hasContent("three\n");
        assertThat(permissions(path)).isEqualTo("rw-------");
        assertThat(permissions(folder.resolve("logs"))).isEqualTo("rwx------");
    }

    @Test
    void recoversOnceItsPathCanBeOpenedAgain() throws IOException {
        Path path = folder.resolve("audit.log");
        PrivateFile file = PrivateFile.open(path, null, InstantSource.system());
        Files.delete(path);
        Files.createDirectory(path);
        assertThatThrownBy(() -> write(file, "one\n")).isInstanceOf(IOException.class);

        Files.delete(path);
        write(file, "two\n");
        file.close();
        assertThat(path).hasContent("two\n");
    }

    @Test
    void rotatesBetweenLines() throws IOException {
        Path path = folder.resolve("audit.log");
        PrivateFile file = PrivateFile.open(path, new LogRotation(1, 0, 0, false, false),
                InstantSource.fixed(Instant.EPOCH));
        write(file, "x".repeat(1 << 20));
        write(file, "\n");
        write(file, "next\n");
        file.close();

        Path full = folder.resolve("audit-1970-01-01T00-00-00.000.log");
        assertThat(full).hasSize((1 << 20) + 1);
        assertThat(path).hasContent("next\n");
        assertThat(List.of(permissions(full), permissions(path))).containsOnly("rw-------");
    }

    @Test
    void rotatesTheFileThatALinkLeadsTo() throws IOException {
        Path volume = Files.createDirectory(folder.resolve("volume"));
        Path link = Files.createSymbolicLink(folder.resolve("link.log"), Path.of("volume/a.log"));
        PrivateFile file = PrivateFile.open(link, new LogRotation(1, 0, 0, false, false),
                InstantSource.fixed(Instant.EPOCH));
        write(file, "x".repeat(1 << 20) + "\n");
        write(file, "next\n");
        file.close();

        assertThat(link).isSymbolicLink();
        assertThat(volume.resolve("a.log")).hasContent("next\n");
        assertThat(volume.resolve("a-1970-01-01T00-00-00.000.log")).hasSize((1 << 20) + 1);
    }

    @Test
    void refusesASecondMemberUntilTheFirstOneCloses() throws IOException {
        Path path = folder.resolve("audit.log");
        PrivateFile first = PrivateFile.open(path, new LogRotation(1, 0, 0, false, false),
                InstantSource.system());
        for (String line : List.of("x".repeat(1 << 20) + "\n", "after a rotation\n")) {
            write(first, line);
            assertThatThrownBy(() -> PrivateFile.open(path, null, InstantSource.system()))
                    .hasMessageContaining("another member has locked it");
        }

        first.close();
        PrivateFile.open(path, null, InstantSource.system()).close();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc/locks")
    void lockOutlastsTheRefusalOfAMemberInTheSameProcess() throws IOException {
        Path path = folder.resolve("audit.log");
        PrivateFile first = PrivateFile.open(path, null, InstantSource.system());
        Path alias = Files.createLink(folder.resolve("alias.log"), path);
        assertThatThrownBy(() -> PrivateFile.open(alias, null, InstantSource.system()))
                .isInstanceOf(IOException.class);

        assertThat(Files.readString(Path.of("/proc/locks"))).containsPattern("WRITE "
                + ProcessHandle.current().pid() + " \\S+:" + Files.getAttribute(path, "unix:ino"));
        first.close();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // No interrupt ends open(2).
    void pipeNeedsAReader() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        assertThatThrownBy(() -> PrivateFile.open(pipe, null, InstantSource.system()))
                .hasMessageContaining("a pipe without a reader");

        try (var reader = new RandomAccessFile(pipe.toFile(), "rw")) {
            PrivateFile file = PrivateFile.open(pipe, null, InstantSource.system());
            write(file, "{}\n");
            file.close();
            assertThat(reader.readLine()).isEqualTo(" {}");
        }
    }

    @Test
    void lineAfterAFailedWriteBeginsAnew() throws IOException {
        var taken = new ByteArrayOutputStream();
        AtomicInteger freeBytes = new AtomicInteger(6);
        var channel = new LineChannel(new WritableByteChannel() {
            @Override
            public int write(ByteBuffer bytes) throws IOException {
                if (freeBytes.getAndDecrement() <= 0) {
                    throw new IOException("No space left on device");
                }
                taken.write(bytes.get());
                return 1;
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() {}
        }, false);
        for (String lines : List.of("one\ntwo\n", "three\n")) {
            assertThatThrownBy(() -> write(channel::write, lines)).isInstanceOf(IOException.class);
            assertThat(channel.fragmentBytes()).isEqualTo(2);
        }

        freeBytes.set(100);
        write(channel::write, "four\n");
        assertThat(taken.toString(StandardCharsets.UTF_8)).isEqualTo("one\ntw\nfour\n");
    }

    private static void write(LineOutput output, String text) throws IOException {
        output.write(StandardCharsets.UTF_8.encode(text));
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
