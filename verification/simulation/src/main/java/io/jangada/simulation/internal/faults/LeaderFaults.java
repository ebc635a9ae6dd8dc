// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.faults;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.TransferResult;
import io.jangada.simulation.Fault;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Causes faults that aim at leaders: cuts off one leader after the other at critical moments, and
 * requests transfers of leadership.
 */
final class LeaderFaults {
    /** The maximum number of leaders that are cut off in a row. */
    private static final int ROUNDS_MAX = 8;
    private static final int ADDED_ENTRIES_MAX = 30;
    private static final long NO_LEASE = 1;
    private static final Duration ROUND_TRIP = Duration.ofMillis(5);

    private final World world;
    private final Chance chance;
    private final Set<Fault> faults;
    private final Duration timeout;
    private final Consumer<Seat> rollBack;
    /** The only member that new leaders can reach; null if they reach all. */
    private @Nullable Seat onlyReachable;
    /**
     * The member whose disk is replaced by a copy once there is a new leader; null if there is
     * none.
     */
    private @Nullable Seat awaitsRollBack;
    private boolean over;

    /**
     * @param rollBack replaces a disk by an older copy, if an intact copy of all data remains
     *     elsewhere
     */
    LeaderFaults(World world, Chance chance, Consumer<Seat> rollBack) {
        this.world = world;
        this.chance = chance;
        this.rollBack = rollBack;
        faults = world.scenario().faults();
        timeout = Scenarios.electionTimeout(world.scenario());
        world.whenLeads(this::leads);
        world.whenJoint(this::joint);
    }

    /** Stops causing faults. */
    void end() {
        over = true;
        onlyReachable = null;
    }

    /** Starts one of three attacks on leaders. */
    void begin() {
        if (chance.once(3)) {
            reachOnlyOne();
        } else if (faults.contains(Fault.ROLL_BACK) && chance.once(2)) {
            world.leader().map(leader -> world.seats().get(leader.id()))
                    .ifPresent(this::isolateAndRollBack);
        } else {
            cutOffLeaders(chance.between(1, ROUNDS_MAX));
        }
    }

    /*
     * Cuts off several leaders in a row. Each comes back with entries that few or no other members
     * have. Its successor has had little time to replace them.
     */
    private void cutOffLeaders(int rounds) {
        world.wires().heal();
        Optional<ServerProcess> leader = world.leader();
        if (over || rounds == 0 || leader.isEmpty()) {
            return;
        }
        long id = leader.get().id();
        addEntries(leader.get());
        List<Seat> others = new ArrayList<>(world.present());
        List<Seat> deposed = others.stream().filter(seat -> seat.id() == id).toList();
        others.removeAll(deposed);
        int kept = chance.between(0, Math.max(0, (others.size() - 1) / 2));
        world.trace().tell("leader " + id + " is cut off from all but " + kept);
        world.marks().see(RarePoints.Point.LEADER_CUT_OFF);
        while (others.size() > kept) {
            Seat other = chance.oneOf(others);
            others.remove(other);
            world.wires().part(id, other.id());
        }
        world.later(timeout.plus(chance.span(World.SHORT, timeout.multipliedBy(3))),
                () -> {
                    // The copy contains entries that the next leader will replace.
                    if (faults.contains(Fault.ROLL_BACK)) {
                        deposed.forEach(Seat::copy);
                    }
                    cutOffLeaders(rounds - 1);
                    if (faults.contains(Fault.CRASH) && chance.once(3)) {
                        world.later(chance.span(World.SHORT, timeout),
                                () -> deposed.forEach(world::crashAndComeBack));
                    }
                });
    }

    /**
     * Isolates a leader with new entries and copies its disk. The next leader replaces these
     * entries. Soon afterwards the old leader restarts with the copy, when the new leader's log is
     * hardly longer.
     */
    private void isolateAndRollBack(Seat seat) {
        world.trace()
                .tell("leader " + seat.id() + " is alone, and to lose its successor's entries");
        world.wires().heal();
        seat.process().ifPresent(this::addEntries);
        world.present().stream().filter(other -> other != seat)
                .forEach(other -> world.wires().part(seat.id(), other.id()));
        world.later(timeout.dividedBy(2), () -> {
            if (!over) {
                seat.copy();
                world.kill(seat);
                world.later(World.SHORT, () -> world.start(seat));
                awaitsRollBack = seat;
            }
        });
    }

    /**
     * Lets several leaders in a row reach only one member, always the same. In its log, entries of
     * one leader replace those of another, and entries of the first leader may return. All this
     * happens before its disk has written any of them.
     */
    private void reachOnlyOne() {
        if (onlyReachable != null) {
            return;
        }
        Seat chosen = chance.oneOf(world.present());
        onlyReachable = chosen;
        world.trace().tell("leaders reach member " + chosen.id() + " alone");
        if (faults.contains(Fault.SLOW_DISK)) {
            world.forcesTake(chosen.id(), timeout.multipliedBy(chance.between(1, 10)));
        }
        world.leader().ifPresent(leader -> cutOffBut(leader, chosen));
        pauseNowAndThen(chosen);
        world.later(timeout.multipliedBy(chance.between(3, 3 * ROUNDS_MAX)), () -> {
            onlyReachable = null;
            world.trace().tell("leaders reach all");
            world.forcesTake(0, Duration.ZERO);
            world.wires().heal();
        });
    }

    /**
     * Pauses the Raft loop of the member again and again. After each pause it processes messages
     * from leaders and results from its disk at the same time.
     */
    private void pauseNowAndThen(Seat seat) {
        if (seat == onlyReachable) {
            seat.process().map(ServerProcess::loops).ifPresent(
                    loops -> loops.find("raft-node").ifPresent(loops::pause));
            world.later(chance.span(World.SHORT, timeout), () -> {
                if (!over) {
                    seat.process().ifPresent(process -> process.loops().wake());
                }
                world.later(chance.span(World.SHORT, timeout), () -> pauseNowAndThen(seat));
            });
        }
    }

    private void cutOffBut(ServerProcess leader, Seat kept) {
        world.wires().heal();
        if (leader.id() != kept.id()) {
            world.marks().see(RarePoints.Point.LEADER_CUT_OFF);
            for (Seat other : world.present()) {
                if (other.id() != leader.id() && other != kept) {
                    world.wires().part(leader.id(), other.id());
                }
            }
        }
    }

    /** Proposes commands without effect to a leader, so that it has entries that others lack. */
    private void addEntries(ServerProcess leader) {
        Bytes nothing = Bytes.wrap(InternalRaftRequest.newBuilder()
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(NO_LEASE)).build()
                .toByteArray());
        for (int i = chance.between(0, ADDED_ENTRIES_MAX); i > 0; i--) {
            var _ = leader.node().propose(nothing);
        }
        changeMembersAtOnce(leader);
    }

    private void leads(ServerProcess leader) {
        Seat kept = onlyReachable;
        if (kept != null && !over) {
            cutOffBut(leader, kept);
        }
        Seat back = awaitsRollBack;
        if (back != null && back.id() != leader.id() && !over) {
            awaitsRollBack = null;
            world.wires().heal();
            world.later(chance.span(World.SHORT, World.SHORT.multipliedBy(20)),
                    () -> rollBack.accept(back));
        }
        changeMembersAtOnce(leader);
    }

    /** Requests a change of membership that changes nothing, as soon as a member leads. */
    private void changeMembersAtOnce(ServerProcess leader) {
        if (!over && faults.contains(Fault.CHURN) && faults.contains(Fault.MEMBERSHIP)
                && chance.once(2)) {
            var _ = leader.node().changeMembership(new ConfChange.V2(
                    ConfChangeTransition.AUTO,
                    List.of(new ConfChangeSingle(ConfChangeType.UPDATE_NODE, leader.id())),
                    Bytes.EMPTY));
        }
    }

    /*
     * Cuts links while a configuration is joint. Some other members may already know of the joint
     * configuration, but none has the entry that leaves it.
     */
    private void joint(ServerProcess leader) {
        if (over || !faults.contains(Fault.CHURN)) {
            return;
        }
        if (chance.once(2)) {
            world.later(Duration.ZERO, () -> isolateOneHalf(leader));
        } else if (chance.once(2)) {
            world.later(chance.span(Duration.ZERO, ROUND_TRIP), () -> {
                seeIfJoint(leader);
                cutOffLeaders(1);
            });
        }
    }

    private void seeIfJoint(ServerProcess leader) {
        if (leader.node().status().confState().isJoint()) {
            world.marks().see(RarePoints.Point.PARTITION_WHILE_JOINT);
        }
    }

    /**
     * Partitions a joint configuration. The leader's side gets a majority of one voter set, and as
     * few members of the other set as possible.
     */
    private void isolateOneHalf(ServerProcess leader) {
        ConfState joint = leader.node().status().confState();
        if (over || !joint.isJoint()) {
            return;
        }
        seeIfJoint(leader);
        boolean isIncoming = chance.once(2);
        List<Long> half = isIncoming ? joint.voters() : joint.votersOutgoing();
        List<Long> otherHalf = isIncoming ? joint.votersOutgoing() : joint.voters();
        Set<Long> alone = half.stream()
                .sorted(Comparator.comparing((Long id) -> id != leader.id())
                        .thenComparing(otherHalf::contains))
                .limit(half.size() / 2 + 1L).collect(Collectors.toCollection(TreeSet::new));
        world.trace().tell("members " + alone + " are alone, of " + joint);
        world.wires().heal();
        List<Seat> others = world.present().stream().filter(seat -> !alone.contains(seat.id()))
                .toList();
        alone.forEach(id -> others.forEach(other -> world.wires().part(id, other.id())));
        world.later(timeout.multipliedBy(chance.between(2, 5)), () -> world.wires().heal());
    }

    /**
     * Requests a transfer of leadership. Afterwards the old leader may receive no more messages.
     */
    void transfer() {
        world.leader().ifPresent(leader -> {
            Seat to = chance.oneOf(world.present());
            world.trace().tell("member " + leader.id() + " is to hand over to " + to.id());
            var _ = leader.node().transferLeadership(to.id())
                    .thenAccept(result -> world.marks().see(switch (result) {
                        case TransferResult.Transferred _ -> RarePoints.Point.HANDED_OVER;
                        case TransferResult.Refused _ -> RarePoints.Point.HAND_OVER_REFUSED;
                        case TransferResult.TimedOut _ -> RarePoints.Point.HAND_OVER_TOO_LATE;
                    }));
            if (chance.once(3)) {
                world.later(chance.span(Duration.ZERO, ROUND_TRIP), () -> deafen(leader.id()));
            }
        });
    }

    private void deafen(long id) {
        if (!over) {
            world.trace().tell("member " + id + " hears nobody");
            for (Seat other : world.present()) {
                if (other.id() != id) {
                    world.wires().cut(other.id(), id);
                }
            }
            world.later(chance.span(timeout.dividedBy(2), timeout.multipliedBy(2)),
                    () -> world.wires().heal());
        }
    }
}
