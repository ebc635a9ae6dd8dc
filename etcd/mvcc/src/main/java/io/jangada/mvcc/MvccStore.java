// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.NotInMemoryException;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A store with all revisions of its keys, which follows etcd's rules.
 *
 * <p>An empty store is at revision 1. Each transaction that changes a key creates the next
 * revision. Reads can use any revision from the compact revision on.
 *
 * <p>Threads: {@link #beginBatch}, {@link #compactStep}, {@link #countKeys}, {@link #countBytes},
 * {@link #restore}, {@link #listen} and {@link #close} belong to the apply loop; any thread may call
 * everything else.
 */
public final class MvccStore implements AutoCloseable {
    private static final long FORMAT_VERSION = 2;
    private static final long FIRST_REVISION = 1;
    private static final long NEVER_COMPACTED = -1;
    private static final long CACHE_BYTES_DEFAULT = 16L << 20;

    private final Backend backend;
    private final LatestCache cache;
    private final AbsentKeys absent;
    private final long rangeCacheBytes;
    private final CompactedHistory compacted = new CompactedHistory();
    private final BackgroundCounts counting = new BackgroundCounts(this::view, this::keyCounts,
            this::surveyed, this::correctBytes);
    /** Imported history may have gaps before this revision, which only a compaction hides from watchers. */
    private long gaplessRevision = NEVER_COMPACTED;
    private @Nullable CommitListener listener;
    private Compactor compactor;
    private StoredCounts storedCounts = new StoredCounts();
    /**
     * The state that the open batch reads; null without a batch. It stays usable if another thread
     * calls {@link #close}.
     */
    private @Nullable Published batchBase;
    private boolean closed;
    /** The apply loop replaces this after a restore or an import; any thread reads it. */
    private volatile LiveBytes live;
    /** Written by the apply loop after each batch; read by any thread. */
    private volatile Published published;
    /** The apply loop replaces this after a restore or an import; any thread reads it. */
    private volatile HistoryMeter meter = new HistoryMeter();
    /** Written by the threads that measure; read by any thread. */
    private volatile long currentBytes;

    private MvccStore(Backend backend, BackendSnapshot snapshot, long cacheBytesMax) {
        this.backend = backend;
        this.cache = new LatestCache(cacheBytesMax);
        this.absent = new AbsentKeys(cacheBytesMax / 2);
        this.rangeCacheBytes = cacheBytesMax / 2;
        this.published = published(snapshot);
        this.live = storedLiveBytes(backend, published.reads());
        this.compactor = new Compactor(backend, cache, live, published.reads());
    }

    private static LiveBytes storedLiveBytes(Backend backend, Reads state) {
        return LiveBytes.load(state, Compactor.finishedRevision(state), backend.sizeBytes());
    }

    /**
     * Opens the store in {@code backend}, which may be empty, with a cache of 16 MiB. The store
     * closes the backend.
     *
     * <p>If the last restore was interrupted, the store opens empty, and its owner must restore it
     * again.
     *
     * @throws StoreVersionException if the backend has another format
     */
    public static MvccStore open(Backend backend) {
        return open(backend, CACHE_BYTES_DEFAULT);
    }

    /**
     * Like {@link #open(Backend)}, with a cache of the given size.
     *
     * @param cacheBytesMax the heap size for the latest key-values that were written; 0 for no cache. Once the store {@linkplain #countKeys
     *     counts its keys}, a filter of them may take half as much again, and so may recently listed ranges
     * @throws StoreVersionException if the backend has another format
     */
    public static MvccStore open(Backend backend, long cacheBytesMax) {
        if (isHalfRestored(backend)) {
            backend.clear();
        }
        BackendSnapshot snapshot = backend.snapshot();
        boolean opened = false;
        try {
            Optional<ByteString> format = snapshot.get(Table.META, Rows.FORMAT);
            if (format.isEmpty()) {
                Batch first = new Batch();
                first.put(Table.META, Rows.FORMAT, Rows.number(FORMAT_VERSION));
                backend.write(first);
            } else if (Rows.number(format.get()) != FORMAT_VERSION) {
                throw new StoreVersionException(Rows.number(format.get()), FORMAT_VERSION);
            }
            MvccStore store = new MvccStore(backend, snapshot, cacheBytesMax);
            opened = true;
            return store;
        } finally {
            if (!opened) {
                snapshot.close();
            }
        }
    }

    private static boolean isHalfRestored(Backend backend) {
        try (BackendSnapshot snapshot = backend.snapshot()) {
            return snapshot.get(Table.META, Rows.RESTORING).isPresent();
        }
    }

    private Published published(BackendSnapshot snapshot) {
        long revision = snapshot.get(Table.META, Rows.REVISION).map(Rows::number)
                .orElse(FIRST_REVISION);
        long compactRevision = snapshot.get(Table.META, Rows.COMPACT_REVISION).map(Rows::number)
                .orElse(NEVER_COMPACTED);
        return new Published(snapshot, cache, new RangeCache(rangeCacheBytes, revision), revision,
                compactRevision, StoredCounts
                        .load(new Reads(snapshot, revision, compactRevision, KeyCounts.UNKNOWN)));
    }

    /** Sets the listener for commits. There is one at a time. */
    public void listen(CommitListener to) {
        listener = to;
    }

    /** The latest readable revision. */
    public long revision() {
        return published.reads().revision();
    }

    /** The revision up to which history is compacted; -1 if it never was. */
    public long compactRevision() {
        return published.reads().compactRevision();
    }

    /** A view of the state after the last batch. Close it after use. Never blocks. */
    public ReadView view() {
        return new ReadView(viewed());
    }

    /**
     * A view for a thread that must not wait for the disk, such as an event loop. If the latest
     * key-value of a key is not in memory, {@link ReadView#get} throws a
     * {@link NotInMemoryException}. This view cannot read ranges or older revisions.
     */
    public ReadView viewInMemory() {
        return ReadView.inMemory(viewed());
    }

    private Published viewed() {
        Published latest = published;
        while (!latest.tryAcquire()) {
            // A newer state has replaced this one between the two reads.
            Published newer = published;
            if (newer.equals(latest)) {
                throw new IllegalStateException("store is closed");
            }
            latest = newer;
        }
        return latest;
    }

    /** The latest key-value of {@code key}. */
    public Optional<KeyValue> get(ByteString key) {
        try (ReadView view = view()) {
            return view.get(key);
        }
    }

    /** The owner's metadata stored under {@code name}. */
    public Optional<ByteString> meta(ByteString name) {
        try (ReadView view = view()) {
            return view.meta(name);
        }
    }

    /**
     * Begins an apply batch.
     *
     * @throws IllegalStateException if one is open, or the store is closed
     */
    public ApplyBatch beginBatch() {
        checkNoBatch();
        batchBase = acquired();
        Reads latest = batchBase.reads();
        return new ApplyBatch(this,
                new Reads(cache.over(absent.over(latest.reader())), latest.revision(),
                        latest.compactRevision(), latest.counts()));
    }

    private void checkNoBatch() {
        if (batchBase != null) {
            throw new IllegalStateException(
                    "a write batch is still open; commit or close it first");
        }
    }

    private Published acquired() {
        Published latest = published;
        if (!latest.tryAcquire()) {
            throw new IllegalStateException("store is closed");
        }
        return latest;
    }

    private void endBatch() {
        Published base = batchBase;
        batchBase = null;
        if (base != null) {
            base.release();
        }
    }

    void commit(Batch pending, List<RevisionEvents> changes, Usage growth, Reads after,
            boolean isImport) {
        try {
            if (isImport || !changes.isEmpty() || growth.leases() != 0) {
                live.add(growth, pending, after.revision(), compactor.finishedRevision());
            }
            write(pending, changes, after, isImport);
        } finally {
            endBatch();
        }
    }

    private void write(Batch pending, List<RevisionEvents> changes, Reads after, boolean isImport) {
        if (pending.isEmpty()) {
            return;
        }
        if (isImport) {
            pending.delete(Table.META, Rows.KEY_COUNTS); // History with gaps could not bring them up to date.
            gaplessRevision = after.revision() + 1;
        } else {
            storedCounts.maybeRenew(pending, published.reads(), after);
        }
        backend.write(pending);
        cache.written(pending);
        absent.written(pending);
        compacted.written(pending.bytes());
        maybeKeepCompacted(after);
        RangeCache ranges = isImport
                ? new RangeCache(rangeCacheBytes, after.revision())
                : published.ranges();
        ranges.written(pending, after.revision());
        publish(after, after.counts(), ranges);
        if (isImport) {
            meter = new HistoryMeter(); // The batch may have added changes to a revision that is measured already.
        }
        counting.written(changes, absent);
        if (listener != null && isImport) {
            listener.restored(after.revision());
        } else if (listener != null) {
            listener.committed(List.copyOf(changes), after.revision());
        }
    }

    /* This precedes the publication, so a watcher that sees the compaction also finds its snapshot. */
    private void maybeKeepCompacted(Reads after) {
        long readableRevision = Math.max(compactRevision(), gaplessRevision);
        if (after.compactRevision() > readableRevision) {
            compacted.keep(after.compactRevision(),
                    new Published(backend.snapshot(), cache, new RangeCache(0, after.revision()),
                            after.revision(), readableRevision, KeyCounts.UNKNOWN));
        }
    }

    CompactedHistory compactedHistory() {
        return compacted;
    }

    ReplacedBytes replacedBytes() {
        return compactor.replaced();
    }

    void aborted() {
        replacedBytes().clear(); // The spans include the aborted transactions.
        endBatch();
    }

    private void publish(Reads after, KeyCounts counts) {
        publish(after, counts, published.ranges());
    }

    private void publish(Reads after, KeyCounts counts, RangeCache ranges) {
        publish(new Published(backend.snapshot(), cache, ranges, after.revision(),
                after.compactRevision(),
                counts));
    }

    private void publish(Published next) {
        Published before = published;
        published = next;
        before.release();
    }

    /**
     * Deletes some of the rows that compaction has made obsolete. It reads about {@code rowsMax}
     * rows. Do not call it while a batch is open.
     *
     * @return whether there is more to do
     * @throws IllegalStateException if the store is closed
     */
    public boolean compactStep(int rowsMax) {
        checkNoBatch();
        Published base = acquired();
        try {
            Reads latest = base.reads();
            boolean hasMore = compactor.step(latest, rowsMax);
            publish(latest, latest.counts().without(compactor.dropped()));
            return hasMore;
        } finally {
            base.release();
        }
    }

    /**
     * Starts counting keys. The {@linkplain RangeResult#count count} of a large range is then as
     * cheap as that of a small one, and reads skip long sequences of deleted keys. Without this, or
     * before a range is counted, the store counts its keys one by one. A large store keeps the
     * counts for the next time it opens.
     *
     * @param background runs tasks that briefly read the disk, while the apply loop continues
     * @param applyLoop runs the tasks that apply the results; they must run on the apply loop
     */
    public void countKeys(Executor background, Executor applyLoop) {
        counting.countKeys(background, applyLoop);
    }

    private KeyCounts keyCounts() {
        return published.reads().counts();
    }

    private void surveyed(KeySurvey by) {
        checkNoBatch();
        publish(published.reads(), by.result(keyCounts()));
    }

    /**
     * Starts to check {@link #dbSizeInUseBytes}, now and after each {@link #restore}. This reads the
     * leases. It reads the whole history too, unless the bytes {@linkplain #hasCountedBytes are
     * counted}.
     *
     * @param background runs a task that may read the disk for a long time, while the apply loop
     *     continues
     * @param applyLoop runs the task that applies the result; it must run on the apply loop
     */
    public void countBytes(Executor background, Executor applyLoop) {
        counting.countBytes(background, applyLoop, live);
    }

    private void correctBytes(Usage error) {
        checkNoBatch();
        if (live.isCounted() && error.equals(Usage.NONE)) {
            return;
        }
        Reads latest = published.reads();
        Batch corrected = new Batch();
        live.correct(error, corrected, latest.revision(), compactor.finishedRevision());
        backend.write(corrected);
        publish(latest, latest.counts());
    }

    /** The compact revision whose obsolete rows are all deleted; -1 if none. Any thread. */
    public long finishedCompactRevision() {
        return compactor.finishedRevision();
    }

    /** The number of keys; empty until they are {@linkplain #countKeys counted}. Any thread. */
    public OptionalLong keys() {
        return keyCounts().total();
    }

    /**
     * The number of key versions that compactions have deleted since the state was opened or
     * replaced. Any thread.
     */
    public long compactedRows() {
        return compactor.deletedRows();
    }

    /**
     * Makes everything durable that was committed before this call. Blocks, so do not call it on an
     * event loop.
     */
    public void persist() {
        backend.persist();
    }

    /**
     * Frees the disk space of compacted rows. Blocks while it rewrites the whole state; reads and
     * writes continue. A watcher that still needs such rows after 2 s ends, or one frozen client could keep the disk full.
     */
    public void defragment() {
        compacted.drain();
        backend.defragment();
        live.forgetPeak();
    }

    /** Updates {@link #diskBytes}, which otherwise lags a little behind writes. */
    public void measure() {
        backend.measure();
    }

    /** The approximate size of the backend, in memory or on disk: compressed, and with obsolete rows. */
    public long diskBytes() {
        return backend.sizeBytes();
    }

    /**
     * The greatest {@link #dbSizeInUseBytes} since the state was opened, replaced or
     * {@linkplain #defragment defragmented}. Like the size of etcd's file, it does not fall after a
     * compaction.
     */
    public long dbSizeBytes() {
        return live.peakBytes();
    }

    /**
     * The live bytes: the space that the history and the leases would take in etcd's database,
     * without compression. Stores with the same history and leases have the same figure, once their
     * bytes {@linkplain #hasCountedBytes are counted}. It falls with each {@link #compactStep}.
     */
    public long dbSizeInUseBytes() {
        return live.usage().bytes();
    }

    /**
     * Whether {@link #dbSizeInUseBytes} is exact. If an earlier program version wrote the state, or
     * a compaction was interrupted, the size is an estimate until {@link #countBytes} has corrected
     * it.
     */
    public boolean hasCountedBytes() {
        return live.isCounted();
    }

    /**
     * Splits the live bytes into current keys and history. Each call reads about 1 MiB of the changes that no call has read yet, the oldest
     * first. It also reads the rest of an unfinished compaction. Do not call it on an event loop. The result is exact if the bytes
     * {@linkplain #hasCountedBytes are counted}. For the server; not API.
     */
    public HistorySize measureHistory() {
        HistorySize size = meter.step(this);
        if (size.isComplete()) {
            currentBytes = size.currentBytes();
        }
        return size;
    }

    /** The {@link HistorySize#currentBytes} of the last complete measurement; 0 before the first. For the server; not API. */
    public long measuredCurrentBytes() {
        return currentBytes;
    }

    /**
     * Replaces the whole state with the output of {@link ReadView#writeTo}, and makes it durable.
     * Open views keep the old state. Blocks.
     *
     * <p>If this fails or a crash interrupts it, the state is lost. The store must not be used
     * then; it opens empty, and its owner restores it again. A state in another format changes
     * nothing.
     *
     * @throws IOException if {@code in} fails, or has an incomplete or damaged state
     */
    public void restore(InputStream in) throws IOException {
        checkNoBatch();
        StateStream.checkVersion(in);
        clear();
        mark(true);
        StateStream.read(in, backend);
        replaced();
    }

    private void clear() {
        compacted.clear();
        cache.clear();
        absent.clear();
        backend.clear();
    }

    /** Durably marks a restored or imported state as complete, and starts using it. */
    void replaced() {
        mark(false);
        publish(published(backend.snapshot()));
        live = storedLiveBytes(backend, published.reads());
        compactor = new Compactor(backend, cache, live, published.reads());
        storedCounts = new StoredCounts();
        meter = new HistoryMeter();
        counting.replaced(live);
        if (listener != null) {
            listener.restored(revision());
        }
    }

    /**
     * Empties the store and imports another history. Open views keep the old state. Do not use the
     * store before the import is finished. If the import does not finish, the store opens empty.
     */
    public HistoryImport importHistory() {
        checkNoBatch();
        clear();
        Batch format = new Batch();
        format.put(Table.META, Rows.FORMAT, Rows.number(FORMAT_VERSION));
        backend.write(format);
        mark(true);
        return new HistoryImport(this, backend);
    }

    /** The backend's rows, including obsolete ones; for tests. */
    BackendSnapshot backendSnapshot() {
        return backend.snapshot();
    }

    private void mark(boolean restoring) {
        Batch batch = new Batch();
        if (restoring) {
            batch.put(Table.META, Rows.RESTORING, Rows.number(FORMAT_VERSION));
        } else {
            batch.delete(Table.META, Rows.RESTORING);
        }
        backend.write(batch);
        backend.persist();
    }

    /** Closes the backend. Open views stay usable until they are closed. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            absent.clear();
            counting.close();
            compacted.close();
            published.release();
            backend.close();
        }
    }
}
