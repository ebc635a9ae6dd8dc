// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raftnode.Clock;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks reads with bounded staleness. Such a read must see every entry that any member applied
 * longer ago than the allowed lag.
 */
final class Recency {
    private final Clock clock;
    /** Maps a time to the highest index that any member had applied by then. */
    private final TreeMap<Long, Long> applied = new TreeMap<>();
    private long newest;

    Recency(Clock clock) {
        this.clock = clock;
    }

    /** Records that a member has applied {@code index}. */
    void applied(long index) {
        if (index > newest) {
            newest = index;
            applied.put(clock.nanos(), index);
        }
    }

    /**
     * Checks a read that {@code member} answers from its state at {@code index}. That state must
     * include every entry that any member applied before {@code sinceNanos}.
     */
    void served(long member, long index, long sinceNanos) {
        Map.Entry<Long, Long> due = applied.lowerEntry(sinceNanos);
        if (due != null && due.getValue() > index) {
            throw new BrokenPromise("reads lag no more than they may", "member " + member
                    + " serves a read from a state up to " + index + ", though " + due.getValue()
                    + " was applied " + (sinceNanos - due.getKey()) / 1e9
                    + " s before the earliest moment that it may be of");
        }
    }
}
