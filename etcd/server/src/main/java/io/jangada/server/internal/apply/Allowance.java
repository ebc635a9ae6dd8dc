// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.mvcc.KeyValue;
import io.jangada.server.internal.error.EtcdError;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one request may use for the key-values that it reads, returns or deletes. The sum
 * is an estimate from the lengths of keys and values alone. So the same request on the same state
 * uses the same amount on every member, whatever the size of its heap. Belongs to one thread.
 */
public final class Allowance {
    /**
     * The limit for one log entry while it is applied, however much memory the members have. All members must refuse the same entries: to
     * change the limit, raise {@link Applier#VERSION}.
     */
    public static final long ENTRY_BYTES_MAX = EntryMemory.BYTES_MAX;
    /** The estimated overhead of a key-value besides its bytes: objects, and its place in the answer. */
    static final int KEY_VALUE_BYTES = 1_000;
    /** The estimated overhead of a deletion besides the key: objects, two rows and an event. */
    static final int DELETION_BYTES = 600;
    /** A deletion writes two rows, each with a copy of the key. The key-value that was read and the event share one of these copies. */
    private static final int DELETED_COPIES = 2;
    /** Up to three objects hold copies of a key-value's bytes: the value that was read, the answer and the event. */
    private static final int COPIES = 3;

    private final EtcdError refusal;
    private LongConsumer growth = _ -> {};
    private long leftBytes;
    /**
     * The limit for key-values that stay in memory until the request ends. Key-values that are
     * only compared do not stay.
     */
    private final long heldBytesMax;
    private long takenBytes;
    private long heldBytes;
    private @Nullable ApplyObserver observer;

    /**
     * An allowance of {@code bytes}.
     *
     * @param refusal the error of a request that needs more
     */
    public Allowance(long bytes, EtcdError refusal) {
        this(bytes, bytes, refusal);
    }

    /**
     * An allowance of {@code bytes} for a read.
     *
     * @param growth gets the total that the read is about to hold; it may throw, and so end the read
     */
    public Allowance(long bytes, EtcdError refusal, LongConsumer growth) {
        this(bytes, refusal);
        this.growth = growth;
    }

    /** An allowance of {@code bytes}, of which at most {@code heldBytesMax} stay in memory. */
    Allowance(long bytes, long heldBytesMax, EtcdError refusal) {
        this.leftBytes = bytes;
        this.heldBytesMax = heldBytesMax;
        this.refusal = refusal;
    }

    /** Tells {@code value} from now on how much stays in memory. Returns this allowance. */
    Allowance observedBy(ApplyObserver value) {
        observer = value;
        return this;
    }

    /** An allowance without a limit. */
    public static Allowance unlimited() {
        return new Allowance(Long.MAX_VALUE, EtcdError.REQUEST_TOO_LARGE);
    }

    /** The estimated memory for {@code count} key-values whose encodings have {@code encodedBytes} in total. */
    public static long bytes(long count, long encodedBytes) {
        return count * KEY_VALUE_BYTES + COPIES * encodedBytes;
    }

    /**
     * The estimated memory for deleting {@code count} keys of {@code keyBytes} in total, if the answer does not return the deleted
     * key-values.
     */
    public static long deletionBytes(long count, long keyBytes) {
        return count * DELETION_BYTES + DELETED_COPIES * keyBytes;
    }

    /**
     * Checks that {@code bytes} are left, without using them.
     *
     * @throws RequestRejected if fewer are left
     */
    void require(long bytes) {
        if (bytes > Math.min(leftBytes, heldBytesMax - heldBytes)) {
            throw new RequestRejected(refusal);
        }
        growth.accept(heldBytes + bytes);
    }

    /**
     * Uses {@code bytes} of the allowance.
     *
     * @throws RequestRejected if fewer are left
     */
    public void take(long bytes) {
        require(bytes);
        leftBytes -= bytes;
        hold(bytes);
    }

    /** Counts the objects of a put, which stay until the batch ends. The size of a request limits its puts, so this refuses nothing. */
    void countPut() {
        takenBytes += DELETION_BYTES;
    }

    /** Counts {@code bytes} that stay in memory. The caller has checked their limit. */
    void hold(long bytes) {
        heldBytes += bytes;
        takenBytes += bytes;
        if (observer != null) {
            observer.entryHolds(heldBytes);
        }
    }

    /**
     * Charges the allowance for one copy of a key-value that is only compared.
     *
     * @throws RequestRejected if less is left
     */
    void takeCompared(KeyValue compared) {
        long bytes = (long) KEY_VALUE_BYTES + compared.encodedBytes();
        if (bytes > leftBytes) {
            throw new RequestRejected(refusal);
        }
        leftBytes -= bytes;
        takenBytes += bytes;
    }

    /** The bytes used so far. */
    public long takenBytes() {
        return takenBytes;
    }

    /** Charges the allowance for returning {@code keyValue} in an answer. */
    void take(KeyValue keyValue) {
        take(bytes(1, keyValue.encodedBytes()));
    }
}
