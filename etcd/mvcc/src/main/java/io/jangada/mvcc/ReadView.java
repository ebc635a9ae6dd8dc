// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import io.jangada.mvcc.internal.KeySpaces;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A consistent view of the store's state after one batch.
 *
 * <p>Thread-safe. Close it soon, because it prevents the deletion of old rows. Do not use it
 * afterwards.
 */
public final class ReadView implements AutoCloseable {
    private final Published published;
    private final Reads reads;
    private final boolean isInMemory;
    private final AtomicBoolean closed = new AtomicBoolean();

    ReadView(Published published) {
        this(published, /* isInMemory= */ false);
    }

    private ReadView(Published published, boolean isInMemory) {
        this.published = published;
        this.reads = isInMemory ? published.readsInMemory() : published.reads();
        this.isInMemory = isInMemory;
    }

    /** See {@link MvccStore#viewInMemory}. */
    static ReadView inMemory(Published published) {
        return new ReadView(published, /* isInMemory= */ true);
    }

    /** The latest revision in this view. */
    public long revision() {
        return reads.revision();
    }

    /** The revision up to which history is compacted; -1 if it never was. */
    public long compactRevision() {
        return reads.compactRevision();
    }

    /**
     * The key-values in {@code range}, in ascending order of keys.
     *
     * @throws CompactedException if the requested revision is before the compact revision
     * @throws FutureRevisionException if the requested revision does not exist yet
     */
    public RangeResult range(KeyRange range, RangeOptions options) {
        return reads.range(range, options);
    }

    /**
     * The first key-values in {@code range}, in ascending order of keys. Stops at the limit of the
     * options, and once the encodings have {@code bytesMax} bytes. In contrast to {@link #range},
     * it does not count the rest.
     *
     * @throws CompactedException if the requested revision is before the compact revision
     * @throws FutureRevisionException if the requested revision does not exist yet
     */
    public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
        if (isInMemory) {
            return reads.page(range, options, bytesMax);
        }
        return range.isSingle()
                ? published.readsOfKeys().page(range, options, bytesMax)
                : published.ranges().page(reads, range, options, bytesMax);
    }

    /**
     * The size of the key-values that {@link #page} would return for the same arguments. It reads
     * a long value only if its key has changed since the requested revision, or since a recent list.
     *
     * @throws CompactedException if the requested revision is before the compact revision
     * @throws FutureRevisionException if the requested revision does not exist yet
     */
    public RangeSize measure(KeyRange range, RangeOptions options, long bytesMax) {
        return isInMemory
                ? reads.measure(range, options, bytesMax)
                : published.ranges().measure(reads, range, options, bytesMax);
    }

    /** The latest key-value of {@code key}. This is the cheapest read, because it reads at most two rows. */
    public Optional<KeyValue> get(ByteString key) {
        return reads.latest(key);
    }

    /** The lease {@code id}. */
    public Optional<Lease> lease(long id) {
        return reads.lease(id);
    }

    /** The grant index of the lease {@code id}; 0 if it has none, or there is no such lease. */
    public long leaseGrantIndex(long id) {
        return reads.leaseGrantIndex(id);
    }

    /** All leases, in ascending order of unsigned IDs. */
    public List<Lease> leases() {
        return reads.leases();
    }

    /** The IDs of the first {@code countMax} of the {@link #leases}. */
    public long[] leaseIds(long countMax) {
        return reads.leaseIds(countMax);
    }

    /**
     * The remaining seconds of each lease that has a
     * {@linkplain WriteTxn#checkpointLease checkpoint}, by lease ID.
     */
    public Map<Long, Long> leaseCheckpoints() {
        return reads.leaseCheckpoints();
    }

    /**
     * The keys that are attached to the lease {@code id}, in ascending order; empty if there is no
     * such lease.
     */
    public List<ByteString> leaseKeys(long id) {
        return reads.leaseKeys(id);
    }

    /**
     * Like {@link #leaseKeys}, for a lease whose keys may not fit into memory. Valid while this
     * view is open.
     */
    public Iterable<ByteString> leaseKeysByPage(long id) {
        return reads.leaseKeysByPage(id);
    }

    /** The first key of the lease {@code id} that is not less than {@code from}. */
    public Optional<ByteString> firstLeaseKey(long id, ByteString from) {
        return reads.firstLeaseKey(id, from);
    }

    /** The owner's metadata stored under {@code name}. */
    public Optional<ByteString> meta(ByteString name) {
        return reads.meta(name);
    }

    /** The owner's metadata whose names start with {@code prefix}, by name. */
    public NavigableMap<ByteString, ByteString> metaByPrefix(ByteString prefix) {
        return reads.metaByPrefix(prefix);
    }

    /**
     * The hash of the history up to {@code revision} (etcd: HashKV). 0 means the latest revision; a
     * negative revision gives the hash of an empty history. Reads the whole history, so do not call
     * it on an event loop.
     *
     * @throws CompactedException if the revision is before the compact revision
     * @throws FutureRevisionException if it does not exist yet
     */
    public KvHash hashKv(long revision) {
        return HistoryHash.of(reads, revision);
    }

    /**
     * The result that {@link #hashKv(long)} had before history was compacted beyond
     * {@code compactRevision}. The rows that were compacted since must still exist. Reads the whole
     * history, so do not call it on an event loop.
     *
     * @param revision the revision of the compaction that followed {@code compactRevision}
     */
    public KvHash hashKvBefore(long revision, long compactRevision) {
        return HistoryHash.of(reads, revision, compactRevision);
    }

    /**
     * A hash of the whole state, which is the same on all members after the same entry. It covers
     * everything in {@link #hashKv}, the latest key-values as reads return them, and the leases.
     * Reads the whole state, so do not call it on an event loop.
     *
     * @throws CorruptStoreException if a row is unreadable
     */
    public long stateHash() {
        return StateHash.of(reads);
    }

    /**
     * Writes the whole state for {@link MvccStore#restore}, including the owner's metadata.
     *
     * <p>The stream has a format version, checksums for chunks of limited length, and an end mark.
     * This method neither flushes nor closes it. Do not call it on an event loop.
     */
    public void writeTo(OutputStream out) throws IOException {
        StateStream.write(published.snapshot(), out);
    }

    /**
     * The compact revision whose obsolete changes are no longer in {@link #history}; -1 if none.
     */
    public long finishedCompactRevision() {
        return published.snapshot().get(Table.META, Rows.FINISHED_COMPACT_REVISION)
                .map(Rows::number).orElse(-1L);
    }

    /**
     * Passes all changes in history to {@code visitor}, the oldest first. This includes obsolete
     * changes that are not deleted yet. {@link HistoryImport} creates a store from them. Do not
     * call it on an event loop.
     */
    public void history(HistoryVisitor visitor) throws IOException {
        BumpRow bump = new BumpRow(published.snapshot(), Long.MAX_VALUE);
        try (Cursor rows = published.snapshot().scan(Table.HISTORY, ByteString.EMPTY,
                ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                Version version = Version.decode(rows.value());
                if (!version.link().id().row().equals(rows.key())) {
                    throw new CorruptStoreException(
                            "the database stores a write under the wrong revision: "
                                    + version.link().id());
                }
                visit(bump.takeBefore(rows.key()), visitor);
                visitor.change(rows.key(), version.content());
            }
        }
        visit(bump.rest(), visitor);
    }

    private static void visit(Optional<ByteString> bumpRow, HistoryVisitor visitor)
            throws IOException {
        if (bumpRow.isPresent()) {
            visitor.change(bumpRow.get(), ByteString.EMPTY);
        }
    }

    /** The live bytes of each key with {@code prefix}, valid while this view is open. Reads nothing yet. For the server; not API. */
    public KeySpaces keySpaces(ByteString prefix) {
        return new ChainWalk(reads, prefix);
    }

    Reads reads() {
        return reads;
    }

    /** The rows of {@code table}: see {@link BackendReader#cursor}. */
    Cursor rows(Table table, ByteString from, ByteString to) {
        return published.snapshot().cursor(table, from, to);
    }

    /** The changes from {@code fromRevision} on, in whole revisions. */
    HistorySlice history(long fromRevision, HistoryLimits limits) {
        return HistorySlice.read(reads, fromRevision, limits);
    }

    /** The key-value before {@code event}; empty if there was none, or if it is compacted. */
    Optional<KeyValue> before(Event event) {
        long revision = event.revision() - 1;
        return revision < Math.max(1, reads.compactRevision())
                ? Optional.empty()
                : reads.before(event);
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            published.release();
        }
    }
}
