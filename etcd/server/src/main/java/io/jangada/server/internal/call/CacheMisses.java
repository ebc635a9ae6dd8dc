// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

/**
 * Decides whether a connection's next get should look for its key in memory first. A hit needs no reader thread, but after a miss the reader
 * repeats the lookup. If over two thirds of its gets miss, a connection therefore goes straight to the readers, and tries memory only now and
 * then. Other connections are unaffected. Thread-safe.
 */
public final class CacheMisses {
    static final int SKIPPED_GETS_MAX = 32;
    private static final int MISSES_MAX = 32;
    private static final int MISSES_PER_HIT = 2;

    /** The recent misses that no hit has made up for. */
    private int misses;
    private int skippedGets;
    /** Varies, so that a client's own cycle cannot make every trial miss. */
    private int getsToSkip;

    /** For a new connection. */
    public CacheMisses() {}

    /** Counts a get. If the result is true, the caller tries memory, and reports a {@link #hit} or a {@link #miss}. */
    public synchronized boolean shouldTryMemory() {
        if (misses == MISSES_MAX && skippedGets < getsToSkip) {
            skippedGets++;
            return false;
        }
        skippedGets = 0;
        getsToSkip = getsToSkip % SKIPPED_GETS_MAX + 1;
        return true;
    }

    /** Notes that memory had the result. */
    public synchronized void hit() {
        misses = Math.max(0, misses - MISSES_PER_HIT);
    }

    /** Notes that the get needs the disk. */
    public synchronized void miss() {
        misses = Math.min(MISSES_MAX, misses + 1);
    }
}
