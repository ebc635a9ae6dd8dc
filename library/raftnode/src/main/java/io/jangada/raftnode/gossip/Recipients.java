// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.recovery.MemberRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The peers that get this member's introductions: the members of its groups, and strangers. Belongs to the node loop.
 *
 * <p>A <em>stranger</em> has introduced itself, but is in no group as far as this member knows. It may be a leader that was added while
 * this member was down. That leader counts a voter's acknowledgements only after the voter's introduction. (etcd's transport has "remotes"
 * for a similar reason.)
 */
final class Recipients {
    private final HostParts host;
    /** By group, its members at the last look. */
    private final Map<Long, List<Long>> byGroup = new HashMap<>();
    /** By member, the number of its groups. */
    private final Map<Long, Integer> groupCounts = new TreeMap<>();
    /** By stranger, the tick of its first introduction. */
    private final Map<Long, Integer> strangers = new TreeMap<>();

    Recipients(HostParts host) {
        this.host = host;
    }

    /** Reads the members of {@code group} again; it is null if the host no longer has it. */
    void look(long id, @Nullable GossipGroup group) {
        List<Long> now = group == null ? List.of() : List.copyOf(group.parts().members());
        List<Long> before = byGroup.getOrDefault(id, List.of());
        if (!now.equals(before)) {
            now.forEach(member -> groupCounts.merge(member, 1, Integer::sum));
            before.forEach(member -> groupCounts.computeIfPresent(member,
                    (ignored, count) -> count == 1 ? null : count - 1));
            byGroup.compute(id, (ignored, old) -> now.isEmpty() ? null : now);
        }
    }

    /** The other members of all groups, in a new set. */
    Set<Long> members() {
        Set<Long> members = new TreeSet<>(groupCounts.keySet());
        members.remove(host.memberId());
        return members;
    }

    /** The other members and the strangers. */
    Set<Long> all() {
        Set<Long> all = members();
        all.addAll(strangers.keySet());
        return all;
    }

    /** If {@code peer} is a new stranger and there is room, adds it and gives the network its addresses. */
    void addIfStranger(long peer, List<HostPort> addresses, int tick) {
        if (!groupCounts.containsKey(peer) && strangers.size() < MemberRecord.PEERS_MAX
                && strangers.putIfAbsent(peer, tick) == null && !addresses.isEmpty()) {
            host.network().updatePeer(new PeerAddress(peer, addresses));
        }
    }

    /** The tick at which {@code peer} was added as a stranger; 0 for other peers. */
    int firstTick(long peer) {
        return strangers.getOrDefault(peer, 0);
    }

    void dropRemovedStrangers() {
        strangers.keySet().removeIf(host.peers()::hasLeft);
    }
}
