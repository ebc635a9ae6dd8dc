// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Keeps the segments of a damaged log for later analysis, under other names. */
final class DamagedSegments {
    private static final String DAMAGED_SUFFIX = ".damaged";

    private DamagedSegments() {}

    /** See {@link Wal#setAside}. */
    static int setAside(Disk disk, Path directory) throws IOException {
        DirectoryLock lock = disk.lock(directory);
        try {
            List<String> names = disk.list(directory);
            List<Long> sequences = SegmentHeader.sequences(names);
            for (long sequence : sequences) {
                String name = SegmentHeader.fileName(sequence);
                disk.rename(directory.resolve(name), directory.resolve(freeName(name, names)));
            }
            disk.syncDirectory(directory);
            SegmentRange.beginAfter(disk, directory, SegmentRange.of(names).last());
            return sequences.size();
        } finally {
            lock.close();
        }
    }

    /* A log that has lost its range begins with the numbers of an earlier one. */
    private static String freeName(String segment, List<String> taken) {
        String name = segment + DAMAGED_SUFFIX;
        for (int number = 2; taken.contains(name); number++) {
            name = segment + "." + number + DAMAGED_SUFFIX;
        }
        return name;
    }
}
