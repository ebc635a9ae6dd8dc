// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Entry;
import java.io.IOException;
import java.util.List;

/**
 * Copies the live records of some groups into a new segment, so that these groups need no older one. The log deletes segments only in their
 * order. Without this, one quiet, stopped or failed group would prevent the deletion of everything that the other groups write (TiKV's
 * raft-engine also rewrites).
 *
 * <p>A copy is a reset, followed by the group's mark, entries and hard state. It may take many batches, and is atomic because the segment
 * has no name yet. Belongs to the log's thread, which it blocks.
 *
 * @param groups the groups to copy
 */
record Rewrite(List<StoredGroup> groups) {
    static final Rewrite NONE = new Rewrite(List.of());

    private static final int BATCH_BYTES = 1 << 20;
    /** Enough for the ends of two batches, and the padding. */
    private static final int END_BYTES = 2 * RecordFormat.SECTOR_BYTES;

    /** The log cannot read the entries that it wants to copy. What it has written is still sound. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreadableException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** Whether a copy of {@code group} would get all its entries. */
    static boolean canRead(StoredGroup group) {
        try {
            long next = group.mark().index() + 1;
            while (next <= group.lastIndex()) {
                next = page(group, next).getLast().index() + 1;
            }
            return true;
        } catch (UnreadableException _) {
            return false;
        }
    }

    private static List<Entry> page(StoredGroup group, SegmentCursor shared, long from)
            throws UnreadableException {
        try {
            return group.read(shared, from, BATCH_BYTES);
        } catch (IOException _) {
            return page(group, from); // The shared window may reach a bad sector that this group does not need.
        }
    }

    private static List<Entry> page(StoredGroup group, long from) throws UnreadableException {
        List<Entry> supplied = group.supplied(from, BATCH_BYTES);
        try {
            return supplied.isEmpty() ? readNarrowly(group, from) : supplied;
        } catch (IOException e) {
            throw new UnreadableException(e);
        }
    }

    /* A read of many entries also covers bytes of other groups. */
    private static List<Entry> readNarrowly(StoredGroup group, long from) throws IOException {
        try {
            return group.read(from, BATCH_BYTES);
        } catch (IOException _) {
            return group.read(from, 1);
        }
    }

    /** The most room that the copies take in the segment. */
    long bytes() {
        long bytes = groups.stream().mapToLong(Rewrite::bytes).sum();
        return groups.isEmpty()
                ? 0
                : bytes + bytes / BATCH_BYTES * RecordFormat.HEADER_BYTES + END_BYTES;
    }

    /** The room for the copy of one group. */
    static long bytes(StoredGroup group) {
        return BatchBuffer.recordBytes(0) + group.bytes()
                + BatchBuffer.recordBytes(ConfStateCodec.bytes(group.mark().confState()))
                + BatchBuffer.recordBytes(BatchBuffer.HARD_STATE_BYTES);
    }

    /** Reads the entries with {@code old}, writes the copies, and gives their records to {@code copies}. */
    void writeTo(SegmentDraft draft, SegmentCursor old, LogContent copies) throws IOException {
        if (groups.isEmpty()) {
            return;
        }
        BatchBuffer batch = new BatchBuffer();
        for (StoredGroup group : groups) {
            batch.reset(group.group(), draft.format());
            batch.mark(group.group(), group.mark(), draft.format());
            long next = group.mark().index() + 1;
            while (next <= group.lastIndex()) {
                List<Entry> page = page(group, old, next);
                page.forEach(entry -> batch.entry(group.group(), entry, draft.format()));
                next = page.getLast().index() + 1;
                if (batch.sealedBytes() > BATCH_BYTES + RecordFormat.HEADER_BYTES) {
                    draft.write(batch, copies);
                }
            }
            batch.hardState(group.group(), group.hardState(), group.lastIndex(), draft.format());
        }
        draft.write(batch, copies);
        // A start would cut a damaged last batch as a torn one, and so accept half a copy.
        batch.padding(draft.format());
        draft.write(batch);
    }
}
