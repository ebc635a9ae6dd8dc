// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import java.util.ArrayDeque;

/**
 * A pool of arrays for packed logs. It keeps returned arrays for reuse, up to a limit, and frees them
 * once no log has packed entries. All logs of a thread share one pool. Belongs to that thread.
 */
public final class SlabPool {
    private final ArrayDeque<Slab> spares = new ArrayDeque<>();
    private final ArrayDeque<Slab> largeSpares = new ArrayDeque<>();
    private final long bytesMax;
    private long bytes;
    private long lentCount;

    /**
     * An empty pool.
     *
     * @param bytesMax the size of the arrays to keep for reuse; 0 keeps none
     */
    public SlabPool(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Returns an array for an entry with {@code payloadBytes} and for later entries. It has room
     * for at least four such entries, so that little space is wasted at its end. The largest
     * entries get an array of their own. So do large entries of a small log: with thousands of such
     * logs, shared arrays would waste much memory.
     *
     * @param logBytes the current size of the log
     */
    Slab take(int payloadBytes, long logBytes) {
        lentCount++;
        int capacity = payloadBytes <= Slab.BYTES / 4 ? Slab.BYTES : Slab.LARGE_BYTES;
        boolean isAlone = payloadBytes > capacity / 4
                || (capacity == Slab.LARGE_BYTES && logBytes < capacity);
        if (isAlone) {
            return new Slab(payloadBytes);
        }
        Slab spare = spares(capacity).poll();
        if (spare == null) {
            return new Slab(capacity);
        }
        bytes -= capacity;
        return spare;
    }

    /** Takes back an unused array. */
    void give(Slab slab) {
        int capacity = slab.capacity();
        boolean isShared = capacity == Slab.BYTES || capacity == Slab.LARGE_BYTES;
        lentCount--;
        if (lentCount == 0) {
            spares.clear();
            largeSpares.clear();
            bytes = 0;
        } else if (isShared && bytes + capacity <= bytesMax) {
            bytes += capacity;
            spares(capacity).add(slab);
        }
    }

    private ArrayDeque<Slab> spares(int capacity) {
        return capacity == Slab.BYTES ? spares : largeSpares;
    }
}
