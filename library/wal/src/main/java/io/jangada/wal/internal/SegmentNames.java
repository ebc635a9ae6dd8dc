// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Tells the log's segments from other files, such as etcd's segments, an archive, or segments that were set aside. */
public final class SegmentNames {
    /** The end of a segment's name. Sixteen hexadecimal digits come before it. */
    public static final String SUFFIX = ".wal";

    private SegmentNames() {}

    /** Whether {@code name} is a segment's file name. */
    public static boolean isSegment(String name) {
        return name.matches("[0-9a-f]{16}\\" + SUFFIX);
    }

    /** Whether {@code directory} exists and has a segment, intact or not. Blocks. */
    public static boolean hasSegment(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream().anyMatch(SegmentNames::isSegment);
    }
}
