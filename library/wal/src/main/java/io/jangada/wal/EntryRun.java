// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.EntryId;
import java.util.Arrays;

/**
 * The positions of consecutive entries of one group, with one term and in one segment. Entries that lie close together form a part, and
 * only the start of each part takes memory. A reader finds the others by walking from there. For one thread at a time.
 */
final class EntryRun {
    /** The largest distance between the starts of entries that one call of {@link #add} may add. */
    static final int STRETCH_BYTES_MAX = 8 << 10;

    /** The most bytes of other records between two entries of a part. A reader has to skip them. */
    private static final int GAP_BYTES_MAX = 4 << 10;
    /** If added entries begin more than this many bytes after the start of a part, they form a new part. */
    private static final int PART_BYTES_MAX = 64 << 10;

    private static final int INDEX = 0;
    private static final int OFFSET = 1;
    private static final int BYTES_BEFORE = 2;
    private static final int FIELDS = 3;

    private final Segment segment;
    private final EntryId first;
    /** For each part: the number of entries before it, its offset, and the size of the entries before it. Sizes are in units of 8 bytes. */
    private int[] parts = new int[FIELDS];
    private int partCount;
    private long last;
    private long bytes;
    /** The offset up to which another entry may continue the last part. */
    private long reach = -1;

    /**
     * Entries that lie close together. Immutable.
     *
     * @param offset the position of {@code first} in the segment
     * @param bytes the size of their records, or more
     */
    record Part(Segment segment, long offset, EntryId first, long last, long bytes) {
        /** The most bytes from the start of the first entry to the end of the last. */
        long spanBytes() {
            return bytes + (last - first.index()) * GAP_BYTES_MAX;
        }
    }

    /** A run without entries yet. */
    EntryRun(Segment segment, EntryId first) {
        this.segment = segment;
        this.first = first;
        last = first.index() - 1;
    }

    EntryId first() {
        return first;
    }

    long last() {
        return last;
    }

    /** Whether the next entry belongs to this run, if it has {@code term} and is in {@code other}. */
    boolean takes(long term, Segment other) {
        return term == first.term() && other.header().sequence() == segment.header().sequence();
    }

    /** Adds the next {@code count} entries, whose records are adjacent and have {@code recordBytes} together. */
    void add(int count, long offset, long recordBytes) {
        if (offset > reach) {
            beginPart(offset);
        }
        last += count;
        bytes += recordBytes;
        reach = Math.min(offset + recordBytes + GAP_BYTES_MAX,
                size(partCount - 1, OFFSET) + PART_BYTES_MAX);
    }

    private void beginPart(long offset) {
        int at = partCount++ * FIELDS;
        if (at == parts.length) {
            parts = Arrays.copyOf(parts, 2 * at);
        }
        parts[at + INDEX] = Math.toIntExact(last + 1 - first.index());
        parts[at + OFFSET] = Math.toIntExact(offset / RecordFormat.ALIGNMENT);
        parts[at + BYTES_BEFORE] = Math.toIntExact(bytes / RecordFormat.ALIGNMENT);
    }

    /** Removes the entries after {@code index}, which this run has. Their records stay in the file, so the next entry begins a part. */
    void cutAfter(long index) {
        int kept = position(index) + 1;
        bytes = bytesBefore(kept);
        partCount = kept;
        last = index;
        reach = -1;
    }

    /** The size of the records from {@code index} on, counted in whole parts. */
    long bytesFrom(long index) {
        return bytes - bytesBefore(position(index));
    }

    /** The number of parts. */
    int count() {
        return partCount;
    }

    /** The position of the part with {@code index}; 0 for an index before this run. */
    int position(long index) {
        int low = 0;
        int high = partCount - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (firstIndex(middle) <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    Part part(int position) {
        return new Part(segment, size(position, OFFSET),
                new EntryId(first.term(), firstIndex(position)), firstIndex(position + 1) - 1,
                bytesBefore(position + 1) - bytesBefore(position));
    }

    private long firstIndex(int position) {
        return position == partCount ? last + 1 : first.index() + parts[position * FIELDS + INDEX];
    }

    private long bytesBefore(int position) {
        return position == partCount ? bytes : size(position, BYTES_BEFORE);
    }

    private long size(int position, int field) {
        return (long) parts[position * FIELDS + field] * RecordFormat.ALIGNMENT;
    }
}
