// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DiskFile;
import java.nio.file.Path;

/** The segment in use; {@code end} is the position of the next batch. Immutable. */
record ActiveSegment(Segment segment, DiskFile file, RecordFormat format, long end) {

    ActiveSegment endingAt(long newEnd) {
        return new ActiveSegment(segment, file, format, newEnd);
    }

    SegmentHeader header() {
        return segment.header();
    }

    Path path() {
        return segment.path();
    }

    long fileBytes() {
        return header().fileBytes();
    }
}
