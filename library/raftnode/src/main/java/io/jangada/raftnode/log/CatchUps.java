// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.ProgressState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.peers.PeerHealth;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which members a leader keeps its log on the disk (ADR 15): those that lag. A member that is there may restore
 * a snapshot for any time, so only the limit of the disk ends that. A member that is away gets five minutes.
 * Belongs to the node loop.
 */
public final class CatchUps {
    static final Duration PATIENCE = Duration.ofMinutes(5);
    /** The default of {@link GroupConfig#catchUpEntries}. */
    private static final long LONG_LOG_ENTRIES = 5_000;

    private final Clock clock;
    private final LongPredicate isReachable;
    /**
     * Whether the user has asked for a short log. The leader then keeps entries only for members
     * that were sent a snapshot.
     */
    private final boolean isShort;
    private final Map<Long, Position> lagging = new HashMap<>();

    /** A member has had the entries up to {@code index} since {@code nanos}; the index is 0 if the leader does not know it. */
    private record Position(long index, long nanos) {}

    /** @param isReachable see {@link PeerHealth#isReachable} */
    public CatchUps(GroupConfig config, Clock clock, LongPredicate isReachable) {
        this.isReachable = isReachable;
        this.clock = clock;
        isShort = config.catchUpEntries() < LONG_LOG_ENTRIES;
    }

    /** Records that {@code peer} gets the snapshot at {@code index}, and then needs the entries after it. */
    void sending(long peer, long index) {
        lagging.put(peer, new Position(index, clock.nanos()));
    }

    /**
     * Returns the index up to which the group may remove entries, at most {@code to}.
     *
     * @param from the index before the log's first entry
     * @param forced the log must lose the entries up to here, whoever needs them
     * @param progress of the members; empty if another member leads
     */
    long cutMax(long from, long to, long forced, Map<Long, Progress> progress) {
        lagging.keySet().retainAll(progress.keySet());
        long max = to;
        for (Map.Entry<Long, Progress> peer : progress.entrySet()) {
            Position at = position(peer.getKey(), peer.getValue());
            if (at == null || peer.getValue().match() >= Math.max(to, at.index())) {
                lagging.remove(peer.getKey());
                continue;
            }
            lagging.put(peer.getKey(), at);
            // A member that this leader has not heard yet may need any entry.
            long needed = at.index() > 0 ? at.index() : Math.min(from, peer.getValue().next() - 1);
            if (needed >= Math.max(from, forced)
                    && clock.nanos() - at.nanos() < PATIENCE.toNanos()) {
                max = Math.min(max, needed);
            }
        }
        return max;
    }

    private @Nullable Position position(long peer, Progress progress) {
        Position before = lagging.get(peer);
        if (before == null) {
            return isShort ? null : new Position(progress.match(), clock.nanos());
        }
        boolean proceeds = progress.match() > before.index()
                || progress.state() == ProgressState.SNAPSHOT || isReachable.test(peer);
        return proceeds
                ? new Position(Math.max(before.index(), progress.match()), clock.nanos())
                : before;
    }
}
