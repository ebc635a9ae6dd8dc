// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Reads a segment through a moving window. The window grows only to one step of the search through the blanks, or to a record whose size
 * was checked. For one thread.
 */
final class SegmentReader {
    /** The step of a search through the blanks, which fill most of a last segment. */
    private static final int STRIDE_BYTES = 64 * RecordFormat.SECTOR_BYTES;

    private final DiskFile file;
    private final Path path;
    private final Blank blank;
    private final long bytes;
    private ByteBuffer window;
    private long windowStart;

    SegmentReader(DiskFile file, Path path, Blank blank, int windowBytes) throws IOException {
        this.file = file;
        this.path = path;
        this.blank = blank;
        this.bytes = file.bytes() / RecordFormat.ALIGNMENT * RecordFormat.ALIGNMENT;
        this.window = ByteBuffer.allocate((int) Math.min(windowBytes, bytes)).limit(0);
    }

    Path path() {
        return path;
    }

    /** The size of the file, rounded down to a possible end of a record. */
    long bytes() {
        return bytes;
    }

    /**
     * Loads {@code count} bytes from {@code offset} on, and returns their start in {@link #window}.
     * All of them must be in the file.
     */
    int load(long offset, int count) throws IOException {
        if (offset < windowStart || offset + count > windowStart + window.limit()) {
            fill(offset, count);
        }
        return (int) (offset - windowStart);
    }

    /** The bytes that were loaded last. They are valid until the next {@link #load}. */
    ByteBuffer window() {
        return window;
    }

    private void fill(long offset, int count) throws IOException {
        if (window.capacity() < count) {
            window = ByteBuffer.allocate(count);
        }
        windowStart = offset;
        file.read(window.clear(), offset);
        window.flip();
        if (window.remaining() < count) {
            throw new WalCorruptException(path, offset, "the file is shorter than expected");
        }
    }

    /**
     * Whether {@code count} bytes from {@code offset} on are blank. Both must be multiples of 8.
     */
    boolean isBlank(long offset, int count) throws IOException {
        int at = load(offset, count);
        return blank.covers(window, at, count);
    }

    /**
     * Whether the sector with {@code offset} is blank. Only its part from {@code start} on counts.
     */
    boolean sectorIsBlank(long start, long offset) throws IOException {
        long from = sectorStart(start, offset);
        long to = Math.min(bytes, offset / RecordFormat.SECTOR_BYTES * RecordFormat.SECTOR_BYTES
                + RecordFormat.SECTOR_BYTES);
        int count = (int) (to - from);
        return isBlank(from, count);
    }

    /**
     * Whether any sector with bytes in [from, to) is blank. Only the parts from {@code start} on
     * count.
     */
    boolean touchesBlankSector(long start, long from, long to) throws IOException {
        for (long at = from; at < Math.min(to, bytes); at = nextSector(at)) {
            if (sectorIsBlank(start, at)) {
                return true;
            }
        }
        return false;
    }

    /** The number of blank sectors in [from, to), including partial sectors at the ends. */
    long blankSectors(long from, long to) throws IOException {
        long blankSectors = 0;
        for (long at = from; at < to; at = nextSector(at)) {
            int count = (int) (Math.min(to, nextSector(at)) - at);
            if (isBlank(at, count)) {
                blankSectors++;
            }
        }
        return blankSectors;
    }

    /**
     * The end of the last sector after {@code start} that is not blank; {@code start} if all are
     * blank.
     */
    long contentEnd(long start) throws IOException {
        long end = contentEnd(start, bytes, STRIDE_BYTES);
        return contentEnd(Math.max(start, end - STRIDE_BYTES), end, RecordFormat.SECTOR_BYTES);
    }

    /** Cuts [from, to) at the multiples of {@code step}, and returns the end of the last part that is not blank. */
    private long contentEnd(long from, long to, int step) throws IOException {
        long end = from;
        for (long at = from; at < to;) {
            long next = Math.min(to, (at / step + 1) * step);
            if (!isBlank(at, (int) (next - at))) {
                end = next;
            }
            at = next;
        }
        return end;
    }

    private static long sectorStart(long start, long offset) {
        return Math.max(start, offset / RecordFormat.SECTOR_BYTES * RecordFormat.SECTOR_BYTES);
    }

    private static long nextSector(long offset) {
        return (offset / RecordFormat.SECTOR_BYTES + 1) * RecordFormat.SECTOR_BYTES;
    }
}
