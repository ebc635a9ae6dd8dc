// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The segments of a log, from {@code first} to {@code last}; none if {@code last} is smaller. The
 * log stores the range in the name of an empty file, {@code <first>-<last>.segments} in
 * hexadecimal. So it notices if its last segment is missing. A file name changes in one atomic
 * step, and needs no room on the disk. Immutable.
 *
 * <p>For deleted segments, the log's own records tell whether they are still needed.
 */
record SegmentRange(long first, long last) {
    private static final String SUFFIX = ".segments";
    /**
     * The range for a directory without such a file: a new one, or one with segments of version 1.
     */
    private static final SegmentRange UNKNOWN = new SegmentRange(1, 0);

    /**
     * The segments that must be in {@code names}, which must be sorted: from the oldest existing
     * one to the last one of the log. If there are none, the next segment is still the one after
     * {@code last}.
     */
    static SegmentRange of(List<String> names) {
        SegmentRange said = said(names);
        List<Long> found = SegmentHeader.sequences(names).stream()
                .filter(sequence -> sequence >= said.first).toList();
        if (found.isEmpty()) {
            return said.isEmpty() ? said : new SegmentRange(said.last, said.last);
        }
        return new SegmentRange(found.getFirst(), Math.max(said.last, found.getLast()));
    }

    /** The range that {@code names} store. */
    private static SegmentRange said(List<String> names) {
        return find(names).orElse(UNKNOWN);
    }

    private static Optional<SegmentRange> find(List<String> names) {
        return names.stream().filter(name -> name.matches("[0-9a-f]{16}-[0-9a-f]{16}\\" + SUFFIX))
                .map(name -> new SegmentRange(HexFormat.fromHexDigitsToLong(name, 0, 16),
                        HexFormat.fromHexDigitsToLong(name, 17, 33)))
                .reduce((_, higher) -> higher);
    }

    private boolean isEmpty() {
        return last < first;
    }

    /** Stores that the log in {@code directory} ends with the segment {@code last}, durably. */
    static void endAt(Disk disk, Path directory, long last) throws IOException {
        Optional<SegmentRange> before = find(disk.list(directory));
        new SegmentRange(before.orElse(UNKNOWN).first, last).replace(before, disk, directory);
    }

    /**
     * Stores that a new log in {@code directory} begins after the segment {@code last}, durably.
     */
    static void beginAfter(Disk disk, Path directory, long last) throws IOException {
        new SegmentRange(last + 1, last).replace(find(disk.list(directory)), disk, directory);
    }

    private void replace(Optional<SegmentRange> before, Disk disk, Path directory)
            throws IOException {
        if (before.isEmpty()) {
            disk.create(directory.resolve(fileName())).close();
        } else if (!before.get().equals(this)) {
            disk.rename(directory.resolve(before.get().fileName()), directory.resolve(fileName()));
        }
        disk.syncDirectory(directory);
    }

    private String fileName() {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(first) + "-" + hex.toHexDigits(last) + SUFFIX;
    }
}
