// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stable log in memory. The application adds entries once the write-ahead log has them (etcd
 * raft: MemoryStorage).
 *
 * <p><b>Not thread-safe, unlike etcd's.</b> It belongs to the thread that steps the core, which reads
 * it even while you handle a Ready. With a {@code Node}, use it only on the node's loop.
 *
 * <p>Invariant: {@code packed}, followed by {@code entries}, is consecutive, and has all entries
 * after {@code start}, the last compacted one. {@code packed} may also have earlier ones.
 */
public final class MemoryStorage implements Storage {
    /** The size of the newest entries that {@link #pack} does not pack. */
    public static final long UNPACKED_BYTES = 256 << 10;

    /** The size that an entry takes in addition to its payload. */
    private static final long ENTRY_BYTES = 80;
    /** A log that shrinks to so few entries gives up its large array. */
    private static final int FEW_ENTRIES = 16;

    private final @Nullable SnapshotSource source;
    private HardState hardState = HardState.EMPTY;
    private Snapshot snapshot = Snapshot.EMPTY;
    private EntryId start = EntryId.ZERO;
    private final PackedEntries packed;
    private final ArrayList<Entry> entries = new ArrayList<>();
    private long entryBytes;
    /** The most entries that the array of {@link #entries} has held. */
    private int peakCount;

    /** An empty log. Lagging followers get the snapshot that was last created or applied here. */
    public MemoryStorage() {
        this(null, new SlabPool(0));
    }

    /** An empty log. Lagging followers get the snapshots of {@code source}. */
    public MemoryStorage(SnapshotSource source) {
        this(source, new SlabPool(0));
    }

    /** As above. Packed entries use arrays from {@code pool}, which belongs to the same thread. */
    public MemoryStorage(@Nullable SnapshotSource source, SlabPool pool) {
        this.source = source;
        packed = new PackedEntries(pool);
    }

    /**
     * An empty log for a group whose members all begin with {@code confState} (etcd raft 3.7: a
     * snapshot at index 0 that only has a configuration).
     */
    public static MemoryStorage withConfState(ConfState confState) {
        var storage = new MemoryStorage();
        storage.snapshot = new Snapshot(EntryId.ZERO, confState, Bytes.EMPTY);
        return storage;
    }

    @Override
    public InitialState initialState() {
        return new InitialState(hardState, snapshot.confState());
    }

    /** Replaces the hard state. */
    public void setHardState(HardState saved) {
        hardState = saved;
    }

    @Override
    public List<Entry> entries(long from, long to, long bytesMax) throws CompactedException {
        if (from <= start.index()) {
            throw new CompactedException();
        }
        Invariant.check(to <= lastIndex() + 1,
                "the entries before index %s were requested, but the log ends at index %s", to,
                lastIndex());
        if (from >= tailFirst()) {
            return EntrySlices.slice(entries, position(from), position(to), bytesMax);
        }
        var found = new ArrayList<Entry>();
        long left = packed.read(from, Math.min(to, tailFirst()), bytesMax, found);
        for (long index = tailFirst(); index < to && left >= 0; index++) {
            Entry entry = entries.get(position(index));
            left -= entry.encodedBytes();
            if (left >= 0) {
                found.add(entry);
            }
        }
        return found;
    }

    @Override
    public long term(long index) throws CompactedException, UnavailableException {
        if (index < start.index()) {
            throw new CompactedException();
        }
        if (index > lastIndex()) {
            throw new UnavailableException();
        }
        return index == start.index() ? start.term() : id(index).term();
    }

    @Override
    public long lastIndex() {
        return tailFirst() + entries.size() - 1;
    }

    @Override
    public long firstIndex() {
        return start.index() + 1;
    }

    @Override
    public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        return source == null ? snapshot : source.snapshot();
    }

    /**
     * Appends {@code added}. They replace the existing entries from the first one's index on.
     * Entries that are already compacted are skipped.
     *
     * @throws io.jangada.raft.model.InvariantViolation if there would be a gap
     */
    public void append(List<Entry> added) {
        if (added.isEmpty() || added.getLast().index() < firstIndex()) {
            return;
        }
        int compacted = (int) Math.max(0, firstIndex() - added.getFirst().index());
        long from = added.get(compacted).index();
        Invariant.check(from <= lastIndex() + 1,
                "an append at index %s would leave a gap in the log, which ends at index %s", from,
                lastIndex());
        Invariant.check(from >= tailFirst(),
                "an append at index %s would replace a read-only entry (the first writable index is %s)",
                from,
                tailFirst());
        remove(position(from), entries.size());
        for (int i = compacted; i < added.size(); i++) {
            // addAll would first copy an immutable list.
            entries.add(added.get(i));
            entryBytes += bytes(added.get(i));
        }
    }

    /**
     * Packs the entries up to {@code index} into a few large arrays, which cost the garbage
     * collector nothing. The newest {@link #UNPACKED_BYTES} stay as they are, because they are
     * still being sent and applied. Reading packed entries creates copies. Packed entries must be
     * committed, because they cannot be replaced.
     */
    public void pack(long index) {
        if (entryBytes <= 2 * UNPACKED_BYTES) {
            return;
        }
        int count = 0;
        long left = entryBytes;
        while (count < entries.size() && entries.get(count).index() <= index
                && left > UNPACKED_BYTES) {
            left -= bytes(entries.get(count));
            packed.add(entries.get(count));
            count++;
        }
        remove(0, count);
    }

    /**
     * The last index after which the packed entries take at least {@code bytesMax}; 0 if they all
     * take less.
     */
    public long indexBefore(long bytesMax) {
        return packed.indexBefore(bytesMax);
    }

    /** The approximate size of the entries in memory. */
    public long bytes() {
        return entryBytes + packed.bytes();
    }

    private static long bytes(Entry entry) {
        return ENTRY_BYTES + entry.data().size();
    }

    private void remove(int from, int to) {
        if (from == to) {
            return;
        }
        peakCount = Math.max(peakCount, entries.size());
        List<Entry> removed = entries.subList(from, to);
        for (int i = 0; i < removed.size(); i++) {
            entryBytes -= bytes(removed.get(i));
        }
        removed.clear();
        if (entries.size() <= FEW_ENTRIES && peakCount > 2 * FEW_ENTRIES) {
            entries.trimToSize();
            peakCount = entries.size();
        }
    }

    /**
     * Replaces the whole log with {@code received}.
     *
     * @throws SnapshotOutOfDateException if the current snapshot is not older
     */
    public void applySnapshot(Snapshot received) throws SnapshotOutOfDateException {
        if (!snapshot.isEmpty() && snapshot.index() >= received.index()) {
            throw new SnapshotOutOfDateException();
        }
        snapshot = received;
        packed.clear();
        remove(0, entries.size());
        start = received.id();
    }

    /** Removes the whole log, the snapshot and the commit index. The term and the vote stay. */
    public void clear() {
        hardState = new HardState(hardState.term(), hardState.vote(), 0);
        snapshot = Snapshot.EMPTY;
        packed.clear();
        remove(0, entries.size());
        start = EntryId.ZERO;
    }

    /**
     * Creates a snapshot at {@code index}. The log stays as it is. A follower ignores a snapshot
     * that does not list it, so create a new one after you add a member.
     *
     * @param confState the membership at {@code index}
     * @throws SnapshotOutOfDateException if the current snapshot is not older
     * @throws InvariantViolation if the log does not reach {@code index}
     */
    public Snapshot createSnapshot(long index, ConfState confState, Bytes data)
            throws SnapshotOutOfDateException {
        if (index <= snapshot.index()) {
            throw new SnapshotOutOfDateException();
        }
        Invariant.check(index <= lastIndex(),
                "the snapshot index %s is beyond the last entry, at index %s", index,
                lastIndex());
        snapshot = new Snapshot(index == start.index() ? start : id(index), confState, data);
        return snapshot;
    }

    /**
     * Removes all entries up to and including {@code index}.
     *
     * @throws CompactedException if they are already removed
     * @throws InvariantViolation if the log does not reach {@code index}
     */
    public void compact(long index) throws CompactedException {
        if (index <= start.index()) {
            throw new CompactedException();
        }
        Invariant.check(index <= lastIndex(),
                "the compaction index %s is beyond the last entry, at index %s",
                index,
                lastIndex());
        EntryId last = id(index);
        if (index >= tailFirst()) {
            remove(0, position(index) + 1);
        }
        packed.dropTo(index);
        start = last;
    }

    /** The index of the first unpacked entry; if there is none, the index of the next one. */
    private long tailFirst() {
        return (packed.isEmpty() ? start.index() : packed.last()) + 1;
    }

    private int position(long index) {
        return Math.toIntExact(index - tailFirst());
    }

    /** The entry ID at {@code index}, which must not be compacted. */
    private EntryId id(long index) {
        long term = index < tailFirst()
                ? packed.term(index)
                : entries.get(position(index)).term();
        return new EntryId(term, index);
    }
}
