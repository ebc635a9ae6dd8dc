// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.WaitResult;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A lock service on the library's timers, in a virtual time of its own. Its hosts fail and return. {@link LockHistory} has the checks. */
public final class LockRun {
    /** The seeds from this one on have only this run. */
    public static final long ALONE_SEED = 5_000_000_000_000L;
    private static final int SECONDS_PER_STEP = 4;
    private static final int WALL_CLOCK_SECONDS_MAX = 1_000_000;

    private final Testbed bed;
    private final Chance chance;
    private final SimCluster cluster;
    private final SimGroup group;
    private final LockHistory history;
    private final List<LockHost> hosts;
    private final LockClients clients;
    /** The TTL of the live holder's lock. */
    private final Duration ttl;

    public LockRun(long seed, Trace trace) {
        bed = new Testbed(seed, "locks", trace);
        chance = bed.chance;
        cluster = new SimCluster(bed, chance.oneOf(List.of(1, 3, 3, 3, 5)));
        var settings = SimGroup.Settings
                .inMemory(config -> config.snapshotCount(chance.oneOf(List.of(7L, 40L, 100_000L)))
                        .catchUpEntries(chance.oneOf(List.of(0L, 0L, 5_000L))));
        group = new SimGroup(cluster, 1, 0, cluster.ids, settings);
        var service = new LockHost.Service(group, chance.once(2),
                Optional.of(new SimGroup(cluster, 2, 0, cluster.ids, settings))
                        .filter(_ -> !chance.once(3)));
        history = new LockHistory(bed);
        hosts = cluster.ids.stream().map(id -> new LockHost(cluster.machine(id), service, history))
                .toList();
        clients = new LockClients(bed, history, hosts);
        ttl = Duration.ofSeconds(chance.oneOf(List.of(4, 6, 15)));
        bed.tell(service + " on " + cluster.ids + ", with a TTL of " + ttl);
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= Seeds.FIRST_WITH_SHARDS
                && scenario.faults().contains(Fault.PAUSE);
    }

    /** Makes one step for every four seconds of {@code span}. Returns the virtual time that the run took. */
    public Duration run(Duration span) {
        heal();
        awaitHealth();
        if (!chance.once(4)) {
            clients.holdForGood(ttl);
        }
        for (long step = 0; step < span.toSeconds() / SECONDS_PER_STEP; step++) {
            clients.burst();
            pass(Duration.ofSeconds(6));
            // A member whose clock is far ahead refuses calls. With a second fault, the group might commit and yet answer no holder.
            boolean hasWrongClocks = chance.once(8);
            do {
                strike(hasWrongClocks ? this::shiftWallClock : nextFault());
                clients.burst();
            } while (chance.once(4));
            endure(chance.once(2)
                    ? ttl.plus(chance.span(Duration.ZERO, ttl))
                    : chance.span(Duration.ZERO, ttl));
            clients.burst();
            heal();
            pass(Duration.ofSeconds(4));
        }
        awaitHealth();
        awaitTimers();
        return Duration.ofNanos(bed.nanos());
    }

    private void endure(Duration faults) {
        bed.time.runFor(faults);
        if (hosts.stream().allMatch(host -> host.machine.isHalted())) {
            history.halted(faults);
        }
    }

    private void pass(Duration most) {
        bed.time.runFor(chance.span(Duration.ZERO, most));
    }

    /** Lets {@code fault} hit the leader, its followers, all hosts, or some. */
    private void strike(Consumer<Machine> fault) {
        List<LockHost> up = hosts.stream().filter(host -> host.machine.isUp()).toList();
        List<LockHost> victims = switch (chance.between(1, 4)) {
            case 1 -> up.stream().filter(host -> host.node().status().isLeader()).toList();
            case 2 -> up.stream().filter(host -> !host.node().status().isLeader()).toList();
            case 3 -> up;
            default -> up.stream().filter(_ -> chance.once(2)).toList();
        };
        victims.forEach(host -> fault.accept(host.machine));
    }

    private Consumer<Machine> nextFault() {
        return chance.oneOf(List.<Consumer<Machine>>of(Machine::crash,
                Machine::freeze, Machine::suspend, Machine::blockDisk, Machine::blockApplyThread,
                this::fillDisk, this::transferLeadership,
                machine -> cluster.links.partition(machine.id),
                machine -> cluster.links.isolate(machine.id)));
    }

    private void fillDisk(Machine machine) {
        bed.tell(machine + " has a full disk");
        machine.makeFaulty((call, _) -> Optional
                .of(new DiskFault(DiskError.ENOSPC, DiskFault.Done.NOTHING))
                .filter(_ -> call.errors().contains(DiskError.ENOSPC)));
    }

    private void shiftWallClock(Machine machine) {
        machine.shiftWallClock(Duration
                .ofSeconds(chance.between(-WALL_CLOCK_SECONDS_MAX, WALL_CLOCK_SECONDS_MAX)));
    }

    private void transferLeadership(Machine machine) {
        long to = chance.oneOf(cluster.ids);
        bed.tell(machine + " asks for a transfer to " + to);
        var _ = machine.host().node(group.number).orElseThrow().transferLeadership(to);
    }

    /** Ends all faults, on one host after the other. */
    private void heal() {
        for (LockHost host : chance.shuffled(hosts)) {
            if (host.machine.isFaulty()) {
                bed.tell(host.machine + " has free space");
                host.machine.mend();
            }
            host.machine.resume();
            host.machine.shiftWallClock(Duration.ZERO);
            cluster.links.reconnect(host.machine.id);
            try {
                if (!host.machine.isUp()) {
                    host.open();
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private void awaitHealth() {
        await("a lock service serves", () -> hosts.stream().allMatch(host -> {
            RaftStatus status = host.node().status();
            return status.votes() && status.leader() != 0
                    && status.applied() >= history.lastIndex();
        }));
    }

    /** Waits until the locks of all dead holders have expired. Each of them must wake a waiter on each host. */
    private void awaitTimers() {
        List<CompletableFuture<WaitResult>> waits = new ArrayList<>();
        for (LockHost host : hosts) {
            for (String key : expiringKeys(host)) {
                waits.add(clients.await(host, key, host.node().status().applied(),
                        Duration.ofHours(1)));
            }
        }
        await("each timer fires",
                () -> hosts.stream().allMatch(host -> expiringKeys(host).isEmpty()));
        await("no waiter misses a signal",
                () -> waits.stream().allMatch(wait -> wait.state() == Future.State.SUCCESS));
    }

    private static List<String> expiringKeys(LockHost host) {
        return host.table().keys().stream().filter(key -> !key.equals(LockHistory.KEPT)).toList();
    }

    private void await(String promise, BooleanSupplier reached) {
        bed.await(promise, reached, () -> cluster.describe(group));
    }
}
