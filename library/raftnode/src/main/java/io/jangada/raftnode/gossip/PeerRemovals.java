// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.protocol.internal.PeerMessage;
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
    private final Map<Long, GossipGroup> groups;

    PeerRemovals(HostParts host, Map<Long, GossipGroup> groups) {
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
        if (knownTicks < WAIT_TICKS) {
            return;
        }
        new TreeMap<>(logs).forEach((id, log) -> {
            GossipGroup group = groups.get(id);
            if (group != null && !group.parts().members().contains(peer)
                    && canJudge(group, peer, log)) {
                CompletableFuture<?> unusedEnd = group.wasRemoved().apply(peer)
                        .thenAccept(isRemoved -> {
                            if (isRemoved) {
                                host.nodeLoop().execute(() -> tell(peer, group, reply));
                            }
                        });
            }
        });
    }

    /*
     * Until the peer has answered, this member cannot rule out that it has itself begun anew on an emptied directory. And a removed member
     * gets no more entries. So if the peer is ahead, this member lags or has begun alone, and cannot tell who was removed.
     */
    private static boolean canJudge(GossipGroup group, long peer, EntryId log) {
        return log.index() > 0 && group.parts().fence().isOwn(log.term())
                && group.voting().votingRight().hasAnswerOf(peer)
                && log.index() <= group.parts().storage().lastIndex();
    }

    /* The message comes first: a refusal names no group, so a peer with several groups may doubt it. */
    private void tell(long peer, GossipGroup group, Consumer<PeerMessage> reply) {
        if (!group.parts().members().contains(peer)) {
            reply.accept(new PeerMessage.Removed(group.id(),
                    group.parts().standing().electorate().index()));
            host.peers().maybeRefuse(peer);
        }
    }
}
