// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit for the common rate of several senders. Each sender reserves the time for its bytes, one
 * after the other, and waits until that begins. Unused time is not saved for later. Thread-safe.
 */
final class Pace {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    /**
     * The time when the next reservation may begin, in nanoseconds of the callers' clock. It has no
     * meaning before the first call.
     */
    private final AtomicLong freeNanos = new AtomicLong(Long.MIN_VALUE);

    /** Limits the rate to {@code bytesPerSecond}; 0 for no limit. */
    Pace(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Reserves the time for {@code bytes}. Returns how long to wait before sending them, in
     * nanoseconds.
     */
    long reserve(long nowNanos, int bytes) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        long costNanos = (long) Math.ceil(bytes * NANOS_PER_SECOND / bytesPerSecond);
        while (true) {
            long free = freeNanos.get();
            // Such clocks have an arbitrary origin, so only differences count.
            long start = free == Long.MIN_VALUE || nowNanos - free > 0 ? nowNanos : free;
            if (freeNanos.compareAndSet(free, start + costNanos)) {
                return start - nowNanos;
            }
        }
    }
}
