// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves disk space for opening the database. RocksDB writes some small files then, for which a
 * full disk has neither bytes nor inodes. The reserve consists of files next to those of RocksDB,
 * which ignores them. Belongs to the thread that opens the database.
 */
final class Reserve {
    /**
     * The number of reserved files. When it opens, RocksDB creates five files: its log, a
     * write-ahead log, MANIFEST, OPTIONS, and CURRENT under a temporary name.
     */
    private static final int FILES = 8;
    /**
     * The size of each reserved file. The MANIFEST needs only about 150 bytes for each table file
     * of several megabytes.
     */
    private static final long FILE_BYTES = 128 << 10;

    private final List<Path> files;
    private final DiskSpace space;

    Reserve(Path directory) {
        this.space = new DiskSpace(directory, FILES * FILE_BYTES);
        this.files = IntStream.range(0, FILES).mapToObj(i -> directory.resolve("reserve-" + i))
                .toList();
    }

    /** Whether the disk has at least as much free space as the reserve takes. */
    boolean isLessThanThereIs() {
        return !space.isShort() && space.takes();
    }

    /** Deletes the reserve, so that its space can be used at once. */
    void free() {
        files.forEach(DiskSpace::delete);
    }

    /** Creates the missing part of the reserve, as far as there is room. */
    void fill() {
        for (Path file : files) {
            try {
                if (!Files.exists(file) || Files.size(file) != FILE_BYTES) {
                    DiskSpace.write(file, FILE_BYTES);
                }
            } catch (IOException _) {
                DiskSpace.delete(file);
                return;
            }
        }
    }
}
