// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NoRoomTest {
    private static final String QUOTA_EXCEEDED = "Disk quota exceeded";

    @Test
    void itComesFromWritesAndFromNamesOfFiles() {
        assertThat(NoRoom.typed("write", new IOException("No space left on device")))
                .isInstanceOf(DiskFullException.class)
                .hasMessage("write: the disk is full: No space left on device");
        assertThat(NoRoom.typed("create", new FileSystemException("/a", null, QUOTA_EXCEEDED)))
                .isInstanceOf(DiskFullException.class);
    }

    @Test
    void otherFailuresStayWhatTheyAre() {
        IOException broken = new FileSystemException("/" + QUOTA_EXCEEDED, null,
                "Input/output error");
        IOException missing = new NoSuchFileException("/" + QUOTA_EXCEEDED);
        assertThat(NoRoom.typed("open", broken)).isSameAs(broken);
        assertThat(NoRoom.typed("open", missing)).isSameAs(missing);
        assertThat(NoRoom.typed("open", new IOException()))
                .isNotInstanceOf(DiskFullException.class);
    }

    /* In whatever language this runs. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void theSystemsTextIsThatOfTheJdk() throws IOException {
        try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            IOException failure = catchThrowableOfType(IOException.class,
                    () -> full.write(ByteBuffer.allocate(1)));
            assertThat(SystemTexts.ofFullDevice()).hasValue(failure.getMessage());
            assertThat(SystemTexts.of(28)).hasValue(failure.getMessage());
            assertThat(SystemTexts.of(122)).get().isNotEqualTo(failure.getMessage());
        }
    }

    @Tag("slow")
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
    void fullDiskIsKnownInGerman() throws Exception {
        ProcessBuilder program = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), FullDevice.class.getName());
        program.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
        Process process = program.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(said).contains("the disk is full");
        assumeFalse(said.contains("No space left"),
                "needs the German messages of glibc (Debian: libc-l10n)");
    }

    static final class FullDevice {
        private FullDevice() {}

        public static void main(String[] arguments) {
            try (FileChannel full = FileChannel.open(Path.of("/dev/full"),
                    StandardOpenOption.WRITE)) {
                full.write(ByteBuffer.allocate(1));
            } catch (IOException failure) {
                System.out.println(NoRoom.typed("write", failure).getMessage());
            }
        }
    }
}
