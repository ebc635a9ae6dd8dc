// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Table;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The running {@link Usage} of a store (ADR 18). Batches add to it, and compaction steps subtract
 * from it. The apply loop writes it; any thread may read the sizes.
 *
 * <p>The usage shares a row with the store's revision, so a put writes no extra row. That row has
 * four numbers of 8 bytes: the revision, the history bytes, the number of leases, and the finished
 * compact revision for which the bytes are valid. Earlier program versions read only the first
 * number. When the store opens, it can tell whether such a version has changed the history:
 * <ul>
 * <li>If that version changed a key, the row has only the revision.
 * <li>If it finished a compaction, the row names a different compact revision.
 * <li>If it only began a compaction, the store has an unfinished compaction.
 * </ul>
 * In these cases the bytes are an estimate, until a {@link Census} corrects them. An earlier
 * version leaves no trace when it changes leases, so the census always counts the leases.
 */
final class LiveBytes {
    private static final int ROW_BYTES = 4 * Long.BYTES;
    /** Replaces the finished compact revision in the row while the bytes are an estimate. */
    private static final long ESTIMATED = -2;

    /** Written by the apply loop, read by any thread. */
    private volatile Usage usage;
    /** Whether the bytes of the history are exact. Written by the apply loop, read by any thread. */
    private volatile boolean isCounted;
    /**
     * The largest size seen before a decrease, since the last defragmentation. Any thread may use
     * it.
     */
    private final AtomicLong peakBytes = new AtomicLong();

    private LiveBytes(Usage usage, boolean isCounted) {
        this.usage = usage;
        this.isCounted = isCounted;
    }

    /**
     * The usage that {@code state} has stored.
     *
     * @param estimateBytes the history bytes to assume if the state has no stored usage
     */
    static LiveBytes load(Reads state, long finishedRevision, long estimateBytes) {
        ByteString row = state.reader().get(Table.META, Rows.REVISION).orElse(ByteString.EMPTY);
        if (row.isEmpty()) { // No key has ever changed.
            return new LiveBytes(Usage.NONE, true);
        }
        if (row.size() < ROW_BYTES) {
            return new LiveBytes(new Usage(estimateBytes, 0), false);
        }
        ByteBuffer numbers = row.substring(Long.BYTES).asReadOnlyByteBuffer();
        Usage stored = new Usage(numbers.getLong(), numbers.getLong());
        return new LiveBytes(stored, numbers.getLong() == finishedRevision
                && state.compactRevision() == finishedRevision);
    }

    /** Encodes the row that holds the revision and the usage. */
    static ByteString row(long revision, Usage usage, long finishedRevision) {
        return UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(ROW_BYTES).putLong(revision)
                .putLong(usage.historyBytes()).putLong(usage.leases()).putLong(finishedRevision)
                .array());
    }

    /**
     * Adds {@code change} to the usage. Puts the updated row into {@code batch}, the batch that
     * causes the change.
     *
     * @param revision the revision after the batch
     * @param finishedRevision the finished compact revision after the batch
     */
    void add(Usage change, Batch batch, long revision, long finishedRevision) {
        Usage before = usage;
        Usage after = before.plus(change);
        batch.put(Table.META, Rows.REVISION,
                row(revision, after, isCounted ? finishedRevision : ESTIMATED));
        if (after.bytes() < before.bytes()) {
            peakBytes.accumulateAndGet(before.bytes(), Math::max);
        }
        usage = after;
    }

    /** Like {@link #add}, for the {@code error} that a census has found. The usage is then exact. */
    void correct(Usage error, Batch batch, long revision, long finishedRevision) {
        Usage exact = usage.plus(error);
        batch.put(Table.META, Rows.REVISION, row(revision, exact, finishedRevision));
        usage = exact;
        if (error.historyBytes() != 0) {
            forgetPeak();
        }
        isCounted = true;
    }

    Usage usage() {
        return usage;
    }

    boolean isCounted() {
        return isCounted;
    }

    /** The greatest size since the store was opened, or since {@link #forgetPeak}. */
    long peakBytes() {
        return Math.max(usage.bytes(), peakBytes.get());
    }

    void forgetPeak() {
        peakBytes.set(0);
    }
}
