// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.Clock;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks reads that may return old data: they must see everything that any member had applied
 * before the allowed time.
 */
final class Recency {
    private final Clock clock;
    /** For each index, the time at which the first member applied it; the time is the key. */
    private final TreeMap<Long, Long> applied = new TreeMap<>();
    private long newest;

    Recency(Clock clock) {
        this.clock = clock;
    }

    /** A member has applied {@code index}. */
    void applied(long index) {
        if (index > newest) {
            newest = index;
            applied.put(clock.nanos(), index);
        }
    }

    /**
     * {@code member} answers a read from its state at {@code index}. That state must include
     * everything from before {@code sinceNanos}.
     */
    void served(long member, long index, long sinceNanos) {
        Map.Entry<Long, Long> due = applied.lowerEntry(sinceNanos);
        if (due != null && due.getValue() > index) {
            throw new Violation("reads lag no more than they may", "member " + member
                    + " serves a read from a state up to " + index + ", though " + due.getValue()
                    + " was applied " + (sinceNanos - due.getKey()) / 1e9
                    + " s before the earliest moment that it may be of");
        }
    }
}
