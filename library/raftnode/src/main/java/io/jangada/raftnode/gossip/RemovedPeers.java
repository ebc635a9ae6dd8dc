// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.HostParts;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Tells peers that they were removed. A member that was down at that moment does not know it.
 *
 * <p>Nobody keeps a list of removed members. But a peer that has some of a group's log was a member once, and the change that made it one
 * was committed before. A linearizable read sees that change and all later ones: if the peer is no member then, it was removed. Without the
 * read, this member could lag behind the change that adds the peer. Belongs to the node loop.
 */
final class RemovedPeers {
    private final HostParts host;
    private final Collection<GossipGroup> groups;

    RemovedPeers(HostParts host, Collection<GossipGroup> groups) {
        this.host = host;
        this.groups = groups;
    }

    /** {@code peer} has logs of these groups, up to these entries; {@code reply} answers it. */
    void look(long peer, Map<Long, EntryId> logs, Consumer<Bytes> reply) {
        if (!hasAll(logs)) {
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

    /* The log of a member that was removed ends before the removal. If it is longer than the log here, this member lags, or has begun alone
     * on an empty directory: it cannot say who was removed. */
    private boolean hasAll(Map<Long, EntryId> logs) {
        return groups.stream()
                .allMatch(group -> logs.getOrDefault(group.id(), EntryId.ZERO).index() <= group
                        .parts().storage().lastIndex());
    }

    /* The network turns away a peer that is in no group any more, and so tells it. */
    private void tell(long peer, Map<Long, CompletableFuture<Boolean>> removals,
            Consumer<Bytes> reply) {
        boolean isGone = removals.values().stream().allMatch(CompletableFuture::join)
                && groups.stream().noneMatch(group -> group.parts().members().contains(peer));
        if (isGone) {
            host.peers().partFrom(peer);
            return;
        }
        removals.forEach((group, isRemoved) -> {
            if (isRemoved.join()) {
                reply.accept(new RemovalNote(group).encode());
            }
        });
    }
}
