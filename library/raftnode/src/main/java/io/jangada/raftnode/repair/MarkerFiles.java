// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The markers in one of a member's {@link Volumes}. A marker is the name of an empty file: {@code HEX.marker}, or {@code HEX.marker.new} while
 * it is only prepared. A name cannot be torn. And if one directory is copied over another, the result has both names. Immutable. The methods
 * block, and each change is durable when its method returns.
 */
public record MarkerFiles(Disk disk, Path directory) {
    /** Stamps a directory that this release has found empty. It is never committed. */
    static final String STAMP = "ffffffffffffffff";
    private static final String COMMITTED = HostFile.MARKER.suffix();
    private static final String PREPARED = HostFile.PREPARED_MARKER.suffix();
    private static final int DIGITS = 16;

    /** Whether {@code name} is the name of such a file. */
    public static boolean isMarker(String name) {
        return name.matches("[0-9a-f]{16}(\\" + COMMITTED + "|\\" + PREPARED + ")");
    }

    List<String> committed() throws IOException {
        return names().stream().filter(name -> name.endsWith(COMMITTED))
                .map(name -> name.substring(0, DIGITS)).toList();
    }

    /** The committed markers. Without one, those that are prepared. */
    List<String> current() throws IOException {
        List<String> committed = committed();
        return !committed.isEmpty()
                ? committed
                : names().stream().map(name -> name.substring(0, DIGITS))
                        .filter(marker -> !marker.equals(STAMP)).toList();
    }

    /** Whether the directory has {@code marker}, committed or prepared. */
    boolean has(String marker) throws IOException {
        return names().stream().anyMatch(name -> name.startsWith(marker));
    }

    void prepare(String marker) throws IOException {
        disk.createDirectories(directory);
        if (!has(marker)) {
            disk.create(directory.resolve(marker + PREPARED)).close();
        }
        disk.syncDirectory(directory);
    }

    /**
     * Commits {@code marker}, which the directory {@linkplain #has has}, and then deletes all others. So no crash leaves a marked directory
     * without a committed marker. Does nothing if that is done.
     */
    void commit(String marker) throws IOException {
        if (disk.exists(directory.resolve(marker + PREPARED))) {
            disk.rename(directory.resolve(marker + PREPARED),
                    directory.resolve(marker + COMMITTED));
            disk.syncDirectory(directory);
        }
        List<String> others = names().stream().filter(name -> !name.equals(marker + COMMITTED))
                .toList();
        for (String name : others) {
            disk.delete(directory.resolve(name));
        }
        if (!others.isEmpty()) {
            disk.syncDirectory(directory);
        }
    }

    /** Gives this directory's markers to {@code empty}, a directory that the member itself has emptied. */
    public void copyTo(Path empty) throws IOException {
        disk.createDirectories(empty);
        for (String name : names()) {
            if (!disk.exists(empty.resolve(name))) {
                disk.create(empty.resolve(name)).close();
            }
        }
        disk.syncDirectory(empty);
    }

    List<String> names() throws IOException {
        return disk.list(directory).stream().filter(MarkerFiles::isMarker).toList();
    }
}
