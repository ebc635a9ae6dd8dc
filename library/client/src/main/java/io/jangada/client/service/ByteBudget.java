// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.jangada.client.internal.FairLimit;

/** One connection's share of the memory for requests, or for answers: a quarter of what all connections may use. Thread-safe. */
final class ByteBudget {
    static final long TOTAL_BYTES_MAX = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    private final FairLimit total;
    private final FairLimit own = new FairLimit(TOTAL_BYTES_MAX / 4);

    /** All connections share {@code total}. */
    ByteBudget(FairLimit total) {
        this.total = total;
    }

    /** Takes {@code bytes} and returns true, unless the group has used up its part. */
    boolean maybeTake(long group, int bytes) {
        if (!own.maybeTake(group, bytes)) {
            return false;
        }
        boolean isTaken = total.maybeTake(group, bytes);
        if (!isTaken) {
            own.release(group, bytes);
        }
        return isTaken;
    }

    void release(long group, int bytes) {
        total.release(group, bytes);
        own.release(group, bytes);
    }
}
