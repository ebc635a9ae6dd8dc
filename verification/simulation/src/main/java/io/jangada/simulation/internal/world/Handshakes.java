// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.server.internal.cluster.Origin;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The handshakes in a restored or forced cluster. As in the server, {@link Origin#meet} decides whether two members connect. Members of this
 * cluster must accept each other. Old members come back now and then, and both sides must refuse (ADR 14).
 */
public final class Handshakes {
    private static final Duration PAUSE_MAX = Duration.ofMillis(200);
    private static final int ANSWER_LOST_ONCE_IN = 5;
    /** An ID that no member has. */
    private static final long NO_FOUNDER = 0;

    private final World world;
    private final List<OldMember> oldMembers;
    private final Chance chance;
    /** The members that have connected to a peer. */
    private final Set<Long> connected = new HashSet<>();

    public Handshakes(World world, List<OldMember> oldMembers) {
        this.world = world;
        this.oldMembers = oldMembers;
        chance = Chance.of(world.scenario().seed(), "handshakes");
    }

    /** Schedules the first round of attempts. Each round schedules the next one. */
    public void begin() {
        world.later(chance.span(World.SHORT, PAUSE_MAX), () -> {
            List<Seat> running = world.running();
            for (Seat dialer : running) {
                running.stream().filter(other -> isDue(dialer, other))
                        .forEach(other -> dial(dialer, other));
            }
            if (!running.isEmpty()) {
                comeBack(chance.oneOf(oldMembers), chance.oneOf(running));
            }
            begin();
        });
    }

    /*
     * Decides whether the two members attempt a handshake now. A real server with an empty
     * directory asks all members for the origin before it starts. So a member with an undecided
     * origin waits for a peer that knows a majority of the founders.
     */
    private boolean isDue(Seat dialer, Seat acceptor) {
        return world.wires().awaitsHandshake(dialer.id(), acceptor.id())
                && mayLearnFrom(dialer, acceptor) && mayLearnFrom(acceptor, dialer)
                && chance.once(2);
    }

    private static boolean mayLearnFrom(Seat seat, Seat peer) {
        return !seat.origin().isUndecided() || knowsAMajority(peer);
    }

    /* Only then would a member connect that adds no number itself. */
    private static boolean knowsAMajority(Seat seat) {
        return !seat.origin().isUndecided() && Origin.UNDECIDED.meet(NO_FOUNDER, seat.id(),
                seat.origin(), 1) instanceof Origin.Agreed;
    }

    private void dial(Seat dialer, Seat acceptor) {
        boolean isAccepted = meet(acceptor, dialer);
        if (!chance.once(ANSWER_LOST_ONCE_IN) && meet(dialer, acceptor) && isAccepted) {
            connected.addAll(List.of(dialer.id(), acceptor.id()));
            world.wires().admit(dialer.id(), acceptor.id());
        }
    }

    /** {@code seat} receives the origin of {@code peer}. Returns whether it would connect. */
    private boolean meet(Seat seat, Seat peer) {
        Origin.Meeting meeting = seat.origin().meet(seat.id(), peer.id(), peer.origin(),
                chance.below(Long.MAX_VALUE));
        seat.origin(stored(meeting)
                .orElseThrow(() -> new BrokenPromise("members of one cluster accept each other",
                        "member " + seat.id() + " says " + meeting)));
        if (meeting instanceof Origin.Waiting) {
            world.marks().see(RarePoints.Point.WAITS_FOR_FOUNDERS);
        }
        return meeting instanceof Origin.Agreed;
    }

    private static Optional<Origin> stored(Origin.Meeting meeting) {
        return switch (meeting) {
            case Origin.Agreed(Origin origin) -> Optional.of(origin);
            case Origin.Waiting(Origin origin) -> Optional.of(origin);
            case Origin.Refused _ -> Optional.empty();
            case Origin.Superseded _ -> Optional.empty();
        };
    }

    private void comeBack(OldMember old, Seat seat) {
        if (old.id() == seat.id() || mayJoin(old, seat)) {
            return;
        }
        long random = chance.below(Long.MAX_VALUE);
        Origin.Meeting here = seat.origin().meet(seat.id(), old.id(), old.origin(), random);
        Origin.Meeting there = old.origin().meet(old.id(), seat.id(), seat.origin(), random);
        // The answer Superseded would make the new member stop for good.
        if (stored(here).isPresent() || !(there instanceof Origin.Refused)) {
            throw new BrokenPromise("clusters never mix", "member " + seat.id() + " says " + here
                    + ", and old member " + old.id() + " says " + there);
        }
        world.marks().see(here instanceof Origin.Superseded
                ? RarePoints.Point.OLD_MEMBER_SUPERSEDED
                : RarePoints.Point.OLD_MEMBER_REFUSED);
    }

    /**
     * Whether {@code seat} may legitimately join the cluster of {@code old}. An empty directory
     * belongs to no cluster yet. A restored directory that has never connected has only the backup,
     * so it may join an earlier restore of that backup.
     */
    private boolean mayJoin(OldMember old, Seat seat) {
        return seat.origin().isUndecided() || (old.origin().isNewCluster()
                && seat.members().size() > 1 && !connected.contains(seat.id()));
    }
}
