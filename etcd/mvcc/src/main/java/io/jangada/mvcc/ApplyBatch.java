// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Overlay;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one apply batch: any number of transactions, and the owner's metadata. They become
 * visible and durable together.
 *
 * <p>Belongs to the apply loop. It ends with {@link #commit} or {@link #abort}, and cannot be used
 * afterwards. At most one transaction is open at a time.
 */
public final class ApplyBatch {
    /** The memory that an event and its rows take, not counting the key and the values. */
    private static final int EVENT_OVERHEAD_BYTES = 500;

    private final MvccStore store;
    private final Batch pending = new Batch();
    private final Overlay reader;
    private final List<RevisionEvents> changes = new ArrayList<>();
    /** The key counts after the first {@link #countedChanges} changes. */
    private KeyCounts counts;
    private int countedChanges;
    private long eventBytes;
    /** The history bytes and the leases that this batch adds to the {@link Usage}. */
    private long historyBytes;
    private long leases;
    private long revision;
    private long compactRevision;
    private @Nullable WriteTxn open;
    private boolean hasImported;
    private boolean ended;

    ApplyBatch(MvccStore store, Reads base) {
        this.store = store;
        this.reader = new Overlay(pending, base.reader());
        this.revision = base.revision();
        this.compactRevision = base.compactRevision();
        this.counts = base.counts();
    }

    /** The revision after the transactions that were committed so far. */
    public long revision() {
        return revision;
    }

    /**
     * The revision up to which history is compacted, by this batch or an earlier one; -1 if it
     * never was.
     */
    public long compactRevision() {
        return compactRevision;
    }

    /**
     * The approximate memory that the changes take until the batch ends: keys, values, previous
     * values and events. After {@link WriteTxn#set}, it may differ between stores with the same history.
     */
    public long eventBytes() {
        return eventBytes;
    }

    /** Begins a transaction. It sees the changes of this batch's earlier transactions. */
    public WriteTxn begin() {
        checkIdle();
        WriteTxn txn = new WriteTxn(this, reads());
        open = txn;
        return txn;
    }

    /**
     * Compacts the history before {@code upToRevision}. Later
     * {@linkplain MvccStore#compactStep steps} delete the rows.
     *
     * @throws CompactedException if history is already compacted up to that revision
     * @throws FutureRevisionException if the revision does not exist yet
     */
    public void compact(long upToRevision) {
        checkIdle();
        if (upToRevision <= compactRevision) {
            throw new CompactedException(upToRevision, compactRevision);
        }
        if (upToRevision > revision) {
            throw new FutureRevisionException(upToRevision, revision);
        }
        compactRevision = upToRevision;
        pending.put(Table.META, Rows.COMPACT_REVISION, Rows.number(upToRevision));
    }

    /**
     * Appends a change from the history of another store, and raises the revision to that of the change. Unlike a
     * {@link HistoryImport}, this keeps the store's content, and may go on over many batches.
     *
     * <p>The caller must pass each position once, in ascending order. Reads and watches of a revision are right only if the store has
     * all its changes, so compact the revisions that you skip. The listener learns of such a batch as of a restore.
     *
     * @param position the revision as in {@link HistoryVisitor}; not before the current revision
     * @param keyValue as in {@link HistoryImport#change}. The key is attached to its lease if that exists
     * @throws MalformedHistoryException if this cannot be the next change; then nothing has changed
     */
    public void importChange(ByteString position, ByteString keyValue)
            throws MalformedHistoryException {
        checkIdle();
        ChangeId id = HistoryImport.id(position, ChangeId.NONE);
        KeyValue changed = HistoryImport.keyValue(id, keyValue);
        if (id.main() < revision || (id.main() == revision && !isLatest(id, changed.key()))) {
            throw new MalformedHistoryException(
                    "the " + id + " is out of order: the store is already at revision " + revision);
        }
        if (keyValue.isEmpty()) {
            BumpRow.add(id, pending);
        } else {
            begin().commitImported(id, changed);
        }
        revision = id.main();
        hasImported = true;
        store.replacedBytes().clear(); // Its spans must have all changes of their revisions.
    }

    private boolean isLatest(ChangeId id, ByteString key) {
        return key.isEmpty()
                || reads().currentRow(key).map(last -> last.link().id().isBefore(id)).orElse(true);
    }

    /**
     * Stores a lease of another store. If a lease has its ID, that one gets the new time to live and keeps its keys.
     *
     * @throws IllegalArgumentException if the ID is 0
     */
    public void importLease(Lease lease) {
        checkIdle();
        if (lease.id() == 0) {
            throw new IllegalArgumentException("the lease ID must not be 0");
        }
        leases += reads().lease(lease.id()).isPresent() ? 0 : 1;
        pending.put(Table.LEASE, Rows.number(lease.id()), lease.encode());
    }

    /**
     * Stores {@code value} as the metadata {@code name}. The store's owner keeps data such as the
     * applied index, members and users there.
     */
    public void putMeta(ByteString name, ByteString value) {
        checkLive();
        pending.put(Table.META, Rows.ownerMeta(name), value);
    }

    /** Deletes the metadata {@code name}. */
    public void deleteMeta(ByteString name) {
        checkLive();
        pending.delete(Table.META, Rows.ownerMeta(name));
    }

    /** The metadata stored under {@code name}, including this batch's changes. */
    public Optional<ByteString> meta(ByteString name) {
        return reads().meta(name);
    }

    /** The metadata whose names start with {@code prefix}, including this batch's changes. */
    public NavigableMap<ByteString, ByteString> metaByPrefix(ByteString prefix) {
        return reads().metaByPrefix(prefix);
    }

    /**
     * The keys that are attached to the lease {@code id}, in ascending order, with this batch's
     * changes.
     */
    public List<ByteString> leaseKeys(long id) {
        return reads().leaseKeys(id);
    }

    /**
     * Like {@link #leaseKeys}, for a lease whose keys may not fit into memory. The batch must not
     * change while the caller iterates.
     */
    public Iterable<ByteString> leaseKeysByPage(long id) {
        return reads().leaseKeysByPage(id);
    }

    /**
     * Makes all changes visible in one atomic step, and notifies the store's listener.
     *
     * @return the store's revision
     */
    public long commit() {
        checkIdle();
        ended = true;
        store.commit(pending, changes, new Usage(historyBytes, leases),
                new Reads(reader, revision, compactRevision, counts()), hasImported);
        return revision;
    }

    /** Drops all changes. */
    public void abort() {
        checkLive();
        ended = true;
        store.aborted();
    }

    /** The number of keys after the transactions that were committed so far. */
    KeyCounts counts() {
        counts = counts.afterAll(changes.subList(countedChanges, changes.size()));
        countedChanges = changes.size();
        return counts;
    }

    void grow(long moreHistoryBytes, int moreLeases) {
        historyBytes += moreHistoryBytes;
        leases += moreLeases;
    }

    void committed(Batch txnChanges, List<Event> events, long txnEventBytes,
            long replacedBytes, long txnRevision) {
        pending.add(txnChanges);
        eventBytes += txnEventBytes + (long) EVENT_OVERHEAD_BYTES * events.size();
        if (!events.isEmpty()) {
            revision = txnRevision;
            changes.add(new RevisionEvents(txnRevision, events));
            store.replacedBytes().add(txnRevision, events.size(), replacedBytes);
        }
        open = null;
    }

    void rolledBack() {
        open = null;
    }

    private Reads reads() {
        checkLive();
        return new Reads(reader, revision, compactRevision, KeyCounts.UNKNOWN);
    }

    private void checkLive() {
        if (ended) {
            throw new IllegalStateException("the write batch is already committed or closed");
        }
    }

    private void checkIdle() {
        checkLive();
        if (open != null) {
            throw new IllegalStateException(
                    "a transaction of this batch is still open; finish it first");
        }
    }
}
