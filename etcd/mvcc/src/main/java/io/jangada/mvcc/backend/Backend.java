// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

/**
 * An ordered key-value storage with a few tables, atomic batches and consistent snapshots.
 *
 * <p>One thread writes. Any thread may call {@link #snapshot}, {@link #persist} and the methods
 * that say so. A {@link #write} is visible at once and atomic across tables, also after a crash. It
 * is only durable once {@link #persist} has returned; before that, the log replays it after a
 * crash.
 */
public interface Backend extends AutoCloseable {
    /**
     * An immutable snapshot of the current state. This is cheap. Close it after use.
     *
     * @throws IllegalStateException if the backend is closed
     */
    BackendSnapshot snapshot();

    /**
     * Applies all changes of {@code batch}, or none.
     *
     * @throws BackendException if the storage failed; the owner then stops
     */
    void write(Batch batch);

    /** Removes all rows of all tables. A crash may interrupt this halfway. */
    void clear();

    /**
     * Makes everything durable that was written before this call. Blocks.
     *
     * @throws BackendException if the storage failed; the owner then stops
     */
    void persist();

    /**
     * Notes that many rows were deleted in ranges that readers scan. If the storage keeps deletion
     * marks, it begins to remove them, so that readers need not skip them. Does not wait for that.
     */
    default void deletedMany() {}

    /**
     * Frees the space of deleted rows as far as possible, and calls {@link #measure}. Blocks while
     * it rewrites all data; reads and writes continue. Any thread. Returns early if the backend is
     * closed.
     *
     * @throws BackendException if the storage failed; no data is lost
     */
    void defragment();

    /**
     * Updates {@link #sizeBytes} and {@link #sizeInUseBytes}. Takes about as long as a small read.
     * Any thread.
     */
    void measure();

    /**
     * The approximate size, including deleted rows. It lags a little behind writes, until
     * {@link #measure}. Any thread.
     */
    long sizeBytes();

    /** The approximate part of {@link #sizeBytes} that existing rows take. Any thread. */
    long sizeInUseBytes();

    /**
     * Refuses further calls, and releases all resources after the last snapshot is closed.
     * Idempotent.
     */
    @Override
    void close();
}
