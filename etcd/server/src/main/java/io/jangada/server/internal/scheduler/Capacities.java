// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.sizes.Sizes;

/** The size of each lane. Immutable. */
public record Capacities(Sizes sizes, ClientLimits limits) {
    private static final long MIB = 1 << 20;

    /** The amount from which calls wait. */
    long of(Lane lane) {
        long heapBytes = sizes.heapBytes();
        return switch (lane) {
            case OPEN_CALLS -> Math.max(heapBytes / 4, (heapBytes - Sizes.FIXED_HEAP_BYTES) / 2);
            case LARGE_REQUESTS -> heapBytes / 16;
            case SMALL_RESPONSES -> Math.max(MIB, responseBytes() / 16);
            case LARGE_RESPONSES -> Math.max(1, responseBytes() / 2);
            case SHORT_READS, LONG_READS -> sizes.readers();
            // The log keeps the order, so each write waits for all that are already proposed.
            case SMALL_WRITES -> Math.min(8 * MIB, sizes.pendingWritesBytes() / 2);
            case LARGE_WRITES -> Math.min(16 * MIB, sizes.pendingWritesBytes() / 2);
        };
    }

    /** The amount from which memory that has not waited for a turn causes refusals. */
    long limit(Lane lane) {
        return switch (lane) {
            case OPEN_CALLS -> of(lane);
            case LARGE_RESPONSES -> responseBytes();
            case LARGE_REQUESTS, SMALL_RESPONSES, SHORT_READS, LONG_READS, SMALL_WRITES,
                    LARGE_WRITES ->
                Long.MAX_VALUE;
        };
    }

    private long responseBytes() {
        return limits.responseBytesMax();
    }
}
