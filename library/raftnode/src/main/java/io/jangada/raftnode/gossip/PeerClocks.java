// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.group.GroupParts;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Compares this member's time of day with its peers'. A member whose clock is far ahead would make sessions expire early. Thread-safe: it
 * only reads.
 */
public final class PeerClocks {
    /** The time in an older introduction is ignored. */
    private static final long AGE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private final LastIntroductions last;

    PeerClocks(Clock clock, LastIntroductions last) {
        this.clock = clock;
        this.last = last;
    }

    long ownMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.wallNanos());
    }

    /** Whether this member's clock is more than {@code limit} ahead of most peers in {@code group} that have recently sent their time. */
    public boolean isOwnAhead(GroupParts group, Duration limit) {
        long nowNanos = clock.nanos();
        long nowMillis = ownMillis();
        int compared = 0;
        int behind = 0;
        for (long member : group.members()) {
            var received = last.of(member);
            if (received != null && received.introduction().wallMillis() != 0
                    && nowNanos - received.nanos() <= AGE_NANOS_MAX) {
                long peerMillis = received.introduction().wallMillis()
                        + TimeUnit.NANOSECONDS.toMillis(nowNanos - received.nanos());
                compared++;
                behind += nowMillis - peerMillis > limit.toMillis() ? 1 : 0;
            }
        }
        return behind * 2 > compared;
    }
}
