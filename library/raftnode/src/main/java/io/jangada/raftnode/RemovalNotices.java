// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.membership.Generations;
import io.jangada.raftnode.membership.Standing;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides for which groups a peer's report of a removal holds. An application may destroy its data on such a report, so a doubtful one
 * does not count. Thread-safe: concurrent collections.
 *
 * <p>A refused connection names no group. It only says that the peer has removed this member from the groups that it ran then.
 */
final class RemovalNotices {
    private final HostParts host;
    private final Map<Long, RunningNode<?>> groups;
    private final Set<Long> refusing = ConcurrentHashMap.newKeySet();

    /** @param groups a thread-safe view of the host's groups */
    RemovalNotices(HostParts host, Map<Long, RunningNode<?>> groups) {
        this.host = host;
        this.groups = groups;
    }

    /** Handles a {@code Removed} message. It may have been under way while this member was added again. */
    static void receive(RunningNode<?> node, long peer, PeerMessage.Removed notice) {
        Standing standing = node.votingGroup().parts().standing();
        long known = standing.electorate().index();
        boolean isOutdated = known == 0 || (notice.index() != 0 && notice.index() < known);
        if (standing.isRemoved() || !isOutdated) {
            node.removedBy(peer);
        }
    }

    /** Records that {@code peer} talks to this member. */
    void heard(long peer) {
        refusing.remove(peer);
    }

    /** Handles the refusal of a connection by {@code peer}. */
    void refusedBy(long peer) {
        refusing.add(peer);
        if (host.peers().isShared()) {
            host.nodeLoop().execute(() -> groups.values().stream()
                    .filter(node -> isShutOut(node.votingGroup().parts(), peer))
                    .forEach(node -> node.removedBy(peer)));
        } else { // The peer need not be a known member: it may have joined after the removal.
            groups.values().forEach(node -> node.removedBy(peer));
        }
    }

    /*
     * If the group has committed an entry, a quorum has run it. If every quorum has a refusing member, one of those has run this group.
     * That member may only lag, unless the leader has given this member up too.
     */
    private boolean isShutOut(GroupParts group, long peer) {
        Standing standing = group.standing();
        return (standing.isRemoved()
                || ((standing.leader() == 0 || refusing.contains(standing.leader()))
                        && Generations.isPastStart(group.durable())
                        && !standing.isMajority(voter -> !refusing.contains(voter))))
                && group.members().contains(peer);
    }
}
