// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Keeps the segment that was read last open, with its window. So the reads of many small groups share their system calls. For one thread. */
final class SegmentCursor implements Closeable {
    /** Many records of other groups may lie between two entries of a group. */
    static final int WINDOW_BYTES_MAX = 32 << 10;

    private final Disk disk;
    private final int windowBytes;
    private @Nullable DiskFile file;
    private @Nullable Open open;

    record Open(Segment segment, SegmentReader reader, RecordFormat format) {}

    /** @param spanBytes the longest stretch of a file that the caller needs in one piece */
    SegmentCursor(Disk disk, long spanBytes) {
        this.disk = disk;
        windowBytes = (int) Math.min(spanBytes, WINDOW_BYTES_MAX);
    }

    /** The result is valid until the next call. */
    Open moveTo(Segment segment) throws IOException {
        if (open == null || !open.segment().equals(segment)) {
            close();
            file = disk.open(segment.path());
            open = new Open(segment,
                    new SegmentReader(file, segment.path(), segment.header().blank(), windowBytes),
                    segment.header().format());
        }
        return open;
    }

    @Override
    public void close() throws IOException {
        DiskFile last = file;
        file = null;
        open = null;
        if (last != null) {
            last.close();
        }
    }
}
