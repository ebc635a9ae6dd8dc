// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.program;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The life of a program that embeds the library, in a virtual time of its own. Its hosts restart with other options and versions, and its
 * group loses its majority and recovers in place. {@link ProgramHistory} checks the commands.
 */
public final class ProgramRun {
    /** The seeds after those with {@code Shards}. */
    public static final long FIRST_SEED = Seeds.FIRST_WITH_SHARDS + 1;

    private enum Loss {
        HOSTS_CRASH, GROUPS_STOP, LINKS_FAIL
    }

    final Testbed bed;
    final Chance chance;
    final VirtualEventLoops time;
    final ProgramHistory history = new ProgramHistory();
    private final SimCluster cluster;
    private final SimGroup group;
    private final List<ProgramHost> hosts;
    private final ProgramCalls calls = new ProgramCalls(this);

    public ProgramRun(long seed, Trace trace) {
        bed = new Testbed(seed, "program", trace);
        chance = bed.chance;
        time = bed.time;
        cluster = new SimCluster(bed, chance.between(3, 5));
        var settings = SimGroup.Settings.inMemory(this::tune);
        group = new SimGroup(cluster, 1, 0, cluster.ids, settings);
        var program = new ProgramHost.Program(group, chance.between(1, 2), chance.once(2),
                Optional.of(new SimGroup(cluster, 2, 0, cluster.ids, settings))
                        .filter(_ -> chance.once(2)));
        hosts = cluster.ids.stream().map(id -> new ProgramHost(cluster.machine(id), this, program))
                .toList();
        bed.tell(program.toString());
    }

    private GroupConfig.Builder tune(GroupConfig.Builder config) {
        return config.proposalTimeout(SimGroup.DEFAULT_PROPOSAL_TIMEOUT)
                .snapshotCount(chance.oneOf(List.of(7L, 40L, 100_000L)))
                .catchUpEntries(chance.oneOf(List.of(0L, 5_000L)))
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(SimCluster.COMMAND_BYTES_MAX)
                        .withApplyBatchCountMax(chance.between(1, 20)));
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= FIRST_SEED
                && (scenario.seed() - FIRST_SEED) % Seeds.STEP == 0
                && scenario.faults().contains(Fault.UPGRADE);
    }

    /** Makes one step for each second of {@code span}. */
    public void run(Duration span) {
        List<Step> steps = List.of(this::restartOne, this::restartOne, this::restartOne,
                this::restartOne, this::restartAll, this::restartAll, this::isolate, this::settle,
                this::replaceDisk, this::recover);
        try {
            settle();
            for (long step = 0; step < span.toSeconds(); step++) {
                send(hosts);
                chance.oneOf(steps).make();
                time.runFor(chance.span(Duration.ZERO, Duration.ofSeconds(3)));
            }
            settle();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The last commands are still under way when this returns. */
    private void send(List<ProgramHost> through) {
        for (int left = chance.between(1, 30); left > 0; left--) {
            time.runFor(Duration.ofNanos(chance.below(2_000_000)));
            calls.send(chance.oneOf(through));
        }
    }

    private void restartOne() throws IOException {
        restart(List.of(chance.oneOf(hosts)));
    }

    private void restartAll() throws IOException {
        restart(hosts);
    }

    private void restart(List<ProgramHost> some) throws IOException {
        some.forEach(host -> host.machine.crash());
        some.stream().filter(_ -> chance.once(2)).forEach(ProgramHost::upgrade);
        for (ProgramHost host : some) {
            host.open();
        }
    }

    private void isolate() {
        heal();
        cluster.links.isolate(chance.oneOf(hosts).id);
    }

    private void heal() {
        cluster.ids.forEach(cluster.links::reconnect);
    }

    private void replaceDisk() throws IOException {
        settle();
        ProgramHost host = chance.oneOf(hosts);
        host.wipe();
        host.open();
        time.runFor(Duration.ofSeconds(10));
        settle();
    }

    private void repair() throws IOException {
        heal();
        for (ProgramHost host : hosts) {
            if (!host.machine.isUp()) {
                host.open();
            } else if (host.node().status().stopped()) {
                host.stopGroup();
                host.startGroup();
            }
        }
    }

    /** Ends all faults, and checks each member once it is a voter that is up to date. */
    private void settle() throws IOException {
        repair();
        time.runFor(Duration.ofSeconds(2));
        await("a program's group serves", () -> hosts.stream().allMatch(
                host -> isWhole(host.node()) && host.otherNode().map(this::isWhole).orElse(true))
                && hosts.stream().map(host -> host.node().status().applied()).distinct()
                        .count() == 1);
        hosts.forEach(host -> history.check(host.id, host.lines()));
    }

    private boolean isWhole(RaftNode<?> node) {
        RaftStatus status = node.status();
        return status.votes() && status.leader() != 0 && status.applied() == status.last().index()
                && status.confState().voters().size() == hosts.size();
    }

    private void recover() throws IOException {
        settle();
        List<ProgramHost> survivors = new ArrayList<>(hosts);
        for (int count = chance.between(1, (hosts.size() - 1) / 2); survivors.size() > count;) {
            survivors.remove(chance.oneOf(survivors));
        }
        send(hosts);
        Loss loss = chance.oneOf(List.of(Loss.values()));
        lose(loss, survivors);
        ProgramHost chosen = recoverOn(survivors);
        if (loss == Loss.GROUPS_STOP && chosen.otherNode().isPresent()) {
            await("other groups run during a recovery",
                    () -> chosen.otherNode().filter(this::isWhole).isPresent());
        }
        await("a survivor serves", () -> chosen.node().status().isLeader());
        send(hosts.stream().filter(host -> host.machine.isUp()).toList());
        List<ProgramHost> old = hosts.stream().filter(host -> host != chosen).toList();
        checkFence(chosen, old);
        for (ProgramHost host : old) {
            while (host.version() < chosen.version()) { // Alone, the survivor may have used its whole version.
                restart(List.of(host));
            }
            host.rejoin();
            add(host);
        }
        settle();
    }

    private void lose(Loss loss, List<ProgramHost> survivors) {
        bed.tell(loss + " on all but " + survivors.stream().map(host -> host.id).toList());
        hosts.stream().filter(host -> !survivors.contains(host)).forEach(host -> {
            switch (loss) {
                case HOSTS_CRASH -> host.machine.crash();
                case GROUPS_STOP -> host.stopGroup();
                case LINKS_FAIL -> cluster.links.partition(host.id);
            }
        });
    }

    /** Asks all survivors, as a hasty operator would. */
    private ProgramHost recoverOn(List<ProgramHost> survivors) throws IOException {
        var plans = survivors.stream().map(host -> host.node().planRecovery()).toList();
        await("every call ends", () -> plans.stream().allMatch(CompletableFuture::isDone));
        int[] made = IntStream.range(0, plans.size())
                .filter(i -> !plans.get(i).isCompletedExceptionally()).toArray();
        if (made.length != 1) {
            throw new BrokenPromise("one survivor recovers", plans.stream()
                    .map(plan -> plan.handle(
                            (value, failure) -> String.valueOf(failure == null ? value : failure))
                            .join())
                    .toList().toString());
        }
        ProgramHost chosen = survivors.get(made[0]);
        RecoveryPlan plan = plans.get(made[0]).join();
        bed.tell("host " + chosen.id + " recovers: " + plan);
        history.recovered(plan);
        chosen.stopGroup();
        chosen.machine.host().recover(plan);
        group.recovered(chosen.id, cluster.ids, plan.generation());
        if (chance.once(3)) {
            restart(List.of(chosen));
        } else {
            chosen.startGroup();
        }
        return chosen;
    }

    /** The old members stop, and stay stopped if they restart without the survivor. */
    private void checkFence(ProgramHost chosen, List<ProgramHost> old) throws IOException {
        repair();
        await("old members are fenced",
                () -> old.stream().allMatch(host -> host.node().status().stopped()));
        time.runFor(Duration.ofSeconds(1));
        if (chance.once(2)) {
            cluster.links.isolate(chosen.id);
            restart(old);
            if (!old.stream().allMatch(host -> host.node().status().stopped())) {
                throw new BrokenPromise("old members are fenced",
                        "one runs after a restart: " + cluster.describe(group));
            }
            heal();
        }
    }

    private void add(ProgramHost host) {
        long endNanos = bed.nanos() + Testbed.WAIT_MAX.toNanos();
        while (!host.node().status().confState().voters().contains(host.id)
                || !host.node().status().votes()) {
            if (bed.nanos() > endNanos) {
                throw new BrokenPromise("a recovered group grows",
                        "host " + host.id + " is no voter: " + cluster.describe(group));
            }
            hosts.stream().map(ProgramHost::node).filter(node -> node.status().isLeader())
                    .findFirst()
                    .ifPresent(leader -> bed.tell("the addition of " + host.id + ": "
                            + bed.result(leader
                                    .membership()
                                    .addVoter(cluster.links.member(host.id),
                                            Duration.ofSeconds(10)))));
            time.runFor(Duration.ofMillis(500));
        }
    }

    private void await(String promise, BooleanSupplier reached) {
        bed.await(promise, reached, () -> cluster.describe(group));
    }
}
