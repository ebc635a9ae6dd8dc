// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.faults;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Size;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.Witnesses;
import io.jangada.simulation.internal.world.World;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Causes the faults that the scenario allows, one after the other, and repairs each after a while. A member loses forced
 * data only while no other member recovers from a loss. So an intact copy of all committed data always remains.
 */
public final class Nemesis {
    /** The rare points for the kinds of partitions in {@link #partition}. */
    private static final List<RarePoints.Point> PARTITIONS = List.of(
            RarePoints.Point.PARTITION_OF_ALL,
            RarePoints.Point.PARTITION_FROM_ONE, RarePoints.Point.PARTITION_TO_ONE,
            RarePoints.Point.PARTITION_WITH_A_BRIDGE);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final int LOOKS_MAX = 200;
    /** The minimum time of a suspension. */
    private static final Duration SUSPENDED_MIN = Duration.ofMillis(50);

    private final World world;
    private final Chance chance;
    private final DiskDamage damage;
    private final List<Fault> faults;
    private final LeaderFaults leaderFaults;
    private final MemberChanges changes;
    private final Upgrades upgrades;
    private final Flaps flaps;
    /**
     * The members that have lost data before. A second loss may destroy the member's record of the first (recovery.md). Older copies
     * of the other members' disks may still know the run that it lost first, so the second loss drops those copies.
     */
    private final Set<Long> haveLost = new HashSet<>();
    private boolean over;

    public Nemesis(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "nemesis");
        damage = new DiskDamage(world.trace(), chance);
        faults = List.copyOf(world.scenario().faults());
        leaderFaults = new LeaderFaults(world, chance, this::rollBack);
        changes = new MemberChanges(world, chance);
        upgrades = new Upgrades(world);
        flaps = new Flaps(world);
    }

    /** Adds the scenario's missing voters and its learners, and begins with the faults. */
    public void begin() {
        changes.grow();
        flaps.begin();
        for (int i = 0; i < world.scenario().count(Size.LEARNERS); i++) {
            world.later(Duration.ofSeconds(2L + i), changes::addLearner);
        }
        if (!faults.isEmpty()) {
            next();
        }
    }

    /** Repairs everything and causes no more faults. */
    public void end() {
        over = true;
        leaderFaults.end();
        upgrades.end();
        changes.end();
        flaps.end();
        world.trace().tell("the world is at peace");
        world.wires().healForGood();
        world.forcesTake(0, Duration.ZERO);
        world.diskCalls().end();
        for (Seat seat : world.present()) {
            seat.disk().capacityBytes(Long.MAX_VALUE);
            seat.trouble().end();
            seat.process().ifPresent(process -> process.loops().wake());
            world.start(seat);
        }
    }

    private void next() {
        Duration calm = world.scenario().calm();
        world.later(chance.span(World.SHORT, calm.multipliedBy(4)), () -> {
            if (!over) {
                strike(chance.oneOf(faults));
                next();
            }
        });
    }

    private void strike(Fault fault) {
        switch (fault) {
            case CRASH -> someone(fault, this::crash);
            case KILL -> {
                if (world.failovers().applies() && chance.once(2)) {
                    world.failovers().atNextWrite(this::kill);
                } else {
                    kill();
                }
            }
            case PAUSE -> someone(fault, this::pause);
            case SUSPEND -> someone(fault, this::suspend);
            case PARTITION -> partition();
            case SLOW_DISK -> someone(fault, this::slow);
            case FAILED_DISK -> someone(fault, this::failDisk);
            case FULL_DISK -> someone(fault, this::fill);
            case DAMAGE -> lose(fault, seat -> damage.change(seat.disk()));
            case WIPE -> lose(fault, Seat::wipe);
            case ROLL_BACK -> rollBack();
            case RELAPSE -> relapse();
            case MEMBERSHIP -> changes.change();
            case TRANSFER -> leaderFaults.transfer();
            case CHURN -> leaderFaults.begin();
            case UPGRADE -> upgrades.begin();
            case LOST_WRITE ->
                loseUnseen(fault, seat -> damage.loseWrites(seat.disk()), _ -> true);
            case MISDIRECTED_WRITE ->
                loseUnseen(fault, seat -> damage.misdirectWrites(seat.disk()), _ -> true);
            case LOST_FILE -> loseUnseen(fault,
                    seat -> damage.loseFile(seat.disk(), seat.olderDisk()), _ -> true);
            case READ_ERROR -> failReads(fault);
            case DELAY -> someone(fault, this::crawl);
            case LOSS, REPLAY, DRIFT -> {
            }
        }
    }

    private void kill() {
        if (!over) {
            someone(Fault.KILL, seat -> {
                world.kill(seat);
                comeBack(seat);
            });
        }
    }

    public interface Blow {
        void strike(Seat seat);
    }

    private void someone(Fault fault, Blow blow) {
        List<Seat> running = world.running();
        if (!running.isEmpty()) {
            Seat anyone = chance.oneOf(running);
            boolean wantsLeader = chance.once(3);
            Seat seat = world.leader().filter(_ -> wantsLeader)
                    .map(leader -> world.seats().get(leader.id())).orElse(anyone);
            world.marks().see(fault, target(seat));
            blow.strike(seat);
        }
    }

    /** Returns the role of {@code seat} in the leader's configuration. Without a leader, every member counts as a follower. */
    private RarePoints.Target target(Seat seat) {
        return world.leader().map(leader -> {
            if (leader.id() == seat.id()) {
                return RarePoints.Target.LEADER;
            }
            return confState(leader).learners().contains(seat.id())
                    ? RarePoints.Target.LEARNER
                    : RarePoints.Target.FOLLOWER;
        }).orElse(RarePoints.Target.FOLLOWER);
    }

    private static ConfState confState(ServerProcess leader) {
        return leader.node().status().confState();
    }

    private boolean isJoint() {
        return world.leader().filter(leader -> confState(leader).isJoint()).isPresent();
    }

    private void comeBack(Seat seat) {
        world.later(chance.span(World.SHORT, World.LONG), () -> world.start(seat));
    }

    /** Delays all messages to or from a member by about the length of an election. */
    private void crawl(Seat seat) {
        int timeoutMillis = (int) Scenarios.electionTimeout(world.scenario()).toMillis();
        Duration by = Duration.ofMillis(chance.once(2)
                ? chance.between(timeoutMillis / 2, timeoutMillis)
                : chance.between(timeoutMillis / 4, 3 * timeoutMillis));
        boolean comes = chance.once(2);
        world.trace().tell((comes ? "to" : "from") + " member " + seat.id()
                + " all takes " + by.toMillis() + " ms more");
        world.wires().crawl(seat.id(), comes, by);
        world.later(chance.span(World.SHORT, World.LONG),
                () -> world.wires().crawl(0, comes, Duration.ZERO));
    }

    private void crash(Seat seat) {
        if (isJoint()) {
            world.marks().see(RarePoints.Point.CRASH_WHILE_JOINT);
        }
        if (chance.once(3)) { // In the middle of a write.
            seat.disk().crashAt(seat.disk().operations() + chance.between(1, 20));
            world.later(Duration.ofMillis(chance.between(1, 200)),
                    () -> world.crashAndComeBack(seat));
        } else {
            world.crashAndComeBack(seat);
        }
    }

    private void pause(Seat seat) {
        ServerProcess process = seat.process().orElseThrow();
        if (chance.once(3)) {
            MemberLoops.Loop one = chance.oneOf(process.loops().all());
            world.trace().tell(one + " stands still");
            process.loops().pause(one);
        } else {
            world.trace().tell("member " + seat.id() + " stands still");
            process.loops().pause();
        }
        repairAfter(chance.span(World.SHORT, World.LONG), () -> {
            world.trace().tell("member " + seat.id() + " goes on");
            process.loops().wake();
        });
    }

    /* Leaves the repair out if the faults have ended meanwhile. It is done then, and would now cut an Outage short. */
    private void repairAfter(Duration span, Runnable repair) {
        world.later(span, () -> {
            if (!over) {
                repair.run();
            }
        });
    }

    /** Suspends a machine. Messages to it either wait until it wakes up, or are lost because its links are cut. */
    private void suspend(Seat seat) {
        MemberLoops loops = seat.process().orElseThrow().loops();
        boolean loses = chance.once(2);
        world.trace().tell("the machine of member " + seat.id() + " is suspended"
                + (loses ? " and cut off" : ""));
        if (loses) {
            world.present().stream().filter(other -> other != seat)
                    .forEach(other -> world.wires().part(seat.id(), other.id()));
        }
        loops.suspend();
        repairAfter(chance.span(SUSPENDED_MIN, World.LONG), () -> {
            world.trace().tell("the machine of member " + seat.id() + " wakes up");
            loops.wake();
            if (loses) {
                world.later(chance.span(World.SHORT, Duration.ofSeconds(1)), world.wires()::heal);
            }
        });
    }

    private void partition() {
        List<Seat> present = world.present();
        Seat one = chance.oneOf(present);
        Seat bridge = chance.oneOf(present);
        int kind = chance.between(0, 3);
        world.trace().tell("links are cut around " + one.id() + ", kind " + kind);
        world.marks().see(PARTITIONS.get(kind));
        if (isJoint()) {
            world.marks().see(RarePoints.Point.PARTITION_WHILE_JOINT);
        }
        for (Seat other : present) {
            if (other == one) {
                continue;
            }
            if (kind == 0 || kind == 1) {
                world.wires().cut(one.id(), other.id());
            }
            if (kind == 0 || kind == 2) {
                world.wires().cut(other.id(), one.id());
            }
            if (kind == 3 && other != bridge) {
                // Every member but the bridge reaches only half of the others.
                present.stream()
                        .filter(third -> third != bridge && third.id() % 2 != other.id() % 2)
                        .forEach(third -> world.wires().cut(third.id(), other.id()));
            }
        }
        world.later(chance.span(World.SHORT, World.LONG), () -> {
            world.trace().tell("links are whole");
            world.wires().heal();
        });
    }

    private void slow(Seat seat) {
        Duration span = chance.span(Duration.ofMillis(1), Duration.ofSeconds(2));
        world.trace().tell("forces of member " + seat.id() + " take " + span);
        world.forcesTake(seat.id(), span);
        world.later(chance.span(World.SHORT, World.LONG), () -> world.forcesTake(0, Duration.ZERO));
        if (faults.contains(Fault.CRASH) && chance.once(3)) { // Perhaps in the middle of a force.
            world.later(chance.span(World.SHORT, span), () -> world.crashAndComeBack(seat));
        }
    }

    private void failDisk(Seat seat) {
        world.trace().tell("the disk of member " + seat.id() + " fails");
        seat.noteDiskFault();
        switch (chance.between(0, 3)) {
            case 0 -> seat.disk().failForces(chance.between(1, 2));
            case 1 -> seat.disk().failWrites(chance.between(1, 2));
            default -> seat.trouble().fail();
        }
    }

    private void fill(Seat seat) {
        world.trace().tell("the disk of member " + seat.id() + " is full");
        seat.noteDiskFault();
        MemoryDisk disk = seat.disk();
        if (chance.once(2)) {
            disk.capacityBytes(1);
        } else {
            seat.trouble().fill();
        }
        world.later(chance.span(World.SHORT, World.LONG), () -> {
            disk.capacityBytes(Long.MAX_VALUE);
            seat.trouble().makeRoom();
        });
    }

    /** Removes forced data from a disk, if an intact copy of everything remains. */
    private void lose(Fault fault, Blow blow) {
        lose(fault, blow, _ -> true);
    }

    /** As {@link #lose(Fault, Blow)}, for a member that {@code whom} accepts. */
    public void lose(Fault fault, Blow blow, Predicate<Seat> whom) {
        List<Seat> members = world.present();
        boolean may = !changes.isOpen() && members.stream().noneMatch(Seat::isRecovering)
                && world.shards().mayLoseADisk()
                && world.leader()
                        .filter(leads -> confState(leads).voters().size() >= 3
                                && !confState(leads).isJoint())
                        .isPresent();
        List<Seat> candidates = members.stream().filter(whom).toList();
        if (may && !candidates.isEmpty()) {
            Seat seat = chance.oneOf(candidates);
            if (seat.members().size() == 1) {
                // Its configuration names no peer, so on an empty disk it would begin a cluster alone.
                return;
            }
            if (!Witnesses.allKnow(world, confState(world.leader().orElseThrow()).voters(),
                    seat.id())) {
                return;
            }
            world.marks().see(fault, target(seat));
            if (!haveLost.add(seat.id())) {
                members.stream().filter(other -> other != seat).forEach(Seat::dropCopies);
            }
            world.crashForLoss(seat, fault);
            seat.disk().faults(DiskFaults.NONE); // Calls fail again from the next start on.
            blow.strike(seat);
            comeBack(seat);
            if (faults.contains(Fault.RELAPSE)) {
                copyUnderRepair(seat, LOOKS_MAX);
            }
        }
    }

    /**
     * Copies the disk while it records its loss, at best once the leader has made the member a learner. The record ends as soon as the
     * member applies that demotion.
     */
    private void copyUnderRepair(Seat seat, int looks) {
        if (looks > 0 && seat.isRecovering()) {
            boolean isCopied = seat.process().isPresent() && Witnesses.isLossStored(seat);
            if (isCopied) {
                seat.copyOfALoss();
            }
            if (!isCopied || !isLearner(seat)) {
                world.later(LOOK, () -> copyUnderRepair(seat, looks - 1));
            }
        }
    }

    /**
     * Like {@link #lose}, for a loss that leaves no sign on the disk, such as that of the last writes. Only a peer that saw
     * the lost promises can reveal it (recovery.md). So this fault happens only while all members have the leader's term and have
     * applied its whole log.
     */
    private void loseUnseen(Fault fault, Blow blow, Predicate<Seat> whom) {
        Optional<RaftStatus> leader = world.leader().map(leads -> leads.node().status());
        boolean areEqual = leader.isPresent() && world.present().stream()
                .allMatch(seat -> seat.process().map(process -> process.node().status())
                        .filter(status -> status.term() == leader.get().term()
                                && status.leader() == leader.get().leader()
                                && status.last().equals(leader.get().last())
                                && status.applied() == leader.get().last().index())
                        .isPresent());
        if (areEqual && world.shards().areSettled()) {
            lose(fault, blow, whom);
        }
    }

    /**
     * Makes a sector unreadable for good, or makes a single read fail while the process runs or starts. Only the unreadable
     * sector counts as a loss of data.
     */
    private void failReads(Fault fault) {
        switch (chance.between(0, 2)) {
            case 0 -> lose(fault, seat -> damage.breakSectors(seat.disk()));
            case 1 -> someone(fault, this::failRead);
            default -> someone(fault, seat -> {
                world.kill(seat);
                failRead(seat);
                comeBack(seat);
            });
        }
    }

    private void failRead(Seat seat) {
        world.trace().tell("the disk of member " + seat.id() + " fails a read");
        seat.noteDiskFault();
        seat.disk().failReads(1);
    }

    private void rollBack() {
        Seat seat = chance.oneOf(world.present());
        if (seat.hasCopy() && chance.once(2)) {
            if (seat.hasCopyOfAnEarlierRun()) {
                lose(Fault.ROLL_BACK, Seat::rollBack, Seat::hasCopyOfAnEarlierRun);
            } else {
                loseUnseen(Fault.ROLL_BACK, Seat::rollBack, Seat::hasCopy);
            }
        } else {
            seat.copy();
        }
    }

    private void rollBack(Seat seat) {
        if (!over && seat.hasCopyOfAnEarlierRun()) {
            lose(Fault.ROLL_BACK, Seat::rollBack, one -> one == seat);
        }
    }

    private void relapse() {
        lose(Fault.ROLL_BACK, seat -> {
            seat.relapse();
            world.invariants().relapsed(seat.id());
        }, Seat::hasCopyOfALoss);
    }

    private boolean isLearner(Seat seat) {
        return world.leader().filter(leads -> confState(leads).learners().contains(seat.id()))
                .isPresent();
    }
}
