// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory for long headers of calls, on all connections that have no scheduler. Thread-safe. */
final class HeaderMemory {
    /** Twice the maximum length of one call's headers. If a third of the heap is less, that third is the limit. */
    private static final long BYTES_MIN = 32 << 20;
    private static final int HEAP_PART = 16;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    /** A limit that is a part of the heap. */
    HeaderMemory() {
        this(bytesMax(Runtime.getRuntime().maxMemory()));
    }

    HeaderMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static long bytesMax(long heapBytes) {
        return Math.max(Math.min(BYTES_MIN, heapBytes / 3), heapBytes / HEAP_PART);
    }

    /** Counts {@code count} bytes and returns whether they are within the limit. The caller must give them back in any case. */
    boolean take(int count) {
        return bytes.addAndGet(count) <= bytesMax;
    }

    void giveBack(long count) {
        bytes.addAndGet(-count);
    }

    long takenBytes() {
        return bytes.get();
    }
}
