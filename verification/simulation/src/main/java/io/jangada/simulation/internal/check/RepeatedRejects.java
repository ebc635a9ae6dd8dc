// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a leader does not repeat a refused append as fast as the network allows. If a member
 * reports that it lacks entries that the leader believes it has, one append per heartbeat is
 * enough.
 */
public final class RepeatedRejects {
    /**
     * The maximum number of equal rejects within one election timeout, which is much longer than
     * the pause between heartbeats.
     */
    private static final int COUNT_MAX = 100;

    private record Append(long leader, long follower, long term, long previousIndex) {}

    private record Row(EntryId hint, long sinceNanos, int count, boolean isRepeated) {}

    private final Clock clock;
    private final long windowNanos;
    private final Map<Append, Row> rows = new HashMap<>();

    public RepeatedRejects(Duration electionTimeout, Clock clock) {
        this.clock = clock;
        windowNanos = electionTimeout.toNanos();
    }

    /** Notes that the leader repeats {@code append}, if the follower has refused it before. */
    public void sent(Message.AppendRequest append) {
        rows.computeIfPresent(
                new Append(append.from(), append.to(), append.term(), append.previous().index()),
                (_, row) -> new Row(row.hint, row.sinceNanos, row.count, true));
    }

    /**
     * Counts {@code reject}, and throws if the member has repeated it too often. It counts only if the leader has repeated the append since
     * the last reject. A member that stood still, or waited for its disk, refuses many appends at once that the leader sent far apart.
     */
    public void sent(Message.AppendReject reject) {
        var refused = new Append(reject.to(), reject.from(), reject.term(), reject.index());
        long nanos = clock.nanos();
        Row row = rows.get(refused);
        if (row == null || !row.hint.equals(reject.hint())
                || nanos - row.sinceNanos >= windowNanos) {
            rows.put(refused, new Row(reject.hint(), nanos, 1, false));
            return;
        }
        int count = row.isRepeated ? row.count + 1 : row.count;
        rows.put(refused, new Row(row.hint, row.sinceNanos, count, false));
        if (count > COUNT_MAX) {
            throw new BrokenPromise("a refused append is not repeated at once",
                    "member " + reject.from() + " refuses the same for the " + count
                            + "th time within " + (nanos - row.sinceNanos) / 1e9 + " s: "
                            + reject);
        }
    }
}
