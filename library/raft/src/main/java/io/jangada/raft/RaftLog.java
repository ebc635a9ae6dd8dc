// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raft.storage.Storage;
import io.jangada.raft.storage.UnavailableException;
import java.util.ArrayList;
import java.util.List;

/**
 * The log of a member: the stable log in storage, followed by the entries that are not yet stable
 * (etcd raft: raftLog).
 *
 * <p>Invariants: {@code applied <= applying <= committed <= lastIndex}, and none of these ever
 * decreases, except in {@link #maybeClear}. Belongs to the core's thread.
 */
final class RaftLog {
    static final long UNKNOWN_TERM = Unstable.UNKNOWN_TERM;

    private final Storage storage;
    private final Unstable unstable;
    private final RaftTracer tracer;
    private final long applyingBytesMax;
    private long committed;
    private long applying;
    private long applied;
    private long applyingBytes;
    private boolean applyingPaused;
    /** The last entry that a snapshot has overtaken on its way to the state machine; 0 once that entry is applied. */
    private long overtakenIndex;

    /**
     * Continues the log in {@code storage}.
     *
     * @param applyingBytesMax the size of the entries that may be issued for applying at a time
     */
    RaftLog(Storage storage, RaftTracer tracer, long applyingBytesMax) {
        this.storage = storage;
        this.tracer = tracer;
        this.applyingBytesMax = Math.max(1, applyingBytesMax);
        unstable = new Unstable(storage.lastIndex() + 1, tracer);
        committed = storage.firstIndex() - 1;
        applying = committed;
        applied = committed;
    }

    long committed() {
        return committed;
    }

    long applied() {
        return applied;
    }

    long applying() {
        return applying;
    }

    Unstable unstable() {
        return unstable;
    }

    long firstIndex() {
        return unstable.snapshot().isEmpty()
                ? storage.firstIndex()
                : unstable.snapshot().index() + 1;
    }

    long lastIndex() {
        long last = unstable.lastIndexOrZero();
        return last != 0 ? last : storage.lastIndex();
    }

    EntryId last() {
        long last = lastIndex();
        long term = term(last);
        Invariant.check(term != UNKNOWN_TERM,
                "the term of the last log entry, at index %s, is unknown (the commit index is %s)",
                last,
                committed);
        return new EntryId(term, last);
    }

    /**
     * The term at {@code index}; {@link #UNKNOWN_TERM} if the log has compacted this entry or does
     * not have it yet.
     */
    long term(long index) {
        long term = unstable.term(index);
        if (term != UNKNOWN_TERM) {
            return term;
        }
        if (index + 1 < firstIndex() || index > lastIndex()) {
            return UNKNOWN_TERM;
        }
        try {
            return storage.term(index);
        } catch (CompactedException | UnavailableException _) {
            return UNKNOWN_TERM;
        }
    }

    /** The term at {@code index}; 0 if it is unknown. */
    long termOrZero(long index) {
        return Math.max(0, term(index));
    }

    boolean matches(EntryId id) {
        return term(id.index()) == id.term();
    }

    /**
     * Whether a log that ends with {@code other} is at least as up-to-date as this one (Raft thesis
     * 3.6.1).
     */
    boolean isUpToDate(EntryId other) {
        return other.compareTo(last()) >= 0;
    }

    /** Appends entries. They may replace uncommitted ones. */
    void append(List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        long before = entries.getFirst().index() - 1;
        Invariant.check(before >= committed,
                "an append after index %s would replace entries that are committed up to index %s",
                before,
                committed);
        unstable.truncateAndAppend(entries);
        tracer.appended(entries.getLast().id());
    }

    /**
     * Appends the entries that this log lacks, and replaces conflicting ones. Then commits up to
     * the leader's commit index, but not beyond these entries (Raft thesis 3.5). {@code previous}
     * must match this log.
     *
     * @return the index of the last of {@code entries}
     */
    long appendMatching(EntryId previous, List<Entry> entries, long leaderCommit) {
        long lastNew = previous.index() + entries.size();
        int conflict = firstMissing(entries);
        if (conflict < entries.size()) {
            Entry first = entries.get(conflict);
            if (first.index() <= lastIndex()) {
                tracer.conflictFound(first.id(), termOrZero(first.index()));
            }
            append(conflict == 0 ? entries : entries.subList(conflict, entries.size()));
        }
        commitTo(Math.min(leaderCommit, lastNew));
        return lastNew;
    }

    /**
     * The position of the first entry in {@code entries} that this log lacks or has with another
     * term.
     */
    int firstMissing(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (term(entries.get(i).index()) != entries.get(i).term()) {
                return i;
            }
        }
        return entries.size();
    }

    /**
     * Searches downwards from {@code index} for an entry whose term is at most {@code term} or
     * unknown. An unknown term is returned as 0. So a leader skips a whole conflicting term in one
     * step (Raft thesis 3.5, end).
     */
    EntryId findConflictByTerm(long index, long term) {
        for (long i = index; i > 0; i--) {
            long ours = term(i);
            if (ours <= term) {
                return new EntryId(Math.max(0, ours), i);
            }
        }
        return EntryId.ZERO;
    }

    /** Raises the commit index to {@code index}. Never lowers it. */
    void commitTo(long index) {
        if (committed < index) {
            long last = lastIndex();
            Invariant.check(index <= last,
                    "the commit index %s is beyond the last entry, at index %s", index,
                    last);
            committed = index;
            tracer.committed(index);
        }
    }

    /**
     * Commits up to {@code id}, if the log has this entry and it is not yet committed. Returns
     * whether it did.
     */
    boolean maybeCommit(EntryId id) {
        if (id.index() > committed && id.term() != 0 && matches(id)) {
            commitTo(id.index());
            return true;
        }
        return false;
    }

    /**
     * Notes that the state machine has applied the entries up to {@code index}. A snapshot may have overtaken them.
     *
     * @param bytes the size of those entries
     */
    void entriesAppliedTo(long index, long bytes) {
        if (index >= overtakenIndex) {
            overtakenIndex = 0;
        }
        appliedTo(Math.max(index, applied), bytes);
    }

    /**
     * Notes that the state machine has the state at {@code index}.
     *
     * @param bytes the size of those entries that this log had issued for applying
     */
    void appliedTo(long index, long bytes) {
        Invariant.check(applied <= index && index <= committed,
                "cannot set the applied index to %s: it must not decrease or pass the commit index %s",
                index,
                committed);
        applied = index;
        applying = Math.max(applying, index);
        applyingBytes = Math.max(0, applyingBytes - bytes);
        applyingPaused = applyingBytes >= applyingBytesMax;
    }

    /**
     * Notes that the entries up to {@code index}, of {@code bytes}, have been issued for applying.
     */
    void acceptApplying(long index, long bytes, boolean allowUnstable) {
        Invariant.check(index <= committed,
                "entry %s would be applied, although the commit index is only %s", index,
                committed);
        applying = index;
        applyingBytes += bytes;
        // If the limit has cut the issued entries short, it counts as reached, even if a few bytes
        // remain.
        applyingPaused = applyingBytes >= applyingBytesMax || index < appliable(allowUnstable);
    }

    /**
     * The next committed entries to apply.
     *
     * @param allowUnstable whether to include entries that are not yet stable
     */
    List<Entry> nextCommitted(boolean allowUnstable) {
        if (!hasNextCommitted(allowUnstable)) {
            return List.of();
        }
        try {
            return slice(applying + 1, appliable(allowUnstable) + 1,
                    applyingBytesMax - applyingBytes);
        } catch (CompactedException _) {
            throw new InvariantViolation(
                    "log entry " + (applying + 1) + " was compacted before it was applied");
        }
    }

    boolean hasNextCommitted(boolean allowUnstable) {
        return !applyingPaused && !isRestoring()
                && applying < appliable(allowUnstable) && storage.mayApply()
                && maybeLoad(applying + 1);
    }

    /** Whether a read from {@code index} on needs no disk. Otherwise the storage begins to load the entry. */
    boolean maybeLoad(long index) {
        return index >= unstable.offset() || index < firstIndex() || storage.maybeLoad(index);
    }

    private long appliable(boolean allowUnstable) {
        return allowUnstable ? committed : Math.min(committed, unstable.offset() - 1);
    }

    /**
     * Whether an entry in (applied, committed] may be a change of membership. Reads the log in pages.
     */
    boolean hasUnappliedConfChange() {
        long from = nextConfChange(applied + 1);
        while (from <= committed) {
            // The application may have compacted applied entries while its advance is still queued.
            if (from < firstIndex() || !maybeLoad(from)) {
                return true;
            }
            List<Entry> page = entriesForScan(from, committed);
            for (int i = 0; i < page.size(); i++) {
                if (page.get(i).type() != EntryType.NORMAL) {
                    return true;
                }
            }
            from = nextConfChange(from + page.size());
        }
        return false;
    }

    private long nextConfChange(long from) {
        return from >= unstable.offset()
                ? from
                : Math.min(storage.nextConfChange(from), unstable.offset());
    }

    private List<Entry> entriesForScan(long from, long last) {
        try {
            return slice(from, last + 1, applyingBytesMax);
        } catch (CompactedException _) {
            throw new InvariantViolation(
                    "log entry " + from + " was compacted before it was applied");
        }
    }

    /** The entries from {@code from} to the end, limited to {@code bytesMax}, but at least one. */
    List<Entry> entries(long from, long bytesMax) throws CompactedException {
        return from > lastIndex() ? List.of() : slice(from, lastIndex() + 1, bytesMax);
    }

    /** The entries in [from, to), limited to {@code bytesMax}, but at least one. */
    List<Entry> slice(long from, long to, long bytesMax) throws CompactedException {
        if (from < firstIndex()) {
            throw new CompactedException();
        }
        Invariant.check(from <= to && to <= lastIndex() + 1,
                "the requested range of entries [%s, %s) is outside the log", from, to);
        if (from == to) {
            return List.of();
        }
        if (from >= unstable.offset()) {
            return unstable.slice(from, to, bytesMax);
        }
        long stableTo = Math.min(to, unstable.offset());
        List<Entry> stable = storage.entries(from, stableTo, bytesMax);
        // If storage returned fewer entries than requested, the limit has cut them, and unstable
        // entries must not follow.
        return to == stableTo || stable.size() < stableTo - from
                ? stable
                : stitch(stable, to, bytesMax);
    }

    private List<Entry> stitch(List<Entry> stable, long to, long bytesMax) {
        long left = bytesMax - Entry.encodedBytes(stable);
        if (left <= 0) {
            return stable;
        }
        List<Entry> rest = unstable.slice(unstable.offset(), to, left);
        if (rest.getFirst().encodedBytes() > left) {
            return stable;
        }
        var both = new ArrayList<Entry>(stable.size() + rest.size());
        both.addAll(stable);
        both.addAll(rest);
        return both;
    }

    /**
     * Replaces the whole log with {@code snapshot}. The snapshot counts as applied once storage has
     * it.
     */
    void restore(Snapshot snapshot) {
        tracer.restoringSnapshot(positions(), snapshot.id());
        if (applying > applied) {
            overtakenIndex = applying;
        }
        committed = snapshot.index();
        unstable.restore(snapshot);
    }

    /**
     * Whether a snapshot waits for storage, or the state machine still has entries from before it. Meanwhile this log issues no entries,
     * so each entry that is applied is older than the snapshot.
     */
    boolean isRestoring() {
        return !unstable.snapshot().isEmpty() || overtakenIndex != 0;
    }

    /** The payload of the uncommitted entries, as far as they can be read without a disk. */
    long uncommittedBytes() {
        long bytes = 0;
        for (long from = committed + 1; from <= lastIndex() && maybeLoad(from);) {
            List<Entry> page = entriesForScan(from, lastIndex());
            bytes += Replicator.payloadBytes(page);
            from += page.size();
        }
        return bytes;
    }

    /** Begins again at index 0, if the storage is empty and nothing is being written or applied. Returns whether it did. */
    boolean maybeClear() {
        if (storage.lastIndex() != 0 || unstable.lastIndexOrZero() != 0 || applying != applied
                || isRestoring()) {
            return false;
        }
        unstable.restore(Snapshot.EMPTY);
        committed = 0;
        applying = 0;
        applied = 0;
        return true;
    }

    Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        return unstable.snapshot().isEmpty() ? storage.snapshot() : unstable.snapshot();
    }

    LogPositions positions() {
        return new LogPositions(committed, applied, applying, unstable.offset(),
                unstable.offsetInProgress(), unstable.count());
    }
}
