// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.world.Handshakes;
import io.jangada.simulation.internal.world.OldMember;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.Shard;
import io.jangada.simulation.internal.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Plays scripts in a {@link World} without clients or random faults. Unlike those of a {@link ScriptedCluster}, its members are servers. */
final class ScriptedWorld {
    /** Decides the members' options and the delays of messages and restarts. No script relies on them. */
    static final long SEED = Long.getLong("jangada.seed", 1);
    private static final int SEARCHED_SEEDS = 100_000;

    private ScriptedWorld() {}

    interface Script {
        void play(World world) throws IOException;
    }

    /** Plays {@code script} in a world that has machines for so many voters. No process runs at first. */
    static void run(int voters, Script script) {
        run(voters, _ -> true, script);
    }

    /** As {@link #run(int, Script)}, in a scenario that {@code fits}. */
    static void run(int voters, Predicate<Scenario> fits, Script script) {
        World world = world(LongStream.range(SEED, SEED + SEARCHED_SEEDS)
                .mapToObj(seed -> scenario(seed, voters)).filter(fits).findFirst().orElseThrow());
        world.sitVoters();
        play(world, script);
    }

    /** As {@link #run}, with four hosts that have shards, and that replace a leader at once if it is gone. The checks allow for partitions. */
    static void runShards(Script script) {
        runShards(_ -> true, script);
    }

    /** As {@link #runShards(Script)}, in a scenario that {@code fits}. */
    static void runShards(Predicate<Scenario> fits, Script script) {
        World world = world(
                LongStream.iterate(Seeds.FIRST_WITH_SHARDS + SEED, seed -> seed + 1)
                        .filter(Seeds::hasShards)
                        .mapToObj(seed -> scenario(seed, 4)).filter(fits)
                        .filter(one -> one.options().preVote() && !one.options().leaseReads())
                        .findFirst().orElseThrow().withFaults(Set.of(Fault.PARTITION)));
        world.sitVoters();
        play(world, script);
    }

    /** As {@link #run}, with three members that have the origin of a restore, and compare it in handshakes. */
    static void runRestored(Script script) {
        Scenario scenario = scenario(SEED, 3);
        World old = world(scenario);
        old.sitVoters();
        play(old, World::begin);
        World world = old.next(scenario);
        world.sitVoters();
        Origin origin = Origin.restored(new SnapshotStatus(1, 1, 0, 0, 0, ""), RevisionBump.NONE,
                world.seats().keySet());
        world.present().forEach(seat -> seat.origin(origin));
        new Handshakes(world, List.of(new OldMember(1, Origin.PLAIN))).begin();
        play(world, script);
    }

    private static Scenario scenario(long seed, int voters) {
        return Scenario.of(seed, Set.of(), Duration.ZERO).with(Size.VOTERS, voters)
                .with(Size.WATCHERS, 0);
    }

    private static World world(Scenario scenario) {
        VirtualEventLoops loops = new VirtualEventLoops();
        return new World(scenario, loops, new Trace(loops.clock()));
    }

    private static void play(World world, Script script) {
        Optional<BrokenPromise> broken = SharedThread.call(() -> {
            try {
                script.play(world);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return world.invariants().broken();
        });
        assertThat(broken).isEmpty();
    }

    /** Starts a member, which does not wait for the founders that the script leaves out. */
    static Seat start(World world, long id) {
        Seat seat = requireNonNull(world.seats().get(id));
        world.start(seat);
        seat.process().ifPresent(
                process -> GroupInternals.of(process.node()).waiveMissingFounders());
        return seat;
    }

    static Shard shardOfThree(World world) {
        return world.shards().all().stream().filter(shard -> shard.placement().hosts().size() == 3)
                .findFirst().orElseThrow();
    }

    /** Proposes {@code request} at the leader, and returns its result there. */
    static ApplyResult apply(World world, InternalRaftRequest.Builder request) {
        CompletableFuture<ProposalResult<ApplyResult>> call = world.leader().orElseThrow().node()
                .propose(Bytes.wrap(request.build().toByteArray()));
        await(world, "the proposal ends", call::isDone);
        if (call.join() instanceof ProposalResult.Applied<ApplyResult> applied) {
            return applied.result();
        }
        throw new AssertionError(call.join());
    }

    static void await(World world, String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofSeconds(30))).as(what).isTrue();
    }
}
