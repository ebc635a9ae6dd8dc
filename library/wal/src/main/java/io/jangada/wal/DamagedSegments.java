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
            String first = SegmentHeader.fileName(SegmentRange.said(names).first());
            for (String name : names) {
                if (name.endsWith(SegmentHeader.SUFFIX + DAMAGED_SUFFIX)
                        && name.compareTo(first) < 0) {
                    disk.delete(directory.resolve(name));
                }
            }
            int count = 0;
            for (long sequence : SegmentHeader.sequences(names)) {
                count += isSetAside(disk, directory.resolve(SegmentHeader.fileName(sequence)))
                        ? 1
                        : 0;
            }
            disk.syncDirectory(directory);
            SegmentRange.beginAfter(disk, directory, SegmentRange.of(names).last());
            return count;
        } finally {
            lock.close();
        }
    }

    /**
     * If the inode is damaged, the file keeps its name. This does no harm, because the segments of
     * the next log have other names.
     */
    private static boolean isSetAside(Disk disk, Path segment) throws IOException {
        try {
            disk.rename(segment, segment.resolveSibling(segment.getFileName() + DAMAGED_SUFFIX));
            return true;
        } catch (IOException failed) {
            if (LogReader.isThere(disk, segment)) {
                throw failed;
            }
            return false;
        }
    }
}
