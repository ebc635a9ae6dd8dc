// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import java.util.Set;

/** Knows the versions of the members' programs: see {@code RaftHostBuilder.version}. Thread-safe: it only reads. */
public record PeerVersions(int own, Peers peers) {
    /** The version of {@code peer}; 0 if it has not introduced itself. */
    public int of(long peer) {
        Introduction last = peers.introduction(peer);
        return last == null ? 0 : last.programVersion();
    }

    /** Whether one of {@code members} is known to run release 0.7.0, which has neither history IDs nor timers. */
    public boolean hasOlderRelease(Set<Long> members) {
        return members.stream()
                .anyMatch(id -> peers.introduction(id) != null && !peers.knowsHistories(id));
    }

    /** The lowest version among {@code members}. A member that has not introduced itself counts as version 1. */
    public int lowest(Set<Long> members) {
        int lowest = own;
        for (long member : members) {
            if (member != peers.memberId()) {
                lowest = Math.min(lowest, Math.max(1, of(member)));
            }
        }
        return lowest;
    }
}
