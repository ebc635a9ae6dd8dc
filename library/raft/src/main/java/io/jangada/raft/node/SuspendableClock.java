// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

/**
 * A monotonic clock that counts the suspensions of the machine. Like {@link System#nanoTime} on
 * Linux, it may stand still during them. The count is needed because a leader's lease would
 * otherwise seem to last longer.
 */
public interface SuspendableClock {
    /** Nanoseconds from any origin; they never decrease. */
    long nanos();

    /**
     * The number of possible suspensions up to the last call of {@link #nanos}. If it counts one
     * too many, that only costs a leader a round of heartbeats.
     */
    long suspensions();
}
