// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The durable part of one group's log. The entries stay in the files: this object knows where they are, and reads them on request. It
 * follows the group's records, at a start and after each force.
 *
 * <p>Thread-safe: one lock, which no thread holds while it reads the disk. Only the log's thread changes its content.
 */
public final class StoredGroup {
    private final Disk disk;
    private final long group;
    private HardState hardState = HardState.EMPTY;
    private SnapshotMark mark = SnapshotMark.NONE;
    private EntryIndex entries = new EntryIndex();
    private List<Entry> supplied = List.of();
    private long purgedTo;
    /** The highest index that the active segment has of this group. */
    private long segmentIndexMax;

    StoredGroup(Disk disk, long group) {
        this.disk = disk;
        this.group = group;
    }

    /** The number of the group. */
    public long group() {
        return group;
    }

    /** The last hard state; {@link HardState#EMPTY} if there is none. */
    public synchronized HardState hardState() {
        return hardState;
    }

    /** The last mark; {@link SnapshotMark#NONE} if there is none. */
    public synchronized SnapshotMark mark() {
        return mark;
    }

    /** The index of the last entry; without entries, that of the mark. */
    public synchronized long lastIndex() {
        return entries.isEmpty() ? mark.index() : entries.last();
    }

    /**
     * Reads consecutive entries. Blocks the caller's thread, but not the log's.
     *
     * @param bytesMax the result ends with the entry that reaches this size, or earlier
     * @return at least the entry at {@code from}; empty if the log does not have it, or no longer
     * @throws WalCorruptException if a record is damaged
     */
    public List<Entry> read(long from, long bytesMax) throws IOException {
        long bytes = Math.max(1, bytesMax);
        List<EntryRun.Part> parts = parts(from, bytes);
        while (true) {
            long spanBytes = parts.stream().mapToLong(EntryRun.Part::spanBytes).max().orElse(0);
            try (var cursor = new SegmentCursor(disk, spanBytes)) {
                return new EntryReader(cursor, group, from, bytes).read(parts);
            } catch (IOException failed) {
                // The log may have rewritten or dropped the entry meanwhile, and reused its file.
                List<EntryRun.Part> now = parts(from, bytes);
                if (!now.isEmpty() && now.getFirst().segment().equals(parts.getFirst().segment())) {
                    throw failed;
                }
                parts = now;
            }
        }
    }

    /** Like the other {@code read}, for the log's thread: no entry can move meanwhile. */
    List<Entry> read(SegmentCursor cursor, long from, long bytesMax) throws IOException {
        return new EntryReader(cursor, group, from, bytesMax).read(parts(from, bytesMax));
    }

    private synchronized List<EntryRun.Part> parts(long from, long bytesMin) {
        return entries.parts(from, bytesMin);
    }

    /**
     * Gives the log consecutive entries that it already has, for its next copy of this group. It uses them if it cannot read its own. It
     * ignores those that it has replaced by then.
     */
    public synchronized void supply(List<Entry> known) {
        supplied = List.copyOf(known);
    }

    /** Like {@link #read}, from the supplied entries. Two entries with the same term and index are equal (Raft thesis 3.5). */
    synchronized List<Entry> supplied(long from, long bytesMax) {
        List<Entry> page = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : supplied) {
            if (entry.index() == from + page.size() && entries.has(entry.id())
                    && bytes < bytesMax) {
                page.add(entry);
                bytes += BatchBuffer.recordBytes(entry.data().size());
            }
        }
        return page;
    }

    /** Reads all entries into memory. */
    WalRecovery.Group readAll() throws IOException {
        return new WalRecovery.Group(group, hardState(), mark(),
                read(mark().index() + 1, Long.MAX_VALUE));
    }

    /** Whether the log has nothing of the group. */
    synchronized boolean isEmpty() {
        return entries.isEmpty() && hardState.isEmpty() && mark.equals(SnapshotMark.NONE);
    }

    /** The size of the live entries' records, or a little more. */
    public synchronized long bytes() {
        return entries.bytes();
    }

    synchronized void replayHardState(HardState state) {
        hardState = state;
    }

    /**
     * Notes that the entries up to {@code index} were in segments that are deleted, so a mark must
     * cover them.
     */
    synchronized void purgedTo(long index) {
        purgedTo = index;
    }

    /**
     * Adds adjacent entries of one term, which replace those from {@code first} on. There may be a gap
     * before them: if the missing entries were purged, the mark that covers them follows later. Either
     * the current mark covers all of them, or none.
     */
    synchronized void replayEntries(EntryId first, int count, Segment segment, long offset,
            long recordBytes) {
        segmentIndexMax = Math.max(segmentIndexMax, first.index() + count - 1);
        if (first.index() > mark.index()) {
            entries.add(first, count, segment, offset, recordBytes);
        }
    }

    /**
     * Adds a mark. If the log has the mark's entry, the entries after it stay. If the log ends
     * before it or has another entry there, a snapshot has replaced the log.
     */
    synchronized void replayMark(SnapshotMark next) {
        if (next.index() < mark.index()) {
            return;
        }
        mark = next;
        if (!supplied.isEmpty() && supplied.getLast().index() <= next.index()) {
            supplied = List.of();
        }
        if (entries.has(next.id())) {
            entries.dropTo(next.index());
        } else if (!entries.isEmpty() && next.index() >= entries.first()) {
            entries.clear();
        }
    }

    /** Removes the group's mark and entries. A later record has its new hard state. */
    synchronized void replayReset() {
        mark = SnapshotMark.NONE;
        entries.clear();
        supplied = List.of();
        purgedTo = 0;
        segmentIndexMax = 0;
    }

    /** Takes over the positions of {@code copy}, which has the same entries in the active segment. */
    synchronized void moveTo(StoredGroup copy) {
        entries = copy.entries;
        supplied = List.of();
        segmentIndexMax = copy.segmentIndexMax;
    }

    /** Returns the highest index in the segment that ends now; 0 if it has no entry of this group. */
    synchronized long endSegment() {
        long index = segmentIndexMax;
        segmentIndexMax = 0;
        return index;
    }

    /**
     * Checks that the records were complete.
     *
     * @param last the last segment of the log, which ends at {@code end}
     * @param before the segment before the first one
     */
    synchronized void check(Path last, long end, Path before) throws WalCorruptException {
        if (mark.index() < purgedTo) {
            throw new WalCorruptException(before, 0, "the file is missing or cannot be opened, "
                    + "and group " + group + " needs entries up to " + purgedTo + " from it");
        }
        if (!entries.isEmpty() && entries.first() != mark.index() + 1) {
            throw new WalCorruptException(last, end, "group " + group + " is missing entries "
                    + (mark.index() + 1) + " to " + (entries.first() - 1));
        }
        if (hardState.commit() > lastIndex()) {
            throw new WalCorruptException(last, end, "group " + group + " had committed index "
                    + hardState.commit() + ", but its log ends at index " + lastIndex());
        }
    }
}
