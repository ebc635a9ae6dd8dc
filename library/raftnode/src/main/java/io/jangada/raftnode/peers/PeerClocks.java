// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Compares this member's time of day with its peers'. A member whose clock is far ahead would make sessions expire early. Thread-safe: it
 * only reads.
 */
public record PeerClocks(Clock clock, Peers peers) {
    /** The time in an older introduction is ignored. */
    private static final long AGE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    public long ownMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.wallNanos());
    }

    /** Whether this member's clock is more than {@code limit} ahead of most peers among {@code members} that have recently sent their time. */
    public boolean isOwnAhead(Set<Long> members, Duration limit) {
        long nowMillis = ownMillis();
        int compared = 0;
        int behind = 0;
        for (long member : members) {
            Introduction last = peers.introduction(member);
            if (last != null && last.wallMillis() != 0
                    && peers.introductionAgeNanos(member) <= AGE_NANOS_MAX) {
                long peerMillis = last.wallMillis()
                        + TimeUnit.NANOSECONDS.toMillis(peers.introductionAgeNanos(member));
                compared++;
                behind += nowMillis - peerMillis > limit.toMillis() ? 1 : 0;
            }
        }
        return behind * 2 > compared;
    }
}
