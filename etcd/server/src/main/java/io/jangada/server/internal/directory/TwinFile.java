// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.directory;

import io.jangada.server.internal.Loggers;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;

/**
 * A short text file about a member that must not be lost. It exists twice: as {@code NAME} and as {@code NAME.copy}. Each ends with a line
 * that has its checksum. If one is damaged or missing, the member uses the other. For one thread.
 */
final class TwinFile {
    /** The suffix of a file that is being written. */
    static final String PART = ".tmp";

    private static final Logger LOGGER = Loggers.SERVER;

    private final Disk disk = new FileDisk();
    private final Path directory;
    private final Path file;
    private final Path copy;

    TwinFile(Path directory, String name) {
        this.directory = directory;
        this.file = directory.resolve(name);
        this.copy = directory.resolve(name + ".copy");
    }

    /** The path of the first of the two files. */
    Path path() {
        return file;
    }

    /** Whether one of the two files exists, damaged or not. */
    boolean exists() throws IOException {
        return disk.exists(file) || disk.exists(copy);
    }

    /**
     * The lines that were written last; empty if both files are damaged.
     *
     * @throws IOException if the first file cannot be read, and the second is not intact either
     */
    Optional<String> read() throws IOException {
        try {
            Optional<String> lines = read(file);
            return lines.isPresent() ? lines : intact(copy);
        } catch (IOException unreadable) {
            return Optional.of(intact(copy).orElseThrow(() -> unreadable));
        }
    }

    private static Optional<String> intact(Path one) {
        try {
            return read(one);
        } catch (IOException goneOrUnreadable) {
            return Optional.empty();
        }
    }

    private static Optional<String> read(Path one) throws IOException {
        String text = new String(Files.readAllBytes(one), StandardCharsets.UTF_8);
        int end = text.lastIndexOf('\n', text.length() - 2) + 1;
        String lines = text.substring(0, end);
        return text.substring(end).strip().equals(checksum(lines))
                ? Optional.of(lines)
                : Optional.empty();
    }

    /** Replaces both files durably, one after the other. After a crash, each file has either its old or its new content. */
    void write(String lines) throws IOException {
        write(file, lines);
        write(copy, lines);
    }

    private void write(Path one, String lines) throws IOException {
        Path temporary = directory.resolve(one.getFileName() + PART);
        disk.delete(temporary);
        try (DiskFile out = disk.create(temporary)) {
            out.write(StandardCharsets.UTF_8.encode(lines + checksum(lines) + "\n"), 0);
            out.force();
        }
        disk.rename(temporary, one);
        disk.syncDirectory(directory);
    }

    /** Writes each file again that does not have {@code lines}. Ignores failures, since the disk may be full. */
    void mend(String lines) {
        for (Path one : List.of(file, copy)) {
            if (intact(one).equals(Optional.of(lines))) {
                continue;
            }
            try {
                write(one, lines);
                LOGGER.info("one of two copies was missing or damaged, and was written again"
                        + " file={}", one);
            } catch (IOException failed) {
                LOGGER.warn("one of two copies is missing or damaged file={}", one, failed);
            }
        }
    }

    /** Deletes both files. As long as the first one exists, the content counts. */
    void delete() throws IOException {
        disk.delete(copy);
        disk.delete(file);
    }

    /** The checksum line for a file with {@code lines}. */
    static String checksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.wrap(lines.getBytes(StandardCharsets.UTF_8)));
        return Long.toHexString(crc.getValue());
    }
}
