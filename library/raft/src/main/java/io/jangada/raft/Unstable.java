// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.model.internal.FrozenList;
import io.jangada.raft.storage.EntrySlices;
import java.util.ArrayList;
import java.util.List;

/**
 * The end of the log, and the snapshot, that storage has not acknowledged yet (etcd raft:
 * unstable).
 *
 * <p>Invariants: {@code entries} are consecutive from {@code offset} on; {@code offset <=
 * offsetInProgress <= offset + entries.size()}; a snapshot ends before {@code offset}. Entries
 * below {@code offsetInProgress} have been issued to storage, and so has the snapshot if it is in
 * progress. Belongs to the core's thread.
 */
final class Unstable {
    /**
     * The term that stands for an entry that the unstable log does not have. No real entry has this
     * term.
     */
    static final long UNKNOWN_TERM = -1;

    /** The size that an entry takes in addition to its payload. */
    private static final int ENTRY_BYTES = 64;

    private final RaftTracer tracer;
    private final ArrayList<Entry> entries = new ArrayList<>();
    private Snapshot snapshot = Snapshot.EMPTY;
    private boolean snapshotInProgress;
    private long offset;
    private long offsetInProgress;
    private long bytes;

    Unstable(long offset, RaftTracer tracer) {
        this.offset = offset;
        this.offsetInProgress = offset;
        this.tracer = tracer;
    }

    /** The index of the first entry that storage has not acknowledged. */
    long offset() {
        return offset;
    }

    /** The index of the first entry that has not been issued to storage. */
    long offsetInProgress() {
        return offsetInProgress;
    }

    int count() {
        return entries.size();
    }

    /** The approximate size of the entries in memory: their payload, and 64 bytes for each. */
    long bytes() {
        return bytes;
    }

    /** The snapshot that storage has not acknowledged; {@link Snapshot#EMPTY} if there is none. */
    Snapshot snapshot() {
        return snapshot;
    }

    /** The last index; 0 if there is neither an entry nor a snapshot. */
    long lastIndexOrZero() {
        return entries.isEmpty() ? snapshot.index() : offset + entries.size() - 1;
    }

    /**
     * The term of the entry at {@code index}, or of the snapshot that ends there; otherwise
     * {@link #UNKNOWN_TERM}.
     */
    long term(long index) {
        if (index < offset) {
            return !snapshot.isEmpty() && snapshot.index() == index
                    ? snapshot.term()
                    : UNKNOWN_TERM;
        }
        return index < offset + entries.size()
                ? entries.get((int) (index - offset)).term()
                : UNKNOWN_TERM;
    }

    /** The entries that have not been issued to storage. */
    List<Entry> nextEntries() {
        return FrozenList.copyOf(entries, (int) (offsetInProgress - offset), entries.size());
    }

    boolean hasNextEntries() {
        return offsetInProgress < offset + entries.size();
    }

    /** The snapshot, if it has not been issued to storage; otherwise {@link Snapshot#EMPTY}. */
    Snapshot nextSnapshot() {
        return snapshotInProgress ? Snapshot.EMPTY : snapshot;
    }

    /** Notes that everything here has been issued to storage. */
    void acceptInProgress() {
        offsetInProgress = offset + entries.size();
        snapshotInProgress = !snapshot.isEmpty();
    }

    /**
     * Notes that storage has the log up to {@code id}. Ignored if another entry has replaced this
     * one: storage has yet to write that.
     */
    void stableTo(EntryId id) {
        long present = term(id.index());
        if (present == UNKNOWN_TERM) {
            tracer.stableEntryMissing(id.index());
            return;
        }
        if (id.index() < offset) {
            tracer.stableEntryMatchedSnapshot(id.index());
            return;
        }
        if (present != id.term()) {
            tracer.stableEntryMismatched(id, new EntryId(present, id.index()));
            return;
        }
        remove(0, (int) (id.index() + 1 - offset));
        offset = id.index() + 1;
        offsetInProgress = Math.max(offsetInProgress, offset);
    }

    /**
     * Notes that storage has the snapshot at {@code index}. Ignored if another snapshot has
     * replaced it.
     */
    void stableSnapshotTo(long index) {
        if (!snapshot.isEmpty() && snapshot.index() == index) {
            snapshot = Snapshot.EMPTY;
            snapshotInProgress = false;
        }
    }

    /** Replaces everything with the snapshot {@code received}. */
    void restore(Snapshot received) {
        remove(0, entries.size());
        snapshot = received;
        snapshotInProgress = false;
        offset = received.index() + 1;
        offsetInProgress = offset;
    }

    /** Appends {@code added}. They replace the entries from the first one's index on. */
    void truncateAndAppend(List<Entry> added) {
        long from = added.getFirst().index();
        if (from <= offset && from < offset + entries.size()) {
            replace(from);
        } else if (from < offset + entries.size()) {
            tracer.unstableTruncated(from);
            remove((int) (from - offset), entries.size());
            offsetInProgress = Math.min(offsetInProgress, from);
        }
        Invariant.check(from == offset + entries.size(),
                "an append at index %s would leave a gap in the unstable log, which starts at index %s",
                from, offset);
        entries.ensureCapacity(entries.size() + added.size());
        for (int i = 0; i < added.size(); i++) { // addAll would first copy an immutable list.
            entries.add(added.get(i));
        }
        bytes += bytes(added);
    }

    private void remove(int from, int to) {
        List<Entry> removed = entries.subList(from, to);
        bytes -= bytes(removed);
        removed.clear();
        if (entries.isEmpty()) {
            entries.trimToSize(); // An idle group must not keep the array of its largest burst.
        }
    }

    private static long bytes(List<Entry> entries) {
        long bytes = (long) entries.size() * ENTRY_BYTES;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).data().size();
        }
        return bytes;
    }

    private void replace(long from) {
        tracer.unstableReplaced(from);
        remove(0, entries.size());
        offset = from;
        offsetInProgress = from;
    }

    /** The entries in [from, to), limited to {@code bytesMax}, but at least one. */
    List<Entry> slice(long from, long to, long bytesMax) {
        Invariant.check(from >= offset && to <= offset + entries.size(),
                "the requested range of entries [%s, %s) is outside the unstable log",
                from, to);
        return EntrySlices.slice(entries, (int) (from - offset), (int) (to - offset), bytesMax);
    }
}
