// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One row of {@link Peers}. */
final class Peer {
    /** The groups that have this member. Guarded by the lock of the table. */
    final Set<Long> groups = new HashSet<>();

    /* Written by the network's threads, read by all. */
    volatile @Nullable Introduction introduction;
    volatile long introducedNanos;

    /* These belong to the node loop. */
    @Nullable
    HeartbeatExchange heartbeats;
    OptionalLong strangerSinceNanos = OptionalLong.empty();
    int unreachableSeconds;

    /** Whether the peer runs a release that sends no heartbeats by host. */
    boolean isOlder() {
        Introduction last = introduction;
        return last != null && !last.knowsManyGroups();
    }
}
