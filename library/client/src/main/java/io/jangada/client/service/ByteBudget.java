// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One connection's share of the memory for requests, or for answers: a quarter of what all connections may use. The last message may exceed
 * the limit, so that a long one passes too. Thread-safe: atomic counters.
 */
final class ByteBudget {
    private static final long TOTAL_BYTES_MAX = Math.min(64L << 20,
            Runtime.getRuntime().maxMemory() / 16);

    private final AtomicLong totalBytes;
    private final AtomicLong ownBytes = new AtomicLong();

    /** All connections share {@code totalBytes}. */
    ByteBudget(AtomicLong totalBytes) {
        this.totalBytes = totalBytes;
    }

    /** Takes {@code bytes} and returns true, unless the budget is used up. */
    boolean maybeTake(int bytes) {
        if (bytes > 0
                && (totalBytes.get() >= TOTAL_BYTES_MAX || ownBytes.get() >= TOTAL_BYTES_MAX / 4)) {
            return false;
        }
        totalBytes.addAndGet(bytes);
        ownBytes.addAndGet(bytes);
        return true;
    }

    void release(int bytes) {
        totalBytes.addAndGet(-bytes);
        ownBytes.addAndGet(-bytes);
    }
}
