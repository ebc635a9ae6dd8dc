// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Entry;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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

    /** A copy must free this multiple of its size. So the log spends at most a fifth of its writes on copies. */
    private static final int GAIN_MIN = 4;
    private static final int BATCH_BYTES = 1 << 20;
    /** Enough for the ends of two batches, and the padding. */
    private static final int END_BYTES = 2 * RecordFormat.SECTOR_BYTES;

    /**
     * Chooses the groups whose copies free the most space, less the cost of copying. The copies fill at most about half a segment, unless
     * a single group is larger. The other groups wait for the next segment. The newest closed segment does not count: the next marks
     * usually free it.
     */
    static Rewrite choose(LogContent content, long segmentBytes) {
        List<LogContent.ClosedSegment> closed = content.closedSegments();
        Set<Long> holders = new LinkedHashSet<>();
        long gain = 0;
        long gainMax = 0;
        int count = 0;
        for (LogContent.ClosedSegment old : closed.subList(0, Math.max(0, closed.size() - 1))) {
            gain += old.segment().header().fileBytes();
            for (long group : content.holders(old).keySet()) {
                gain -= holders.add(group) ? GAIN_MIN * content.group(group).bytes() : 0;
            }
            if (gain > gainMax) {
                gainMax = gain;
                count = holders.size();
            }
        }
        return first(holders.stream().limit(count).map(content::group).toList(), segmentBytes / 2);
    }

    private static Rewrite first(List<StoredGroup> groups, long bytesMax) {
        int count = 0;
        long bytes = 0;
        for (StoredGroup group : groups) {
            bytes += bytes(group);
            if (count > 0 && bytes > bytesMax) {
                break;
            }
            count++;
        }
        return new Rewrite(groups.subList(0, count));
    }

    /** The most room that the copies take in the segment. */
    long bytes() {
        long bytes = groups.stream().mapToLong(Rewrite::bytes).sum();
        return groups.isEmpty()
                ? 0
                : bytes + bytes / BATCH_BYTES * RecordFormat.HEADER_BYTES + END_BYTES;
    }

    private static long bytes(StoredGroup group) {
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
                List<Entry> page = group.read(old, next, BATCH_BYTES);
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
