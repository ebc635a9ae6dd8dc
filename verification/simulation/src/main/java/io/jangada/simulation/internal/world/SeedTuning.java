// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raft.ReadOnlyMode;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.StateMachine;
import io.jangada.server.config.CompactionPace;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.lifecycle.Tuning;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.check.WatchedMachine;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.function.IntConsumer;

/** The flags and the other settings that a seed gives to one {@link ServerProcess}. */
public final class SeedTuning implements Tuning {
    private static final int HEADER_BYTES_MAX = 64;
    public static final GroupLimits LIMITS = GroupLimits.DEFAULT
            .withProposalBytesMax(MemberFiles.RECORD_BYTES_MAX - HEADER_BYTES_MAX);

    private final World world;
    private final Scenario scenario;
    private final long id;
    private final int version;
    private final GroupStart how;
    private final MemberLoops loops;

    SeedTuning(World world, Seat seat, MemberLoops loops) {
        this.world = world;
        this.loops = loops;
        scenario = world.scenario();
        id = seat.id();
        version = seat.version();
        how = seat.how();
    }

    ServerConfig config() throws ConfigException {
        return ServerConfig.builder(Long.toString(id), MemberFiles.DATA_DIR)
                .initialClusterState(how == GroupStart.NEW
                        ? InitialClusterState.NEW
                        : InitialClusterState.EXISTING)
                .heartbeatIntervalMillis(Scenarios.tick(scenario).toMillis())
                .electionTimeoutMillis(Scenarios.electionTimeout(scenario).toMillis())
                .watchProgressNotifyInterval(Duration.ofSeconds(1))
                .compactionPace(new CompactionPace(20, Duration.ofMillis(10)))
                .build();
    }

    /** In one seed of three, most members store checkpoints of leases. */
    ServerOptions options() throws ConfigException {
        boolean isOn = Chance.of(scenario.seed(), "checkpoints").once(3)
                && !Chance.of(scenario.seed(), "checkpoints of member " + id).once(4);
        return ServerOptions.DEFAULT.withLeaseCheckpointInterval(Duration.ofSeconds(isOn ? 1 : 0));
    }

    @Override
    public int stateVersion() {
        return version;
    }

    @Override
    public long publishedEntryBytes(long bytes) {
        return Math.min(bytes, world.memory().bytes(id));
    }

    @Override
    public boolean isOnlyGroup() {
        return world.shards().isEmpty();
    }

    @Override
    public RaftHostBuilder host(RaftHostBuilder host) {
        world.flags().metrics().ifPresent(host::metrics);
        return host.wal(MemberFiles.wal(scenario))
                .logDiskBytesMax(LogLimits.of(scenario).diskBytes())
                .applyThreads(world.shards().applyThreads(id))
                .balanceLeaders(world.shards().moveLeaders());
    }

    @Override
    public GroupConfig.Builder group(GroupConfig.Builder group) {
        return withOptions(group, scenario);
    }

    /** Gives the server's group or a shard the options of {@code scenario}. */
    static GroupConfig.Builder withOptions(GroupConfig.Builder group, Scenario scenario) {
        return group.tick(Scenarios.tick(scenario))
                .electionTimeoutTicks(scenario.options().electionTicks())
                .snapshotCount(scenario.options().snapshotCount())
                .catchUpEntries(scenario.options().catchUpEntries())
                .preVote(scenario.options().preVote())
                .readOnly(scenario.options().leaseReads() ? ReadOnlyMode.LEASE : ReadOnlyMode.SAFE)
                .proposalTimeout(Duration.ofSeconds(5))
                .limits(LIMITS.withLogBytesMax(LogLimits.of(scenario).memoryBytes())
                        .withAppendBytesMax(scenario.options().appendBytesMax()));
    }

    @Override
    public StateMachine<ApplyResult> machine(StateMachine<ApplyResult> machine) {
        return new WatchedMachine(id, machine, world.invariants(), habits());
    }

    private WatchedMachine.Habits habits() {
        IntConsumer spend = speed();
        return new WatchedMachine.Habits() {
            @Override
            public void before() {
                world.flags().check("a state machine");
            }

            @Override
            public void after(int count) {
                if (count > 0) {
                    spend.accept(count);
                }
                world.flags().maybeLeave();
            }
        };
    }

    /** Returns a function that keeps the apply loop busy for a given number of commands. */
    private IntConsumer speed() {
        long commandNanos = ApplyTimes.commandNanos(scenario.seed(), id);
        if (commandNanos == 0) {
            return _ -> {};
        }
        world.trace().tell("member " + id + " takes " + commandNanos / 1_000 + " us for a command");
        world.marks().see(RarePoints.Point.SLOW_STATE_MACHINE);
        return count -> loops.find("apply").orElseThrow().spend(count * commandNanos);
    }
}
