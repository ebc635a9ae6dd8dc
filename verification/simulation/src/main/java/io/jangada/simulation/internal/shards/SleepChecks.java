// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.shards;

import io.jangada.simulation.Fault;
import io.jangada.simulation.internal.kit.Outage;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.Shard;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Checks after the faults that shards settle and fall asleep by themselves. Then it causes one {@link Outage} at a time, and checks that
 * they wake. A call would wake a group and hide a bug, so a check makes its calls only after it has seen the group act alone.
 */
public final class SleepChecks {
    /** About the time from a proposal to its commit. */
    private static final Duration WRITE = Duration.ofNanos(1_500_000);
    private static final int OUTAGES = 4;
    /** The following bounds count election timeouts. */
    private static final int SILENCE = 5;
    /** One to notice the silent hosts, two checks of the quorum, and one for slow clocks. */
    private static final int STEP_DOWN = 4;
    /** Elections are random, so this bound leaves room for many split votes. */
    private static final int ELECTION = 20;

    /** A shard's leader before an outage. */
    private record Reign(Shard shard, Shard.Running leader, long term) {
        boolean hasSuccessor() {
            return shard.leader().filter(next -> next.node().status().term() > term).isPresent();
        }

        boolean lasts() {
            return leader.node().status().isLeader() && leader.node().status().term() == term;
        }
    }

    private final World world;
    private final ShardCalls calls;
    private final Chance chance;

    public SleepChecks(World world, ShardCalls calls) {
        this.world = world;
        this.calls = calls;
        chance = Chance.of(world.scenario().seed(), "sleep checks");
    }

    /** Checks calls on sleeping shards, and some of the outages that the scenario's faults allow. */
    public void run() {
        awaitSleep();
        checkCalls();
        if (world.scenario().faults().contains(Fault.LOSS)) {
            checkLostMessages();
        }
        List<Outage> outages = new ArrayList<>(Outage.allowedBy(world.scenario().faults()));
        for (int i = 0; i < OUTAGES && !outages.isEmpty() && world.shards().mayLoseADisk(); i++) {
            Outage outage = chance.oneOf(outages);
            outages.remove(outage);
            check(outage);
        }
    }

    /** Checks that every shard settles, and then sends nothing. */
    private void awaitSleep() {
        Predicate<Shard> isSilent = shard -> world.wires().silences().isSilent(shard.group(),
                timeouts(SILENCE));
        await(() -> calls.haveEnded() && world.shards().all().stream()
                .allMatch(isSilent.and(Shard::isSettled)), world.recoveryTime());
        calls.checkEnded();
        for (Shard shard : world.shards().all()) {
            if (!shard.isSettled()) {
                throw shard.broken("groups settle without a call",
                        "has not settled on " + shard.placement().hosts());
            }
            if (!isSilent.test(shard)) {
                throw shard.broken("idle groups are silent", "still sends messages");
            }
            shard.invariants().keep(() -> {
                shard.invariants().settle();
                shard.running().forEach(
                        member -> shard.history().settled(member.id(), member.counter().count()));
            });
        }
    }

    private void checkCalls() {
        List<ServerProcess> processes = world.processes();
        List<Reign> reigns = reigns();
        for (Shard shard : world.shards().all()) {
            if (chance.once(3)) {
                calls.readAhead(shard, chance.oneOf(shard.running()));
            } else {
                calls.call(shard, chance.oneOf(shard.running()));
            }
        }
        awaitCalls(processes);
        awaitSleep();
        for (Reign reign : reigns) {
            if (!reign.lasts() && stillRun(processes) && !world.shards().moveLeaders()) {
                throw reign.shard().broken("no election without a fault",
                        "lost its leader after a call");
            }
        }
    }

    /* A host misses the last append of its shards, or the notice of its commit. The gap is too short for any peer to seem silent. */
    private void checkLostMessages() {
        long host = chance.oneOf(world.shards().hosts());
        world.trace().tell("member " + host + " misses the last messages before a sleep");
        writeWithout(host);
        world.runUntil(() -> false, Duration.ofNanos(chance.below(WRITE.toNanos())));
        world.shards().hosts().stream().filter(peer -> peer != host)
                .forEach(peer -> world.wires().flap(peer, host, Scenarios.tick(world.scenario())));
        awaitSleep();
    }

    private void check(Outage outage) {
        Reign target = chance.oneOf(reigns());
        long host = target.leader().id();
        List<Reign> hit = outage.hitsOneGroup()
                ? List.of(target)
                : reigns().stream().filter(reign -> reign.leader().id() == host).toList();
        world.trace().tell("outage of member " + host + ", the sleeping leader of " + target.shard()
                + ": " + outage);
        world.marks().see(outage);
        Runnable repair = Outages.begin(outage, world, target.shard(), target.leader());
        List<ServerProcess> processes = world.processes();
        if (outage.cutsLinks()) {
            awaitEach(hit, reign -> !reign.lasts(), STEP_DOWN)
                    .filter(_ -> stillRun(processes)).ifPresent(late -> {
                        throw late.broken("a cut-off leader steps down",
                                "keeps member " + host + " after " + outage);
                    });
        }
        awaitEach(hit, Reign::hasSuccessor, ELECTION)
                .filter(_ -> stillRun(processes)).ifPresent(late -> {
                    throw late.broken("a sleeping group replaces its leader",
                            "has no new leader after " + outage + " of member " + host);
                });
        writeWithout(host);
        awaitCalls(processes);
        hit.forEach(reign -> calls.read(reign.shard(), reign.leader())); // The old leader lacks these writes.
        if (outage.cutsLinks()) {
            awaitCalls(processes);
        }
        repair.run();
        awaitSleep();
    }

    /** Writes to half of the shards of {@code host}, which must catch up later. */
    private void writeWithout(long host) {
        for (Shard shard : world.shards().on(host)) {
            shard.leader().filter(leader -> leader.id() != host && chance.once(2))
                    .ifPresent(leader -> calls.write(shard, leader));
        }
    }

    private List<Reign> reigns() {
        return world.shards().all().stream().flatMap(shard -> shard.leader().stream()
                .map(leader -> new Reign(shard, leader, leader.node().status().term()))).toList();
    }

    /** Whether no process has ended. A disk fault that was armed earlier may strike now, and then no bound holds. */
    private boolean stillRun(List<ServerProcess> processes) {
        return world.processes().containsAll(processes)
                && processes.stream().noneMatch(process -> process.node().status().stopped());
    }

    private void awaitCalls(List<ServerProcess> processes) {
        await(calls::haveEnded, Shard.CALL_TIMEOUT.plusSeconds(1));
        if (stillRun(processes)) {
            calls.checkEnded();
        }
    }

    /** Returns a shard that has not met {@code condition} within {@code timeoutCount} election timeouts. */
    private Optional<Shard> awaitEach(List<Reign> reigns, Predicate<Reign> condition,
            int timeoutCount) {
        List<Reign> waiting = new ArrayList<>(reigns);
        await(() -> {
            waiting.removeIf(condition);
            return waiting.isEmpty();
        }, timeouts(timeoutCount));
        return waiting.stream().findFirst().map(Reign::shard);
    }

    /** Runs until {@code reached} holds or {@code span} is over. Looks once in a tick, because a look visits all shards. */
    private void await(BooleanSupplier reached, Duration span) {
        long endNanos = world.loops().clock().nanos() + span.toNanos();
        while (!reached.getAsBoolean() && world.loops().clock().nanos() < endNanos) {
            world.runUntil(() -> false, Scenarios.tick(world.scenario()));
        }
    }

    private Duration timeouts(int count) {
        return Scenarios.electionTimeout(world.scenario()).multipliedBy(count);
    }
}
