// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.Clock;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Knows how promptly the members apply entries. A leader that lags hands over only to a peer that keeps up, and a lazy peer may learn of
 * commits later. The state machines of a host share threads, so each flag covers all its groups. Thread-safe: concurrent maps.
 */
public final class PeerPace {
    /** A peer whose last introduction is older does not count as keeping up. */
    private static final long AGE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final Collection<GossipGroup> groups;
    private final GroupFilter lagging = new GroupFilter(group -> group.parts().standing().lags());
    private final GroupFilter eager = new GroupFilter(group -> !group.parts().laziness().isLazy());
    private final Clock clock;
    private final LastIntroductions last;

    PeerPace(Collection<GossipGroup> groups, Clock clock, LastIntroductions last) {
        this.groups = groups;
        this.clock = clock;
        this.last = last;
    }

    void look(long id, @Nullable GossipGroup group) {
        lagging.look(id, group);
        eager.look(id, group);
    }

    boolean ownKeepsUp() {
        return lagging.isEmpty();
    }

    boolean ownIsLazy() {
        return !groups.isEmpty() && eager.isEmpty();
    }

    /** Whether {@code peer} has recently said that none of its state machines lags. */
    public boolean keepsUp(long peer) {
        var received = last.of(peer);
        return received != null && received.introduction().keepsUp()
                && clock.nanos() - received.nanos() <= AGE_NANOS_MAX;
    }

    /** Whether {@code peer} last said that it is lazy in all its groups. */
    public boolean isLazy(long peer) {
        var received = last.of(peer);
        return received != null && received.introduction().isLazy();
    }
}
