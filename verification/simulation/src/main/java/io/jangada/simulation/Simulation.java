// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.checker.history.InitialState;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.simulation.internal.aging.LongRun;
import io.jangada.simulation.internal.cluster.ClusterRun;
import io.jangada.simulation.internal.cluster.Disasters;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.locks.LockRun;
import io.jangada.simulation.internal.operator.Operator;
import io.jangada.simulation.internal.program.ProgramRun;
import io.jangada.simulation.internal.repair.RepairRun;
import io.jangada.simulation.internal.repair.SparseRun;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.servers.ServerRun;
import io.jangada.simulation.internal.volumes.VolumeRun;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One run of the simulator. A cluster runs with faults, recovers, and is checked. Then another
 * cluster may begin from a backup or a survivor of it, and so on. Belongs to the thread of the run.
 */
public final class Simulation {
    private final Scenario scenario;
    private final VirtualEventLoops loops;
    private final Trace trace;
    private int operationCount;
    private long appliedCount;

    /** The runs that a seed may have, in their order. Each has its own cluster. */
    enum Part {
        WORLD, PROGRAM, LONG_RUN, SPARSE, OPERATOR, REPAIRS, VOLUMES, SERVERS, LOCKS
    }

    private Simulation(Scenario scenario) {
        this.scenario = scenario;
        SplittableRandom turns = Chance.of(scenario.seed(), "turns").generator();
        loops = new VirtualEventLoops(() -> turns.nextInt(Testbed.TURN_NANOS_MAX));
        trace = new Trace(loops.clock());
    }

    /** Runs {@code scenario}. A failure becomes the verdict; this method does not throw it. */
    public static Verdict run(Scenario scenario) {
        return run(scenario, EnumSet.allOf(Part.class));
    }

    /** Leaves out all runs but {@code parts}. */
    static Verdict run(Scenario scenario, Set<Part> parts) {
        return SharedThread.call(() -> verdict(scenario, parts));
    }

    private static Verdict verdict(Scenario scenario, Set<Part> parts) {
        Simulation simulation = new Simulation(scenario);
        Trace trace = simulation.trace;
        try {
            simulation.run(parts);
            return new Verdict.Kept(scenario, trace.hash(), trace.marks().counts(),
                    simulation.time(),
                    simulation.operationCount, simulation.appliedCount);
        } catch (RuntimeException | Error thrown) {
            Throwable broken = thrown instanceof BrokenPromise seen ? Violation.of(seen) : thrown;
            return new Verdict.Broken(scenario, trace.hash(), trace.marks().counts(),
                    simulation.time(), String.valueOf(broken), broken, trace.lines());
        }
    }

    private Duration time() {
        return Duration.ofNanos(loops.clock().nanos());
    }

    private void run(Set<Part> parts) {
        if (scenario.seed() >= LockRun.ALONE_SEED) {
            loops.runFor(new LockRun(scenario.seed(), trace).run(scenario.span()));
            return;
        }
        if (scenario.seed() >= ServerRun.ALONE_SEED) {
            loops.runFor(runServers());
            return;
        }
        if (scenario.seed() >= VolumeRun.ALONE_SEED) {
            loops.runFor(new VolumeRun(scenario.seed(), trace).run(scenario.span()));
            return;
        }
        if (scenario.seed() >= RepairRun.ALONE_SEED) {
            loops.runFor(new RepairRun(scenario.seed(), trace).run(scenario.span()));
            return;
        }
        if (parts.contains(Part.WORLD)) {
            runWorlds();
        }
        if (parts.contains(Part.PROGRAM) && ProgramRun.takesPart(scenario)) {
            new ProgramRun(scenario.seed(), trace).run(scenario.span());
        }
        if (parts.contains(Part.LONG_RUN) && LongRun.takesPart(scenario)) {
            new LongRun(scenario.seed(), trace).run(scenario.span());
        }
        if (parts.contains(Part.SPARSE) && LongRun.takesPart(scenario)) {
            new SparseRun(scenario.seed(), trace).run(scenario.span());
        }
        if (parts.contains(Part.OPERATOR) && Operator.takesPart(scenario)) {
            new Operator(scenario.seed(), trace).run(scenario.span());
        }
        if (parts.contains(Part.REPAIRS) && RepairRun.takesPart(scenario)) {
            new RepairRun(scenario.seed(), trace).run(scenario.span());
        }
        if (parts.contains(Part.VOLUMES) && VolumeRun.takesPart(scenario)) {
            new VolumeRun(scenario.seed(), trace).run(scenario.span());
        }
        if (parts.contains(Part.SERVERS) && ServerRun.takesPart(scenario)) {
            runServers();
        }
        if (parts.contains(Part.LOCKS) && LockRun.takesPart(scenario)) {
            new LockRun(scenario.seed(), trace).run(scenario.span());
        }
    }

    private Duration runServers() {
        ServerRun servers = new ServerRun(scenario, trace);
        Duration took = servers.run();
        operationCount += servers.operationCount();
        appliedCount += servers.appliedCount();
        return took;
    }

    private void runWorlds() {
        Disasters disasters = new Disasters(scenario);
        World first = new World(scenario, loops, trace);
        first.sitVoters();
        Optional<ClusterRun> next = Optional.of(new ClusterRun(first, InitialState.EMPTY));
        while (next.isPresent()) {
            next = run(next.get(), disasters);
        }
    }

    /** Runs {@code cluster} to its end, and returns its successor. */
    private Optional<ClusterRun> run(ClusterRun cluster, Disasters disasters) {
        World world = cluster.world();
        Duration span = world.scenario().span();
        long begunNanos = loops.clock().nanos();
        cluster.begin();
        cluster.runTo(begunNanos + disasters.moment(span).toNanos());
        Optional<Disasters.Plan> plan = disasters.plan(world);
        cluster.runTo(begunNanos + span.toNanos());
        cluster.finish();
        operationCount += cluster.operationCount();
        appliedCount += world.invariants().appliedCount();
        return plan.map(next -> disasters.successor(world, next));
    }
}
