// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The last introduction of each peer. Thread-safe: a concurrent map. */
final class LastIntroductions {
    /** An introduction, and when it arrived by the host's clock. */
    record Received(Introduction introduction, long nanos) {}

    private final Clock clock;
    private final Map<Long, Received> byPeer = new ConcurrentHashMap<>();

    LastIntroductions(Clock clock) {
        this.clock = clock;
    }

    void put(long peer, Introduction introduction) {
        byPeer.put(peer, new Received(introduction, clock.nanos()));
    }

    /** Null if {@code peer} has not introduced itself. This is no Optional, because a leader calls it while it sends entries. */
    @Nullable
    Received of(long peer) {
        return byPeer.get(peer);
    }
}
