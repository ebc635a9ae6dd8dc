// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.internal.Framing;
import io.jangada.wal.internal.SmallFile;
import io.jangada.wal.internal.TwoCopies;
import io.jangada.wal.internal.TwoCopies.Copy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The layout of {@link TwoCopies} for text of any length: the files {@code NAME} and {@code NAME.copy}. Each ends with a line that has its
 * checksum, and is replaced by a rename. For one thread.
 */
final class TextCopies implements TwoCopies.Layout<String> {
    /** The suffix of a file that is being written. */
    static final String PART = Framing.NONE.temporarySuffix();
    private static final Logger LOGGER = LoggerFactory.getLogger(TextCopies.class);

    private final Disk disk = new FileDisk();
    private final TwoCopies<String> copies = new TwoCopies<>(this);
    private final Path directory;
    private final String name;
    /** Why the last read of the first file has failed. */
    private @Nullable IOException unreadable;

    TextCopies(Path directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    /** The path of the first of the two files. */
    Path path() {
        return path(Copy.FIRST);
    }

    private Path path(Copy copy) {
        return directory.resolve(copy == Copy.FIRST ? name : name + ".copy");
    }

    /** Whether one of the two files exists, damaged or not. */
    boolean exists() throws IOException {
        return disk.exists(path(Copy.FIRST)) || disk.exists(path(Copy.SECOND));
    }

    /**
     * The lines that were written last; empty if both files are damaged.
     *
     * @throws IOException if the first file cannot be read, and the second is not intact either
     */
    Optional<String> load() throws IOException {
        unreadable = null;
        Optional<String> lines = copies.read();
        if (lines.isEmpty() && unreadable != null) {
            throw unreadable;
        }
        return lines;
    }

    /** Replaces both files durably. */
    void store(String lines) throws IOException {
        copies.write(lines);
    }

    /** Writes the loaded {@code lines} into the file that lacked them. It only logs a failure, since the disk may be full. */
    void mend(String lines) {
        for (Copy copy : copies.outdated()) {
            try {
                copies.replace(copy, lines);
                LOGGER.info(
                        "one of the two copies of a metadata file was missing or corrupt, and was rewritten from the intact copy"
                                + " file={}",
                        path(copy));
            } catch (IOException failed) {
                LOGGER.warn(
                        "one of two copies is missing or damaged file={} hint=\"{}\"", path(copy),
                        "the member failed to rewrite this metadata file, and uses the intact copy; check the disk",
                        failed);
            }
        }
    }

    /** Deletes both files. As long as the first one exists, the content counts. */
    void delete() throws IOException {
        disk.delete(path(Copy.SECOND));
        disk.delete(path(Copy.FIRST));
    }

    @Override
    public Optional<String> read(Copy copy) {
        try {
            return checked(new String(Files.readAllBytes(path(copy)), StandardCharsets.UTF_8));
        } catch (IOException failed) {
            if (copy == Copy.FIRST) {
                unreadable = failed;
            }
            return Optional.empty();
        }
    }

    private static Optional<String> checked(String text) {
        int end = text.lastIndexOf('\n', text.length() - 2) + 1;
        String lines = text.substring(0, end);
        return text.substring(end).strip().equals(checksum(lines))
                ? Optional.of(lines)
                : Optional.empty();
    }

    @Override
    public void write(Copy copy, String lines) throws IOException {
        new SmallFile(disk, path(copy)).replace(Bytes.utf8(lines + checksum(lines) + "\n"));
    }

    /* The first file decides in every release. The earliest release writes no other. */
    @Override
    public boolean isNewer(String second, String first) {
        return false;
    }

    /** The checksum line for a file with {@code lines}. */
    static String checksum(String lines) {
        return Integer.toHexString(Framing.checksum(StandardCharsets.UTF_8.encode(lines)));
    }
}
