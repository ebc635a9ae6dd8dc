// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a leader does not repeat a refused append as fast as the network allows. If a member
 * reports that it lacks entries that the leader believes it has, one append per heartbeat is
 * enough.
 */
final class RepeatedRejects {
    /**
     * The maximum number of equal rejects within one election timeout, which is much longer than
     * the pause between heartbeats.
     */
    private static final int COUNT_MAX = 100;

    private record Denial(long from, long to, long term, long index, EntryId hint) {}

    private record Row(long sinceNanos, long lastNanos, int count) {
        /* Rejects that waited for a slow disk leave at the same time, and count as one. */
        Row and(Row one, long windowNanos) {
            if (one.sinceNanos - sinceNanos >= windowNanos) {
                return one;
            }
            return one.lastNanos == lastNanos
                    ? this
                    : new Row(sinceNanos, one.lastNanos, count + 1);
        }
    }

    private final Clock clock;
    private final long windowNanos;
    private final Map<Denial, Row> rows = new HashMap<>();

    RepeatedRejects(Scenario scenario, Clock clock) {
        this.clock = clock;
        windowNanos = scenario.electionTimeout().toNanos();
    }

    /** Counts {@code reject}, and throws if the member has repeated it too often. */
    void sent(Message.AppendReject reject) {
        var denial = new Denial(reject.from(), reject.to(), reject.term(), reject.index(),
                reject.hint());
        long nanos = clock.nanos();
        Row now = rows.merge(denial, new Row(nanos, nanos, 1),
                (before, one) -> before.and(one, windowNanos));
        if (now.count() > COUNT_MAX) {
            throw new Violation("a refused append is not repeated at once",
                    "member " + reject.from() + " refuses the same for the " + now.count()
                            + "th time within " + (nanos - now.sinceNanos()) / 1e9 + " s: "
                            + reject);
        }
    }
}
