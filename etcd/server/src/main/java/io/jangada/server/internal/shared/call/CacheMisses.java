// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.shared.call;

/**
 * Decides whether a connection's next get should look for its key in memory first. A hit saves the switch to a reader thread. After a miss,
 * the reader repeats the lookup, so a miss wastes about twice what a hit saves. A connection that mostly misses therefore goes straight to
 * the readers, and tries memory only now and then. Other connections are unaffected. Thread-safe.
 */
public final class CacheMisses {
    static final int GETS_PER_TRIAL = 16;
    private static final int WASTE_PER_MISS = 2;
    private static final int WASTE_TOLERATED = 16;
    private static final int WASTE_MAX = WASTE_TOLERATED + 2 * WASTE_PER_MISS;

    /** The recent waste, in units of what one hit saves. */
    private int waste;
    private int gets;

    /** For a new connection. */
    public CacheMisses() {}

    /** Counts a get. If the result is true, the caller tries memory, and reports a {@link #hit} or a {@link #miss}. */
    public synchronized boolean shouldTryMemory() {
        gets = (gets + 1) % GETS_PER_TRIAL;
        return waste < WASTE_TOLERATED || gets == 0;
    }

    /** Notes that memory had the result. */
    public synchronized void hit() {
        waste = Math.max(0, waste - 1);
    }

    /** Notes that the get needs the disk. */
    public synchronized void miss() {
        waste = Math.min(WASTE_MAX, waste + WASTE_PER_MISS);
    }
}
