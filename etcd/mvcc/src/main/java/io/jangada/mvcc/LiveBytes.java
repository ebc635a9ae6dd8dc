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
 * <p>The row of the revision stores it, so a put writes no further row. That row has four numbers
 * of 8 bytes: the revision, the bytes of the history, the leases, and the finished compact revision
 * to which the bytes belong. Earlier program versions read only the first number. What they change
 * shows when the store opens:
 * <ul>
 * <li>If they have changed a key, the row has only the revision.
 * <li>If they have finished a compaction, the row names another one.
 * <li>If they have begun a compaction, it is unfinished.
 * </ul>
 * In these cases the bytes are an estimate, until a {@link Census} corrects them. Their changes of
 * leases leave no trace, so the census always counts the leases.
 */
final class LiveBytes {
    private static final int ROW_BYTES = 4 * Long.BYTES;
    /** Replaces the finished compact revision in the row while the bytes are an estimate. */
    private static final long ESTIMATED = -2;

    /** Written by the apply loop, read by any thread. */
    private volatile Usage usage;
    /** Whether the bytes of the history are exact. Written by the apply loop, read by any thread. */
    private volatile boolean isCounted;
    /** The greatest size before a decrease, since the last defragmentation. Any thread. */
    private final AtomicLong peakBytes = new AtomicLong();

    private LiveBytes(Usage usage, boolean isCounted) {
        this.usage = usage;
        this.isCounted = isCounted;
    }

    /**
     * The usage that {@code state} has stored.
     *
     * @param estimateBytes stands in if the state has stored none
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

    /** The row of a state whose usage is known exactly. */
    static ByteString row(long revision, Usage usage, long finishedRevision) {
        return UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(ROW_BYTES).putLong(revision)
                .putLong(usage.historyBytes()).putLong(usage.leases()).putLong(finishedRevision)
                .array());
    }

    /**
     * Adds {@code change}, and puts the new row into {@code batch}, which makes that change.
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
