// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Overlay;
import io.jangada.mvcc.backend.Table;
import java.util.Optional;

/**
 * Fills a store with the history, leases and metadata of another store, which may be etcd's. The
 * changes come from {@link ReadView#history}. {@link MvccStore#importHistory} creates this object
 * and first empties the store.
 *
 * <p>The same calls create the same rows. Each key's chain begins with its first imported change
 * and never restarts, so that this store can finish a compaction that the source store has begun.
 *
 * <p>Belongs to the apply loop, or to the only thread that uses the store. {@link #finish} must end
 * the import; otherwise the store opens empty.
 */
public final class HistoryImport implements AutoCloseable {
    private static final int BATCH_BYTES = 4 << 20;
    private static final int REVISION_BYTES = 17;
    private static final int SEPARATOR_AT = Long.BYTES;
    private static final long NEVER = -1;

    private final MvccStore store;
    private final Backend backend;
    private BackendSnapshot written;
    /** Whether {@link #written} is open. A snapshot must be closed only once. */
    private boolean isHeld = true;
    private Batch pending = new Batch();
    private ChangeId last = ChangeId.NONE;
    /** The revision of the first change that has replaced an imported put. */
    private long firstReplacingRevision = Long.MAX_VALUE;
    private long historyBytes;
    private long leases;
    private boolean ended;

    HistoryImport(MvccStore store, Backend backend) {
        this.store = store;
        this.backend = backend;
        this.written = backend.snapshot();
    }

    /** The revision of the last change; 0 if there is none. */
    public long lastRevision() {
        return last.main();
    }

    /**
     * Adds the next change in the order of history. A change with an empty {@code keyValue} changes no key; use it
     * to skip revisions. As in etcd, the hashes and the history keep the last such put.
     *
     * @param revision as in {@link HistoryVisitor}
     * @param keyValue as in {@link HistoryVisitor}
     * @throws MalformedHistoryException if this cannot be the next change
     */
    public void change(ByteString revision, ByteString keyValue)
            throws MalformedHistoryException {
        checkLive();
        ChangeId id = id(revision, last);
        KeyValue changed = keyValue(id, keyValue);
        last = id;
        ByteString key = changed.key();
        if (key.isEmpty()) {
            BumpRow.add(id, pending);
            return;
        }
        Optional<Version> latest = reads().currentRow(key);
        Link link = latest.map(version -> version.link().next(id, NEVER))
                .orElseGet(() -> Link.first(id));
        if (link.previous().isPut()) {
            firstReplacingRevision = Math.min(firstReplacingRevision, id.main());
        }
        Version.Encoded rows = Version.encode(link, changed);
        pending.put(Table.CURRENT, key, rows.current());
        pending.put(Table.HISTORY, id.row(), rows.history());
        historyBytes += Usage.changeBytes(link, rows.history().size());
        if (link.isMilestone()) {
            pending.put(Table.INDEX, Rows.milestone(Rows.indexOf(key), id.main(), id.sub()),
                    Rows.milestoneValue(id.type()));
        }
        attach(key,
                latest.filter(Version::isPut)
                        .map(put -> Present.of(key, put, reads().reader()).keyValue().lease())
                        .orElse(0L),
                changed.lease());
        flushIfFull();
    }

    /** Decodes a position, which must come after {@code last}. */
    static ChangeId id(ByteString revision, ChangeId last) throws MalformedHistoryException {
        boolean isPut = revision.size() == REVISION_BYTES;
        boolean isTombstone = revision.size() == REVISION_BYTES + 1
                && revision.byteAt(REVISION_BYTES) == 't';
        if ((!isPut && !isTombstone) || revision.byteAt(SEPARATOR_AT) != '_') {
            throw new MalformedHistoryException(
                    "the imported history has a malformed revision key: its " + revision.size()
                            + " bytes are not"
                            + " in etcd's format");
        }
        long main = Rows.number(revision);
        long sub = Rows.number(revision.substring(SEPARATOR_AT + 1));
        if (main < 1 || sub < 0 || sub > Integer.MAX_VALUE) {
            throw new MalformedHistoryException(
                    "the imported revision " + main + " with sub-revision " + sub
                            + " is outside the valid range");
        }
        ChangeId id = new ChangeId(main, sub, isPut ? EventType.PUT : EventType.DELETE);
        if (!last.isBefore(id)) {
            throw new MalformedHistoryException(
                    "the imported revisions are out of order: " + id + " comes after " + last);
        }
        return id;
    }

    static KeyValue keyValue(ChangeId id, ByteString encoded)
            throws MalformedHistoryException {
        KeyValue found;
        try {
            found = KeyValue.decode(encoded);
        } catch (CorruptStoreException malformed) {
            throw new MalformedHistoryException(
                    "cannot decode the key-value pair of the imported " + id, malformed);
        }
        if (found.key().isEmpty() && !encoded.isEmpty()) {
            throw new MalformedHistoryException("the imported " + id + " has no key");
        }
        boolean fits = !id.isPut() || encoded.isEmpty()
                || (found.modRevision() == id.main() && found.version() >= 1
                        && found.createRevision() >= 1
                        && found.createRevision() <= found.modRevision());
        if (!fits) {
            throw new MalformedHistoryException(
                    "the imported " + id + " has an inconsistent key-value pair: create revision "
                            + found.createRevision() + ", mod revision " + found.modRevision()
                            + ", version " + found.version());
        }
        return id.isPut() ? found : KeyValue.deleted(found.key(), id.main());
    }

    private void attach(ByteString key, long leaseBefore, long leaseAfter) {
        if (leaseBefore != 0 && leaseBefore != leaseAfter) {
            pending.delete(Table.LEASE_KEYS, Rows.leaseKey(leaseBefore, key));
        }
        if (leaseAfter != 0 && leaseBefore != leaseAfter) {
            pending.put(Table.LEASE_KEYS, Rows.leaseKey(leaseAfter, key), ByteString.EMPTY);
        }
    }

    /**
     * Adds a lease. Its keys follow from the imported changes, which carry their lease IDs.
     *
     * @throws IllegalArgumentException if its ID is 0
     */
    public void lease(Lease lease) {
        checkLive();
        if (lease.id() == 0) {
            throw new IllegalArgumentException("the lease ID must not be 0");
        }
        pending.put(Table.LEASE, Rows.number(lease.id()), lease.encode());
        leases++;
        flushIfFull();
    }

    /** Stores {@code value} as the owner's metadata {@code name}. */
    public void putMeta(ByteString name, ByteString value) {
        checkLive();
        pending.put(Table.META, Rows.ownerMeta(name), value);
        flushIfFull();
    }

    private Reads reads() {
        return new Reads(new Overlay(pending, written), last.main(), NEVER,
                KeyCounts.UNKNOWN);
    }

    private void flushIfFull() {
        if (pending.bytes() >= BATCH_BYTES) {
            flush();
        }
    }

    private void flush() {
        release();
        backend.write(pending);
        pending = new Batch();
        written = backend.snapshot();
        isHeld = true;
    }

    private void release() {
        if (isHeld) {
            isHeld = false;
            written.close();
        }
    }

    /**
     * Ends the import. The store is then durable and can be used.
     *
     * @param revision the store's revision, at least {@link #lastRevision}
     * @param compactRevision the compact revision, at most {@code revision}; -1 if history was
     *     never compacted
     * @param finishedCompactRevision the compact revision whose obsolete changes were not
     *     imported, at most {@code compactRevision}; -1 if none
     * @throws IllegalArgumentException if the revisions violate these bounds
     */
    public void finish(long revision, long compactRevision, long finishedCompactRevision) {
        checkLive();
        if (revision < Math.max(1, last.main()) || compactRevision > revision
                || finishedCompactRevision > compactRevision || finishedCompactRevision < NEVER) {
            throw new IllegalArgumentException(
                    "cannot finish the import, because its revisions are inconsistent: current revision "
                            + revision + ", last imported revision " + last.main()
                            + ", scheduled compaction " + compactRevision + ", finished compaction "
                            + finishedCompactRevision);
        }
        ended = true;
        flush();
        dropStrayLeaseKeys();
        // The hashes rely on a finished compaction. If the source has left a replaced put behind, this store compacts again.
        long finished = firstReplacingRevision < finishedCompactRevision
                ? NEVER
                : finishedCompactRevision;
        pending.put(Table.META, Rows.REVISION,
                LiveBytes.row(revision, new Usage(historyBytes, leases), finished));
        if (compactRevision > NEVER) {
            pending.put(Table.META, Rows.COMPACT_REVISION, Rows.number(compactRevision));
        }
        if (finished > NEVER) {
            pending.put(Table.META, Rows.FINISHED_COMPACT_REVISION,
                    Rows.number(finished));
        }
        flush();
        release();
        store.replaced();
    }

    /**
     * Abandons the import unless it has finished. An open import keeps the backend's files open,
     * even after the store is closed. Idempotent.
     */
    @Override
    public void close() {
        ended = true;
        release();
    }

    /**
     * Detaches keys from leases that were not imported. In etcd, a key can outlive its lease if the
     * leader changes.
     */
    private void dropStrayLeaseKeys() {
        try (Cursor rows = written.cursor(Table.LEASE_KEYS, ByteString.EMPTY,
                ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                ByteString lease = Rows.number(Rows.number(rows.key()));
                if (written.get(Table.LEASE, lease).isEmpty()) {
                    pending.delete(Table.LEASE_KEYS, rows.key());
                }
            }
        }
    }

    private void checkLive() {
        if (ended) {
            throw new IllegalStateException("the import is already finished or closed");
        }
    }
}
