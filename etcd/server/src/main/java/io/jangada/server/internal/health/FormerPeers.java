// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.TcpInquiry.Reply;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.Roster;
import io.jangada.server.internal.cluster.Origin;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Looks for members of the old cluster after {@code --force-new-cluster}. Other clusters meet such members in a handshake, but a forced
 * member has removed its peers, and no longer dials them. It asks the question of a joining member, which changes nothing at the other end.
 *
 * <p>Belongs to the server loop.
 */
public final class FormerPeers {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private final EventLoop loop;
    private final long clusterId;
    private final Supplier<Origin> origin;
    private final Function<HostPort, CompletableFuture<Reply>> inquiry;
    private final Map<String, Origin> rivals = new HashMap<>();

    /**
     * Asks nobody before {@link #watch}.
     *
     * @param origin this member's current origin
     * @param inquiry asks a peer port without blocking; its future fails if no reply comes in time
     */
    public FormerPeers(EventLoop loop, long clusterId, Supplier<Origin> origin,
            Function<HostPort, CompletableFuture<Reply>> inquiry) {
        this.loop = loop;
        this.clusterId = clusterId;
        this.origin = origin;
        this.inquiry = inquiry;
    }

    /** If the cluster was forced, asks each address until a member of this origin, or of another cluster ID, replies there. Any thread. */
    public void watch(Collection<HostPort> addresses) {
        if (origin.get().isForced()) {
            addresses.forEach(address -> loop.execute(() -> ask(address)));
        }
    }

    /** The facts of a member whose log has the ID {@code history}. */
    OriginFacts facts(long history) {
        return new OriginFacts(origin.get().inHistory(history), rivals);
    }

    private void ask(HostPort address) {
        var _ = inquiry.apply(address).thenApply(Optional::of)
                .exceptionally(_ -> Optional.empty())
                .thenAcceptAsync(reply -> ended(address, reply.flatMap(Occupant::of)), loop);
    }

    private void ended(HostPort address, Optional<Occupant> occupant) {
        rivals.remove(address.toString());
        if (occupant.isPresent()) {
            Occupant found = occupant.get();
            if (found.clusterId() != clusterId || origin.get().union(found.origin()).isPresent()) {
                return;
            }
            rivals.put(address.toString(), found.origin());
        }
        loop.schedule(() -> ask(address), INTERVAL.toNanos());
    }

    /** The member that runs at an address. */
    private record Occupant(long clusterId, Origin origin) {
        /** Empty if the reply is unreadable, or the member may still join either side. */
        static Optional<Occupant> of(Reply reply) {
            return Roster.decode(reply.answer()).flatMap(roster -> Origin.decode(reply.credential())
                    .filter(theirs -> !theirs.isUndecided())
                    .map(theirs -> new Occupant(roster.clusterId(), theirs)));
        }
    }
}
