// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Tells peers that they were removed. A member that was down during its removal does not know of it.
 *
 * <p>The group keeps no list of removed members. But a peer that has a part of the group's log was once added by a committed change. A
 * linearizable read sees that change and all later ones. If the peer is no member after the read, it was removed. Without the read, this
 * member might not yet have applied the change that adds the peer. Belongs to the node loop.
 */
final class PeerRemovals {
    /** The ticks of 100 ms before this member judges a peer. If the peer leads a rival group, its heartbeats show that meanwhile. */
    private static final int WAIT_TICKS = 5;

    private final HostParts host;
    private final Collection<GossipGroup> groups;

    PeerRemovals(HostParts host, Collection<GossipGroup> groups) {
        this.host = host;
        this.groups = groups;
    }

    /**
     * Checks whether {@code peer} has the log of a group from which it was removed, and tells it if so.
     *
     * @param knownTicks for how long this member has known the peer
     * @param logs by group, the peer's term and commit index
     */
    void check(long peer, int knownTicks, Map<Long, EntryId> logs, Consumer<PeerMessage> reply) {
        if (knownTicks < WAIT_TICKS || !hasAnswered(peer) || !ownLogsReach(logs)) {
            return;
        }
        Map<Long, CompletableFuture<Boolean>> removals = new TreeMap<>();
        for (GossipGroup group : groups) {
            EntryId log = logs.get(group.id());
            if (log != null && !group.parts().members().contains(peer)) {
                removals.put(group.id(), log.index() > 0
                        ? group.wasRemoved().apply(peer)
                        : CompletableFuture.completedFuture(false));
            }
        }
        if (!removals.isEmpty()) {
            CompletableFuture<?> unusedEnd = CompletableFuture
                    .allOf(removals.values().toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> host.nodeLoop().execute(() -> tell(peer, removals, reply)));
        }
    }

    /* Until the peer has answered, this member cannot rule out that it has itself begun anew on an emptied directory. */
    private boolean hasAnswered(long peer) {
        return groups.stream().allMatch(group -> group.voting().votingRight().hasAnswerOf(peer));
    }

    /*
     * A removed member gets no more entries. So if the peer is ahead, this member lags or has begun alone on an empty directory. It then
     * cannot tell who was removed.
     */
    private boolean ownLogsReach(Map<Long, EntryId> logs) {
        return groups.stream()
                .allMatch(group -> logs.getOrDefault(group.id(), EntryId.ZERO).index() <= group
                        .parts().storage().lastIndex());
    }

    /* A peer that has left all groups needs no message: the network refuses its connections, and gives the removal as the reason. */
    private void tell(long peer, Map<Long, CompletableFuture<Boolean>> removals,
            Consumer<PeerMessage> reply) {
        boolean isGone = removals.values().stream().allMatch(CompletableFuture::join)
                && groups.stream().noneMatch(group -> group.parts().members().contains(peer));
        if (isGone) {
            host.peers().partFrom(peer);
            return;
        }
        removals.forEach((group, isRemoved) -> {
            if (isRemoved.join()) {
                reply.accept(new PeerMessage.Removed(group));
            }
        });
    }
}
