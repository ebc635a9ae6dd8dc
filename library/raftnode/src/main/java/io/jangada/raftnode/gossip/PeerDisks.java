// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.protocol.internal.GroupSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Knows whose disk is full; {@code FullDisks} decides how a group then works. Thread-safe: concurrent maps. */
public final class PeerDisks {
    private final GroupFilter full = new GroupFilter(
            group -> group.parts().standing().isOwnDiskFull());
    private final LastIntroductions last;

    PeerDisks(LastIntroductions last) {
        this.last = last;
    }

    void look(long id, @Nullable GossipGroup group) {
        full.look(id, group);
    }

    /** The groups for which this member's disk is full. */
    GroupSet ownFullGroups() {
        return GroupSet.of(full.stream().limit(GroupSet.COUNT_MAX + 1)
                .map(GossipGroup::id).collect(Collectors.toSet()));
    }

    /** Whether {@code peer} last said that its disk is full for {@code group}. */
    public boolean isFull(long group, long peer) {
        var received = last.of(peer);
        return received != null && received.introduction().fullDisks().mayContain(group);
    }
}
