// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.Disk;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the log's durable batches: the state of each group, and which groups need which segments. It gets the records that a start
 * reads, and then those of each force. So a running log holds what the next start would find. Belongs to the log's thread, except
 * {@link #group} and {@link #groups}.
 */
final class LogContent {
    private final Disk disk;
    private final Map<Long, StoredGroup> groups = new ConcurrentHashMap<>();
    private final ArrayDeque<ClosedSegment> closed = new ArrayDeque<>();
    private @Nullable StoredGroup lastGroup;
    private boolean inFirstBatch = true;
    private long closedBytes;

    /**
     * A finished segment, which is only kept for its entries.
     *
     * @param indexMax for each group that may still need the segment, its highest index in this segment
     */
    record ClosedSegment(Segment segment, Map<Long, Long> indexMax) {}

    LogContent(Disk disk) {
        this.disk = disk;
    }

    StoredGroup group(long group) {
        return groups.computeIfAbsent(group, id -> new StoredGroup(disk, id));
    }

    /** In ascending order. */
    List<StoredGroup> groups() {
        return groups.values().stream().sorted(Comparator.comparingLong(StoredGroup::group))
                .toList();
    }

    /** The oldest first. */
    List<ClosedSegment> closedSegments() {
        return List.copyOf(closed);
    }

    long closedBytes() {
        return closedBytes;
    }

    /**
     * Takes the record at {@code at} in the buffer, whose checksums are valid. Returns false if its body is invalid.
     *
     * @param offset its position in {@code segment}
     */
    boolean replay(ByteBuffer buffer, int at, Segment segment, long offset) {
        byte type = buffer.get(at + RecordFormat.TYPE_AT);
        if (type == RecordFormat.PADDING) {
            return true;
        }
        StoredGroup group = replayed(buffer.getLong(at + RecordFormat.GROUP_AT));
        EntryId id = new EntryId(buffer.getLong(at + RecordFormat.TERM_AT),
                buffer.getLong(at + RecordFormat.INDEX_AT));
        int body = at + RecordFormat.HEADER_BYTES;
        int bodyBytes = buffer.getInt(at + RecordFormat.BODY_BYTES_AT);
        return switch (type) {
            case RecordFormat.ENTRY -> {
                group.replayEntries(id, 1, segment, offset, BatchBuffer.recordBytes(bodyBytes));
                yield RecordFormat.entryType(buffer.get(at + RecordFormat.ENTRY_TYPE_AT))
                        .isPresent();
            }
            case RecordFormat.HARD_STATE -> {
                if (bodyBytes != BatchBuffer.HARD_STATE_BYTES) {
                    yield false;
                }
                hardState(group, new HardState(id.term(), buffer.getLong(body), id.index()),
                        buffer.getLong(body + Long.BYTES));
                yield true;
            }
            case RecordFormat.MARK -> mark(group, id, buffer.slice(body, bodyBytes));
            case RecordFormat.RESET -> {
                group.replayReset();
                release(group);
                yield true;
            }
            default -> false;
        };
    }

    /** Like {@link #group}, but quicker for the same group as before. */
    StoredGroup replayed(long group) {
        StoredGroup last = lastGroup;
        if (last == null || last.group() != group) {
            last = group(group);
            lastGroup = last;
        }
        return last;
    }

    private void hardState(StoredGroup group, HardState state, long lastIndex) {
        group.replayHardState(state);
        if (inFirstBatch) {
            group.purgedTo(lastIndex);
        }
    }

    private static boolean mark(StoredGroup group, EntryId id, ByteBuffer body) {
        Optional<ConfState> confState = ConfStateCodec.decode(body);
        confState.ifPresent(members -> group.replayMark(new SnapshotMark(id, members)));
        return confState.isPresent();
    }

    private void release(StoredGroup group) {
        closed.forEach(segment -> segment.indexMax().remove(group.group()));
    }

    /**
     * Notes the end of a batch. The first batch of the first segment tells which entries were
     * purged.
     */
    void endBatch() {
        inFirstBatch = false;
    }

    /** Notes that {@code segment}, which has had the latest records, gets no more. */
    void endSegment(Segment segment) {
        Map<Long, Long> indexMax = new TreeMap<>();
        for (StoredGroup group : groups.values()) {
            long index = group.endSegment();
            if (index > 0) {
                indexMax.put(group.group(), index);
            }
        }
        closed.addLast(new ClosedSegment(segment, indexMax));
        closedBytes += segment.header().fileBytes();
    }

    /** Notes that the active segment has all records of the groups in {@code copies}, so that they need no earlier one. */
    void rewritten(LogContent copies) {
        for (StoredGroup copy : copies.groups()) {
            group(copy.group()).moveTo(copy);
            release(copy);
        }
    }

    /** The groups that need {@code segment}, each with the index that its mark must reach. */
    Map<Long, Long> holders(ClosedSegment segment) {
        Map<Long, Long> holders = new TreeMap<>();
        segment.indexMax().forEach((group, index) -> {
            if (needs(group, index)) {
                holders.put(group, index);
            }
        });
        return holders;
    }

    private boolean needs(long group, long index) {
        return index > group(group).mark().index();
    }

    /** The {@link #holders} of the oldest closed segment; empty if there is none. */
    Map<Long, Long> oldestHolders() {
        return closed.isEmpty() ? Map.of() : holders(closed.getFirst());
    }

    /** Forgets the oldest segments, as long as no group needs them, and returns them. */
    List<Segment> takeUnneeded() {
        List<Segment> unneeded = new ArrayList<>();
        while (!closed.isEmpty() && !isNeeded(closed.getFirst())) {
            unneeded.add(closed.removeFirst().segment());
            closedBytes -= unneeded.getLast().header().fileBytes();
        }
        return unneeded;
    }

    /* Each mark leads here. So this method stops at the first holder, and forgets the groups before it, whose marks cannot go back. */
    private boolean isNeeded(ClosedSegment segment) {
        Iterator<Map.Entry<Long, Long>> writers = segment.indexMax().entrySet().iterator();
        while (writers.hasNext()) {
            Map.Entry<Long, Long> writer = writers.next();
            if (needs(writer.getKey(), writer.getValue())) {
                return true;
            }
            writers.remove();
        }
        return false;
    }
}
