// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.tracker;

import java.util.Arrays;

/**
 * The window of appends that a member has not acknowledged. It has the last index and the payload
 * size of each (etcd raft: Inflights). It is a ring that grows on demand, because most members lag
 * only a little.
 *
 * <p>Invariants: the indexes never decrease from the oldest to the newest append, and there are at
 * most {@code countMax} appends. The last append may exceed the limit in bytes. Belongs to the
 * core's thread.
 */
public final class Inflights {
    private static final int CAPACITY_FIRST = 8;
    /** An empty window gives up a larger ring, because its group may now be idle for long. */
    private static final int CAPACITY_KEPT = 32;
    private static final long[] NONE = {};

    private final int countMax;
    private final long bytesMax;
    private long[] indexes = NONE;
    private long[] sizes = NONE;
    private int start;
    private int count;
    private long bytes;

    /**
     * An empty window.
     *
     * @param countMax the number of appends that fills the window
     * @param bytesMax the payload in bytes that fills the window; 0 for no limit
     */
    public Inflights(int countMax, long bytesMax) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    /** An independent copy. */
    public Inflights copy() {
        var copy = new Inflights(countMax, bytesMax);
        copy.indexes = indexes.clone();
        copy.sizes = sizes.clone();
        copy.start = start;
        copy.count = count;
        copy.bytes = bytes;
        return copy;
    }

    /** An empty window with the same limits. */
    Inflights emptied() {
        return new Inflights(countMax, bytesMax);
    }

    /** The number of appends in the window. */
    public int count() {
        return count;
    }

    /** The payload in the window, in bytes. */
    public long bytes() {
        return bytes;
    }

    /** The number of appends that fit without growing the ring. */
    int capacity() {
        return indexes.length;
    }

    /** Whether the leader must not send another append. */
    public boolean isFull() {
        return count == countMax || (bytesMax != 0 && bytes >= bytesMax);
    }

    /**
     * Adds an append that was sent.
     *
     * @param lastIndex the index of its last entry
     * @param payloadBytes the size of its payload
     * @throws IllegalStateException if the window is full
     */
    public void add(long lastIndex, long payloadBytes) {
        if (isFull()) {
            throw new IllegalStateException("internal error: cannot add the append up to index "
                    + lastIndex
                    + ": the inflight window is full, with " + count + " appends and " + bytes
                    + " bytes");
        }
        if (count == indexes.length) {
            grow();
        }
        int end = start + count;
        int next = end >= indexes.length ? end - indexes.length : end;
        indexes[next] = lastIndex;
        sizes[next] = payloadBytes;
        count++;
        bytes += payloadBytes;
    }

    private void grow() {
        int larger = (int) Math.min(countMax, Math.max(CAPACITY_FIRST, 2L * indexes.length));
        indexes = unrolled(indexes, larger);
        sizes = unrolled(sizes, larger);
        start = 0;
    }

    private long[] unrolled(long[] ring, int length) {
        long[] line = Arrays.copyOf(ring, length);
        System.arraycopy(ring, start, line, 0, ring.length - start);
        System.arraycopy(ring, 0, line, ring.length - start, start);
        return line;
    }

    /** Removes the appends up to {@code index}, because the member has acknowledged them. */
    public void freeTo(long index) {
        while (count > 0 && indexes[start] <= index) {
            bytes -= sizes[start];
            count--;
            start = start + 1 == indexes.length ? 0 : start + 1;
        }
        if (count == 0) {
            start = 0;
            if (indexes.length > CAPACITY_KEPT) {
                indexes = NONE;
                sizes = NONE;
            }
        }
    }
}
