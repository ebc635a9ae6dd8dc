// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.protocol.internal.GroupSet;
import java.util.Collection;
import java.util.stream.Collectors;

/** Knows whose disk is full; {@code FullDisks} decides how a group then works. Thread-safe: it only reads. */
public final class PeerDisks {
    private final Collection<GossipGroup> groups;
    private final LastIntroductions last;

    PeerDisks(Collection<GossipGroup> groups, LastIntroductions last) {
        this.groups = groups;
        this.last = last;
    }

    /** The groups for which this member's disk is full. */
    GroupSet ownFullGroups() {
        return GroupSet.of(groups.stream().filter(group -> group.parts().standing().isOwnDiskFull())
                .map(GossipGroup::id).collect(Collectors.toSet()));
    }

    /** Whether {@code peer} last said that its disk is full for {@code group}. */
    public boolean isFull(long group, long peer) {
        var received = last.of(peer);
        return received != null && received.introduction().fullDisks().mayContain(group);
    }
}
