// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;

/** Knows the versions of the members' programs: see {@code RaftHostBuilder.version}. Thread-safe: it only reads. */
public final class PeerVersions {
    private final int own;
    private final Peers peers;

    PeerVersions(int own, Peers peers) {
        this.own = own;
        this.peers = peers;
    }

    int own() {
        return own;
    }

    /** The version of {@code peer}; 0 if it has not introduced itself. */
    public int of(long peer) {
        Introduction last = peers.introduction(peer);
        return last == null ? 0 : last.programVersion();
    }

    /** The lowest version among the members of {@code group}. A member that has not introduced itself counts as version 1. */
    public int lowest(Group group) {
        int lowest = own;
        for (long member : group.members()) {
            if (member != group.memberId()) {
                lowest = Math.min(lowest, Math.max(1, of(member)));
            }
        }
        return lowest;
    }
}
