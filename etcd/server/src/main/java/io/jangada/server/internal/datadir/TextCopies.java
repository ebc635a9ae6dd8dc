// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.internal.Framing;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A text that is stored twice: in the file {@code NAME}, and in {@code NAME.copy}. Each ends with a line that has its checksum. The first
 * file decides if it is intact, because the earliest release writes no other. For one thread.
 */
final class TextCopies {
    /** The suffix of a file that is being written. */
    static final String PART = Framing.NONE.temporarySuffix();
    private static final Logger LOGGER = LoggerFactory.getLogger(TextCopies.class);

    private final Disk disk = new FileDisk();
    private final Path first;
    private final Path second;

    TextCopies(Path directory, String name) {
        first = directory.resolve(name);
        second = directory.resolve(name + ".copy");
    }

    /** The path of the first of the two files. */
    Path path() {
        return first;
    }

    /** Whether one of the two files exists, damaged or not. */
    boolean exists() throws IOException {
        return disk.exists(first) || disk.exists(second);
    }

    /**
     * The lines that were written last; empty if both files are damaged.
     *
     * @throws IOException if the first file cannot be read, and the second is not intact either
     */
    Optional<String> load() throws IOException {
        try {
            return read(first).or(() -> tryRead(second));
        } catch (IOException unreadable) {
            return Optional.of(tryRead(second).orElseThrow(() -> unreadable));
        }
    }

    /** Replaces both files durably. */
    void store(String lines) throws IOException {
        write(first, lines);
        write(second, lines);
    }

    /** Writes the loaded {@code lines} into the file that lacks them. It only logs a failure, since the disk may be full. */
    void mend(String lines) {
        for (Path copy : List.of(first, second)) {
            if (tryRead(copy).equals(Optional.of(lines))) {
                continue;
            }
            try {
                write(copy, lines);
                LOGGER.info(
                        "one of the two copies of a metadata file was missing or corrupt, and was rewritten from the intact copy"
                                + " file={}",
                        copy);
            } catch (IOException failed) {
                LOGGER.warn(
                        "one of two copies is missing or damaged file={} hint=\"{}\"", copy,
                        "the member failed to rewrite this metadata file, and uses the intact copy; check the disk",
                        failed);
            }
        }
    }

    /** Deletes both files. As long as the first one exists, the content counts. */
    void delete() throws IOException {
        disk.delete(second);
        disk.delete(first);
    }

    private static Optional<String> tryRead(Path copy) {
        try {
            return read(copy);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /* A Disk would open the file for writing too, but the tools also read directories that are read-only. */
    private static Optional<String> read(Path copy) throws IOException {
        String text = new String(Files.readAllBytes(copy), StandardCharsets.UTF_8);
        int end = text.lastIndexOf('\n', text.length() - 2) + 1;
        String lines = text.substring(0, end);
        return text.substring(end).strip().equals(checksum(lines))
                ? Optional.of(lines)
                : Optional.empty();
    }

    private void write(Path copy, String lines) throws IOException {
        new SmallFile(disk, copy).replace(Bytes.utf8(lines + checksum(lines) + "\n"));
    }

    /** The checksum line for a file with {@code lines}. */
    static String checksum(String lines) {
        return Integer.toHexString(Framing.checksum(StandardCharsets.UTF_8.encode(lines)));
    }
}
