// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.faults;

import io.jangada.simulation.Fault;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes the leader's links flap, for one seed in three. They break and come back within half a
 * tick, and a minority of each group may get a false report that the leader is gone. Neither is a
 * reason for an election (ADR 17). With {@link Fault#PARTITION}, a majority may get that report
 * too, while the leader goes on serving reads.
 */
public final class Flaps {
    private static final Duration QUICK = Duration.ofNanos(100_000);
    private static final int TIMEOUTS_APART_MAX = 12;

    private final World world;
    private final Chance chance;
    private boolean over;

    public Flaps(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "flaps");
    }

    void begin() {
        if (chance.once(3)) {
            next();
        }
    }

    void end() {
        over = true;
    }

    /*
     * Schedules the next flap, at least an election timeout from now. Heartbeats must correct one
     * minority's false report before another minority gets one.
     */
    private void next() {
        Duration timeout = Scenarios.electionTimeout(world.scenario());
        world.later(chance.span(timeout, timeout.multipliedBy(TIMEOUTS_APART_MAX)), () -> {
            if (!over) {
                world.leader().ifPresent(this::flap);
                next();
            }
        });
    }

    private void flap(ServerProcess leader) {
        world.failovers().disturbed();
        List<Long> followers = world.running().stream().map(Seat::id)
                .filter(id -> id != leader.id()).toList();
        if (world.scenario().faults().contains(Fault.PARTITION) && chance.once(3)) {
            deceiveAll(leader.id(), followers);
            return;
        }
        world.trace().tell("the links of member " + leader.id() + " flap");
        world.marks().see(RarePoints.Point.LINKS_FLAP);
        int deceivedMax = chance.between(0, leader.node().status().confState().voters().size() / 2);
        Set<Long> deceived = new HashSet<>();
        for (long follower : followers) {
            Duration span = chance.span(QUICK, Scenarios.tick(world.scenario()).dividedBy(2));
            world.wires().flap(follower, leader.id(), span);
            if (chance.once(2)) {
                world.wires().flap(leader.id(), follower, span);
            }
            if (chance.once(2) && deceived.size() < deceivedMax) {
                deceive(follower, leader.id(), deceived);
            }
        }
    }

    /**
     * Tells {@code follower} that {@code leader} is gone, and adds it to {@code deceived}. The
     * report reaches all groups of the host. So it is left out if a shard's majority would have it.
     */
    public void deceive(long follower, long leader, Set<Long> deceived) {
        deceived.add(follower);
        if (world.shards().all().stream()
                .anyMatch(shard -> shard.placement().isMajority(deceived))) {
            deceived.remove(follower);
            return;
        }
        world.marks().see(RarePoints.Point.MINORITY_HEARS_A_FALSE_GONE);
        world.wires().reportGone(follower, leader);
    }

    /**
     * Tells all followers that the leader is gone. This imitates a firewall that resets
     * connections, and may then block them for a while.
     */
    private void deceiveAll(long leader, List<Long> followers) {
        boolean cuts = chance.once(2);
        world.trace().tell("all hear that member " + leader + " is gone"
                + (cuts ? ", and it is cut off" : ""));
        world.marks().see(RarePoints.Point.ALL_HEAR_A_FALSE_GONE);
        for (long follower : followers) {
            if (cuts) {
                world.wires().part(leader, follower);
            }
            world.wires().reportGone(follower, leader);
        }
        if (cuts) {
            world.later(chance.span(World.SHORT, World.LONG), world.wires()::heal);
        }
    }
}
