// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.MemoryStorage;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.raft.storage.SnapshotSource;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raft.storage.Storage;
import io.jangada.raft.storage.UnavailableException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stable log of a group (ADR 15). Memory has the newest entries, and all that are not committed. Of the older ones, this class keeps only
 * the terms, the sizes and the changes of membership; {@link Pages} reads them back. Belongs to the node loop, once the group runs.
 */
public final class GroupStorage implements Storage {
    /** About the memory that an entry takes beyond its payload. */
    private static final long ENTRY_BYTES = 80;
    /** A quiet log keeps this much. So a member that has only missed an election catches up without a read of the disk. */
    private static final long QUIET_BYTES_MAX = 256;

    private final MemoryStorage memory;
    private final Pages pages;
    private final long ownBytesMax;
    private final LogMemory hostMemory;
    private final LogMemory.Share share;
    private final FairScheduler.Flow flow;
    /** The first index of each term. The first key is the index before the log's first entry. */
    private final TreeMap<Long, Long> terms = new TreeMap<>(Map.of(0L, 0L));
    private final TreeSet<Long> confChanges = new TreeSet<>();
    private final LogSizes sizes;
    private long firstIndex = 1;
    private long lastTerm;
    private long applied;
    private long useCount;

    /**
     * An empty log.
     *
     * @param source makes snapshots for followers whose next entry is compacted
     * @param slabs belongs to the node loop
     * @param bytesMax the size of the committed entries in memory, unless {@code hostMemory} allows less
     */
    public GroupStorage(SnapshotSource source, SlabPool slabs, long bytesMax, LogMemory hostMemory,
            FairScheduler.Flow flow) {
        memory = new MemoryStorage(source, slabs);
        pages = new Pages(flow::mayRead);
        ownBytesMax = bytesMax;
        sizes = new LogSizes(Math.min(bytesMax, hostMemory.bytesMax()));
        this.hostMemory = hostMemory;
        share = hostMemory.newShare(this::giveBack);
        this.flow = flow;
    }

    /** The group's flow among those of its host. */
    public FairScheduler.Flow flow() {
        return flow;
    }

    /** The group's part of the memory and the disk. */
    public LogMemory.Share share() {
        return share;
    }

    /** Grows whenever entries are appended, applied, or wanted from the disk. */
    public long useCount() {
        return useCount;
    }

    /** The entries that were read back. */
    public Pages pages() {
        return pages;
    }

    @Override
    public InitialState initialState() {
        return memory.initialState();
    }

    @Override
    public boolean mayApply() {
        return flow.mayApply();
    }

    @Override
    public boolean maySend(long peer) {
        return flow.maySend(peer);
    }

    @Override
    public boolean maybeLoad(long index) {
        if (index >= memory.firstIndex()) {
            return true;
        }
        useCount++;
        share.join();
        return pages.maybeLoad(index);
    }

    @Override
    public List<Entry> entries(long from, long to, long bytesMax) throws CompactedException {
        if (from < firstIndex) {
            throw new CompactedException();
        }
        return from >= memory.firstIndex()
                ? memory.entries(from, to, bytesMax)
                : pages.take(from, Math.min(to, memory.firstIndex()), bytesMax);
    }

    @Override
    public long nextConfChange(long from) {
        return Objects.requireNonNullElse(confChanges.ceiling(from), Long.MAX_VALUE);
    }

    @Override
    public long term(long index) throws CompactedException, UnavailableException {
        if (index >= memory.firstIndex() - 1) {
            return memory.term(index);
        }
        Map.Entry<Long, Long> begun = terms.floorEntry(index);
        if (begun == null) {
            throw new CompactedException();
        }
        return begun.getValue();
    }

    @Override
    public long lastIndex() {
        return memory.lastIndex();
    }

    @Override
    public long firstIndex() {
        return firstIndex;
    }

    /** The first index from which memory has all entries. */
    public long firstIndexInMemory() {
        return memory.firstIndex();
    }

    /** An index after which the log has a little more than {@code bytes} up to {@code lastIndex}. They are at most {@link #bytesMax}. */
    public long indexBefore(long bytes, long lastIndex) {
        return sizes.indexBefore(bytes, lastIndex);
    }

    /** The approximate size of the newest entries, which are in memory. */
    public long bytes() {
        return memory.bytes();
    }

    @Override
    public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        return memory.snapshot();
    }

    /**
     * The term and the commit index that are durable here. The log may be longer, and become shorter again: the leader of this term may
     * replace entries of an earlier one.
     */
    public EntryId durable() {
        return new EntryId(memory.initialState().hardState().term(), committed());
    }

    public void setHardState(HardState saved) {
        memory.setHardState(saved);
    }

    /** Appends durable entries, which replace those from the first one's index on. Old entries then leave memory, if it has too many. */
    public void append(List<Entry> added) {
        if (!added.isEmpty()) {
            outline(added);
            memory.append(added);
            useCount++;
            share.wrote(bytes(added));
        }
        long max = bytesMax();
        if (memory.bytes() > max) {
            shrinkTo(max - max / 4);
        }
        shareMemory();
    }

    private void shrinkTo(long keptBytes) {
        long packedBytes = keptBytes - 2 * MemoryStorage.UNPACKED_BYTES;
        if (packedBytes > 0) {
            memory.pack(memory.initialState().hardState().commit());
            unloadTo(memory.indexBefore(packedBytes));
            return;
        }
        // With such a small limit, the entries that always stay unpacked would already exceed it.
        unloadDownTo(keptBytes, committed());
    }

    private void unloadDownTo(long keptBytes, long indexMax) {
        while (memory.bytes() > keptBytes && memory.firstIndex() <= indexMax) {
            unloadTo(memory.firstIndex() + (indexMax - memory.firstIndex()) / 4);
        }
    }

    /** Appends entries that a start has read. This packs nothing, because the thread that starts a group must not use the node loop's slabs. */
    public void appendRecovered(List<Entry> read) {
        outline(read);
        memory.append(read);
        count();
        if (memory.bytes() > ownBytesMax || hostMemory.isFull()) {
            unloadTo(committed());
        }
    }

    /** Records that the apply loop gets {@code entries}. */
    public void applying(List<Entry> entries) {
        flow.addApplying(bytes(entries));
    }

    /** Records that the apply loop is done with {@code entries}. */
    public void applied(List<Entry> entries) {
        appliedTo(entries.getLast().index());
        useCount++;
        flow.addApplying(-bytes(entries));
        shareMemory();
    }

    /** Records that the state machine has all entries up to {@code index}. */
    public void appliedTo(long index) {
        applied = Math.max(applied, index);
    }

    /** Frees the memory of a quiet log. The disk still has the entries. */
    public void trim() {
        giveBack(0);
        pages.dropTo(Long.MAX_VALUE);
        share.leave();
    }

    /** Leaves the memory and the turns to the other groups, because this one has stopped. */
    public void release() {
        unloadTo(committed());
        pages.dropTo(Long.MAX_VALUE);
        share.resize(0);
        share.leave();
        flow.leave();
    }

    private void shareMemory() {
        count();
        if (!share.makeRoom()) {
            unloadTo(lastSpare());
        }
    }

    private void giveBack(long keptBytes) {
        unloadDownTo(Math.max(keptBytes, QUIET_BYTES_MAX), lastSpare());
    }

    /* Entries that the state machine is about to get stay: they would have to be read back at once. */
    private long lastSpare() {
        boolean lags = applied + 1 < memory.firstIndex() || flow.isApplyLoopBehind();
        return lags ? committed() : Math.min(applied, lastIndex());
    }

    private void count() {
        share.resize(memory.bytes());
    }

    /** The greatest size of the committed entries in memory, at present. */
    public long bytesMax() {
        return Math.min(ownBytesMax, share.logBytesMax());
    }

    private long committed() {
        return Math.min(memory.initialState().hardState().commit(), lastIndex());
    }

    private static long bytes(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += ENTRY_BYTES + entries.get(i).data().size();
        }
        return bytes;
    }

    private void outline(List<Entry> added) {
        long from = Math.max(added.getFirst().index(), firstIndex);
        if (from <= lastIndex()) {
            terms.tailMap(from, true).clear();
            confChanges.tailSet(from, true).clear();
            sizes.truncate(from);
            lastTerm = terms.lastEntry().getValue();
        }
        for (int i = (int) (from - added.getFirst().index()); i < added.size(); i++) {
            Entry entry = added.get(i);
            if (entry.term() != lastTerm) {
                lastTerm = entry.term();
                terms.put(entry.index(), lastTerm);
            }
            if (entry.type() != EntryType.NORMAL) {
                confChanges.add(entry.index());
            }
            sizes.add(entry.index(), entry.data().size());
        }
    }

    /** See {@link MemoryStorage#pack}. */
    public void pack(long index) {
        memory.pack(index);
        count();
    }

    /** Lets the committed entries up to {@code index} leave memory. The log still has them. */
    public void unloadTo(long index) {
        if (index >= memory.firstIndex()) {
            try {
                memory.compact(index);
            } catch (CompactedException _) {
                throw new InvariantViolation(
                        "cannot evict entry " + index + " from the in-memory log, because it"
                                + " is already compacted");
            }
            count();
        }
    }

    /** Removes the entries up to {@code index}, which the log has. */
    public void compact(long index) {
        long term = Objects.requireNonNull(terms.floorEntry(index)).getValue();
        unloadTo(index);
        terms.headMap(index).clear();
        terms.put(index, term);
        confChanges.headSet(index, true).clear();
        sizes.compact(index);
        firstIndex = index + 1;
        pages.dropTo(index);
    }

    /**
     * Replaces the whole log with {@code received}.
     *
     * @throws SnapshotOutOfDateException if the current snapshot is not older
     */
    public void applySnapshot(Snapshot received) throws SnapshotOutOfDateException {
        memory.applySnapshot(received);
        beginAfter(received.id());
    }

    /** Removes the whole log. The term and the vote stay. */
    public void clear() {
        memory.clear();
        beginAfter(EntryId.ZERO);
    }

    private void beginAfter(EntryId start) {
        count();
        applied = start.index();
        lastTerm = start.term();
        terms.clear();
        terms.put(start.index(), lastTerm);
        confChanges.clear();
        sizes.truncate(0);
        firstIndex = start.index() + 1;
        pages.dropTo(Long.MAX_VALUE);
    }
}
