// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static io.jangada.simulation.ScriptedWorld.SEED;
import static io.jangada.simulation.ScriptedWorld.apply;
import static io.jangada.simulation.ScriptedWorld.await;
import static io.jangada.simulation.ScriptedWorld.run;
import static io.jangada.simulation.ScriptedWorld.runRestored;
import static io.jangada.simulation.ScriptedWorld.runShards;
import static io.jangada.simulation.ScriptedWorld.shardOfThree;
import static io.jangada.simulation.ScriptedWorld.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseCheckpoint;
import io.jangada.api.etcd.LeaseCheckpointRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.VersionRaise;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.checker.history.History;
import io.jangada.checker.history.InitialState;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.check.Commits;
import io.jangada.simulation.internal.check.RepeatedRejects;
import io.jangada.simulation.internal.check.SteadyLeader;
import io.jangada.simulation.internal.cluster.ClusterRun;
import io.jangada.simulation.internal.cluster.Contents;
import io.jangada.simulation.internal.cluster.Disasters;
import io.jangada.simulation.internal.cluster.Expiries;
import io.jangada.simulation.internal.cluster.Survivor;
import io.jangada.simulation.internal.faults.DiskDamage;
import io.jangada.simulation.internal.faults.Flaps;
import io.jangada.simulation.internal.faults.Nemesis;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.Outage;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.operator.OperatedCluster;
import io.jangada.simulation.internal.operator.OperatedGroup;
import io.jangada.simulation.internal.operator.OperatedHost;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.shards.Outages;
import io.jangada.simulation.internal.shards.ShardCalls;
import io.jangada.simulation.internal.shards.ShardOperator;
import io.jangada.simulation.internal.world.ApplyTimes;
import io.jangada.simulation.internal.world.Placement;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.Shard;
import io.jangada.simulation.internal.world.World;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Bugs of the simulator itself, which made it blame correct members. Each script drives a {@link World} without clients or random faults.
 * As for {@link MemberScenariosTest}, a patch in {@code src/regressions} puts each bug back.
 */
class SimulatorScenariosTest {
    private static final Path SEGMENT = MemberFiles.LOG.resolve("0000000000000001.wal");

    /**
     * One fault makes the calls to a disk fail, and other faults damage a file of that disk. The failing calls are meant for
     * the member. The simulator must not run into them when it chooses a place for the damage.
     */
    @Test
    void damagesADiskWhoseCallsFail() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.createDirectories(MemberFiles.LOG);
        try (DiskFile file = disk.create(SEGMENT)) {
            file.write(Bytes.utf8("the records of a log").asByteBuffer(), 0);
        }
        disk.faults(
                (_, _) -> Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING)));
        DiskDamage damage = new DiskDamage(new Trace(new VirtualEventLoops().clock()),
                Chance.of(SEED, "damage"));

        damage.misdirectWrites(disk);
        damage.loseFile(disk, Optional.empty());

        assertThat(disk.copy().exists(SEGMENT)).isFalse();
    }

    /**
     * A sector of a log becomes unreadable before the cluster has applied any entry. The member refuses to start. The simulator must count
     * that as a loss although no entry is missing, and give the member a new disk. Otherwise the member never runs again.
     */
    @Test
    void replacesADiskThatBreaksBeforeTheFirstEntry() {
        run(3, world -> {
            Seat first = start(world, 1);
            world.crashForLoss(first, Fault.READ_ERROR);
            first.disk().breakSector(SEGMENT, 0);

            world.start(first);
            assertThat(first.process()).isEmpty();

            await(world, "member 1 runs", () -> first.process().isPresent());
        });
    }

    /**
     * The log of member 1 becomes unreadable before any peer has heard of the member. The others begin without it. Then it gets a new disk.
     * It has promised nothing, so it may vote before it has caught up. The simulator must not report that as a vote after a loss.
     */
    @Test
    void letsAMemberWithoutPromisesVoteOnANewDisk() {
        run(3, world -> {
            Seat first = start(world, 1);
            world.crashForLoss(first, Fault.READ_ERROR);
            first.disk().breakSector(SEGMENT, 0);
            start(world, 2);
            start(world, 3);
            await(world, "the others apply an entry", () -> world.invariants().appliedMax() > 0);

            world.start(first);
            await(world, "member 1 runs", () -> first.process().isPresent());
            ServerProcess member = first.process().orElseThrow();
            member.loops().pause(member.loops().find("apply").orElseThrow());
            await(world, "member 1 may vote", () -> member.node().status().votes());

            assertThat(member.node().status().applied())
                    .isLessThan(world.invariants().appliedMax());
            assertThatNoException().isThrownBy(() -> world.invariants().look(1));
        });
    }

    /**
     * The only member of a cluster finds its log damaged. No peer could repair it. So a simulated member must do what the server does:
     * refuse to start, and leave the log in place.
     */
    @Test
    void onlyMemberKeepsALogThatItCannotRead() {
        run(1, world -> {
            Seat only = start(world, 1);
            await(world, "it applies an entry", () -> world.invariants().appliedMax() > 0);
            world.kill(only);
            // The checks must expect the damage. With crashForLoss, the member would get a new disk.
            world.invariants().forgot(1, true);
            only.quietGroup().lost();
            only.disk().zeroSector(SEGMENT, 0);

            world.start(only);

            assertThat(only.disk().list(MemberFiles.LOG))
                    .noneMatch(name -> name.endsWith(".damaged"));
            assertThat(only.process()).isEmpty();
        });
    }

    /*
     * 1. Leader 2 commits entry 2 with member 1, and loses its links before it can say so.
     * 2. Its vote tells member 1 the commit index, and member 1 announces that as the next leader.
     * 3. The check must count member 2, although a leader sends no acknowledgement.
     */
    @Test
    void commitThatAnElectionToldCountsTheEarlierLeader() {
        Commits commits = new Commits();
        commits.configuration(1,
                new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(), List.of(), false));
        commits.elected(2, 2, Set.of(1L, 2L));
        commits.own(2, 2);
        commits.acknowledged(1, 2, 2);
        commits.elected(1, 3, Set.of(1L, 2L));

        commits.committed(1, 3, 2);
        commits.settle();

        commits.committed(1, 3, 3);
        assertThatThrownBy(commits::settle).hasMessageContaining("index=3");
    }

    /**
     * Two of four hosts are a minority of the server's group, but may be a majority of a shard. If both hear that the shard's leader is
     * gone, they rightly elect another one. So a flap, which must cause no election, may deceive only one of them.
     */
    @Test
    void flapDeceivesNoMajorityOfAShard() {
        runShards(world -> {
            world.begin();
            await(world, "the shards settle", world.shards()::areSettled);
            Shard shard = shardOfThree(world);
            RaftStatus leads = shard.leader().orElseThrow().node().status();

            Flaps flaps = new Flaps(world);
            Set<Long> deceived = new HashSet<>();
            shard.placement().hosts().stream().filter(host -> host != leads.memberId())
                    .forEach(host -> flaps.deceive(host, leads.memberId(), deceived));
            world.runUntil(() -> false, Scenarios.electionTimeout(world.scenario()));

            assertThat(shard.leader().orElseThrow().node().status().term()).isEqualTo(leads.term());
            assertThat(deceived).hasSize(1);
        });
    }

    /**
     * A founder of a shard starts late, and the shard moves away from it before it has stored an entry. Its peers then tell it that the
     * group exists without it, and it rightly stops that group. The simulator must accept this, and destroy the group's data there.
     */
    @Tag("slow")
    @Test
    void shardMovesAwayFromAFounderWithoutEntries() {
        runShards(world -> {
            Shard shard = shardOfThree(world);
            Placement placement = shard.placement();
            long late = placement.hosts().getFirst();
            long free = world.shards().hosts().stream()
                    .filter(host -> !placement.hosts().contains(host)).findFirst().orElseThrow();
            placement.hosts().forEach(host -> world.wires().part(late, host));
            world.begin();
            new ShardOperator(world).begin();
            await(world, "the shard has a leader", () -> shard.leader().isPresent());
            placement.beginMove(free);
            CompletableFuture<ChangeResult> move = shard.leader().orElseThrow().node().membership()
                    .move(late, new Member(free, List.of()), Duration.ofSeconds(10));
            await(world, "the move ends", move::isDone);
            assertThat(move.join()).isInstanceOf(ChangeResult.Done.class);

            world.wires().heal();
            await(world, "the founder stops", () -> shard.status(late).orElseThrow().stopped());
            placement.endMove(late);

            await(world, "the shard settles", shard::isSettled);
        });
    }

    /**
     * A restored directory is copied before its first start, and later put back. The member would draw a second number, and its peers would
     * rightly take it for a second restore. So the simulator must not make that copy.
     */
    @Test
    void copiesNoRestoredDirectoryBeforeItsFirstStart() {
        runRestored(world -> {
            Seat first = world.seat(1);
            first.copy();
            start(world, 1);
            start(world, 2);
            await(world, "the cluster has a leader", () -> world.leader().isPresent());

            world.crashForLoss(first, Fault.ROLL_BACK);
            first.rollBack();
            start(world, 1);

            await(world, "member 1 connects", () -> !world.wires().awaitsHandshake(1, 2));
        });
    }

    /**
     * Member 1 of a restored cluster loses its disk, and founder 3 starts late. If these two met first, member 1 would draw a second number,
     * and vote again. A server asks all members before it starts. So the simulator must let member 1 learn from member 2.
     */
    @Test
    void wipedFounderLearnsTheOriginFromAPeerThatKnowsAMajority() {
        runRestored(world -> {
            Seat first = start(world, 1);
            start(world, 2);
            await(world, "the cluster has a leader", () -> world.leader().isPresent());
            world.crashForLoss(first, Fault.WIPE);
            first.wipe();

            world.wires().part(2, 1);
            world.wires().part(2, 3);
            start(world, 1);
            start(world, 3);
            world.runUntil(() -> false, Duration.ofSeconds(3));
            world.wires().heal();

            await(world, "member 1 connects", () -> !world.wires().awaitsHandshake(1, 2));
        });
    }

    /**
     * A partition is due to end after the end of all faults. By then, a check has cut the links of a sleeping leader, and waits for it to
     * step down. The late repair must leave these links cut.
     */
    @Test
    void lateRepairDoesNotEndAnOutage() {
        runShards(world -> {
            world.begin();
            await(world, "the shards settle", world.shards()::areSettled);
            world.later(World.SHORT, world.wires()::heal);
            world.wires().healForGood();

            Shard shard = shardOfThree(world);
            Shard.Running leader = shard.leader().orElseThrow();
            Runnable repair = Outages.begin(Outage.ISOLATION, world, shard, leader);

            await(world, "the leader steps down", () -> !leader.node().status().isLeader());
            repair.run();
            await(world, "the shards settle again", world.shards()::areSettled);
        });
    }

    /**
     * A member starts on an empty, slow disk, and an earlier fault has scheduled another start. No time may pass in the first start.
     * Otherwise the second one finds no process, and starts the member twice.
     */
    @Test
    void startsAMemberOnASlowDiskOnce() {
        run(3, world -> {
            Seat seat = world.seat(1);
            world.forcesTake(1, Duration.ofSeconds(1));
            world.later(World.SHORT, () -> world.start(seat));

            ServerProcess first = start(world, 1).process().orElseThrow();
            world.runUntil(() -> false, World.SHORT.multipliedBy(2));

            assertThat(seat.process()).containsSame(first);
        });
    }

    /**
     * Member 2 has little memory, so the cluster rejects a put that returns a large value. Then member 1 is forced before its state is
     * durable, and applies the whole log again. Like a server, it must begin that state with the old founders. Otherwise it ignores the
     * limit, and accepts the put.
     */
    @Test
    void forcedMemberAppliesItsLogWithTheOldFounders() {
        run(3, world -> {
            start(world, 1);
            start(world, 3); // Member 2 would replace the script's limit by its own.
            await(world, "a member leads", () -> world.leader().isPresent());
            apply(world, InternalRaftRequest.newBuilder()
                    .setVersionRaise(VersionRaise.newBuilder().setVersion(Applier.VERSION)));
            apply(world, InternalRaftRequest.newBuilder().setClusterMemberAttrSet(
                    ClusterMemberAttrSetRequest.newBuilder().setMemberID(2)
                            .setMemberAttributes(Attributes.newBuilder().setEntryBytesMax(4_000))));
            PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"));
            apply(world, InternalRaftRequest.newBuilder()
                    .setPut(put.setValue(ByteString.copyFrom(new byte[6_000]))));
            assertThat(apply(world,
                    InternalRaftRequest.newBuilder().setPut(put.clearValue().setPrevKv(true))))
                    .isEqualTo(new ApplyResult.Rejected(EtcdError.REQUEST_TOO_LARGE));
            world.runUntil(() -> false, Duration.ofSeconds(1));
            Survivor survivor = Survivor.of(world.seat(1), world.scenario()).orElseThrow();

            World forced = new Disasters(world.scenario()).successor(world,
                    new Disasters.Plan(survivor, Disasters.Way.FORCE, RevisionBump.NONE)).world();

            assertThat(Contents.of(forced.leader().orElseThrow().store()).revision()).isEqualTo(2);
        });
    }

    /**
     * Member 2 joins by the library's {@code addVoter}, so the state does not list it, and ignores the limit that it publishes. Then it is
     * forced. The simulator must not give it less memory than the state allows for an entry. A quarter of the forced members get a low
     * limit, so the script forces the same directory many times.
     */
    @Tag("slow")
    @Test
    void forcedMemberHasTheMemoryThatItsStateAllows() {
        run(1, world -> {
            start(world, 1);
            await(world, "member 1 leads", () -> world.leader().isPresent());
            Member added = new Member(2, List.of());
            world.start(world.sit(2, GroupStart.JOIN, List.of(new Member(1, List.of()), added)));
            CompletableFuture<ChangeResult> change = world.leader().orElseThrow().node()
                    .membership().addVoter(added, Duration.ofSeconds(10));
            await(world, "the change ends", change::isDone);
            assertThat(change.join()).isInstanceOf(ChangeResult.Done.class);
            Disasters.Plan plan = new Disasters.Plan(
                    Survivor.of(world.seat(2), world.scenario()).orElseThrow(), Disasters.Way.FORCE,
                    RevisionBump.NONE);
            Disasters disasters = new Disasters(world.scenario());

            World forced = world;
            for (int i = 0; i < 30; i++) {
                forced = disasters.successor(forced, plan).world();
                forced.runUntil(() -> false, Duration.ofSeconds(3));

                try (ReadView view = forced.leader().orElseThrow().store().view()) {
                    assertThat(forced.memory().bytes(2))
                            .isGreaterThanOrEqualTo(EntryMemory.ofSmallest(Members.all(view),
                                    Applier.version(view)));
                }
            }
        });
    }

    /**
     * A forced member leads only after it has applied its whole log. The slowest state machine needs 20 s for 400 commands. The simulator
     * must wait for that, as for any other step of a recovery.
     */
    @Test
    void waitsForAForcedMemberWithASlowStateMachine() {
        run(3, world -> {
            world.begin();
            await(world, "a member leads", () -> world.leader().isPresent());
            world.runUntil(() -> false, Duration.ofSeconds(1));
            Survivor survivor = Survivor.of(world.seat(1), world.scenario()).orElseThrow();
            World forced = world.next(world.scenario());
            long replayNanos = Duration.ofSeconds(20).toNanos();
            long beginNanos = forced.loops().clock().nanos();
            forced.later(Duration.ZERO, () -> forced.seat(1).process().orElseThrow().loops()
                    .find("apply").orElseThrow().spend(replayNanos));

            new Disasters(world.scenario()).begin(forced,
                    new Disasters.Plan(survivor, Disasters.Way.FORCE, RevisionBump.NONE));

            assertThat(forced.leader()).isPresent();
            assertThat(forced.loops().clock().nanos() - beginNanos).isGreaterThan(replayNanos);
        });
    }

    /**
     * Two fast members commit more commands than the third can apply in five minutes. That member is slow, but not stuck. The simulator
     * must give it the time for its backlog.
     */
    @Test
    @Tag("thorough")
    void waitsForTheBacklogOfASlowStateMachine() {
        run(3, SimulatorScenariosTest::hasASlowThirdMember, world -> {
            ClusterRun cluster = beginWithThirdAsFollower(world);
            for (int i = 0; i < 8_000; i++) {
                apply(world, InternalRaftRequest.newBuilder()
                        .setLeaseCheckpoint(LeaseCheckpointRequest.getDefaultInstance()));
            }
            long beginNanos = world.loops().clock().nanos();

            cluster.finish();

            assertThat(Duration.ofNanos(world.loops().clock().nanos() - beginNanos))
                    .isGreaterThan(Duration.ofMinutes(2));
        });
    }

    /** The time for a backlog must not excuse a slow state machine that is also stuck. */
    @Test
    @Tag("slow")
    void blamesASlowStateMachineThatIsStuck() {
        run(3, SimulatorScenariosTest::hasASlowThirdMember, world -> {
            ClusterRun cluster = beginWithThirdAsFollower(world);
            world.seat(3).process().orElseThrow().loops().find("apply").orElseThrow()
                    .spend(Duration.ofMinutes(5).toNanos());

            assertThatThrownBy(cluster::finish).isInstanceOf(BrokenPromise.class)
                    .hasMessageContaining("all members have applied the same");
        });
    }

    private static boolean hasASlowThirdMember(Scenario scenario) {
        long seed = scenario.seed();
        return ApplyTimes.commandNanos(seed, 1) == 0 && ApplyTimes.commandNanos(seed, 2) == 0
                && ApplyTimes.commandNanos(seed, 3) > Duration.ofMillis(40).toNanos()
                && !Seeds.hasSmallLogs(seed) && !Seeds.hasShards(seed);
    }

    private static ClusterRun beginWithThirdAsFollower(World world) {
        ClusterRun cluster = new ClusterRun(world, InitialState.EMPTY);
        start(world, 1);
        start(world, 2);
        await(world, "a member leads", () -> world.leader().isPresent());
        await(world, "member 3 is ready", start(world, 3).process().orElseThrow()::isReady);
        return cluster;
    }

    /**
     * Members 1 and 2 elect a leader before member 3 starts. If member 2 lost its disk now, it could vote again with member 3, which has
     * never heard of it. No member could notice that. So the simulator must not destroy the disk before member 3 knows member 2.
     */
    @Test
    void destroysADiskOnlyIfAllVotersKnowItsMember() {
        run(3, world -> {
            start(world, 1);
            Seat second = start(world, 2);
            await(world, "a member leads", () -> world.leader().isPresent());
            Nemesis nemesis = new Nemesis(world);

            nemesis.lose(Fault.WIPE, Seat::wipe, second::equals);
            assertThat(second.isRecovering()).as("a loss before member 3 has started").isFalse();

            start(world, 3);
            world.runUntil(() -> false, Duration.ofSeconds(3));
            nemesis.lose(Fault.WIPE, Seat::wipe, second::equals);
            assertThat(second.isRecovering()).as("a loss afterwards").isTrue();
        });
    }

    /**
     * A follower is suspended, and the leader probes it once for each heartbeat. When the follower wakes up, it refuses all these appends
     * within a millisecond. The simulator must not blame the leader for that, but only for repeating the append after each refusal.
     */
    @Test
    void blamesNoLeaderForTheRefusalsOfAFollowerThatWakesUp() {
        RepeatedRejects rejects = new RepeatedRejects(
                Scenarios.electionTimeout(Scenario.of(SEED, Set.of(), Duration.ZERO)),
                new VirtualEventLoops().clock());
        var probe = new Message.AppendRequest(3, 1, 7, new EntryId(7, 20), List.of(), 20);
        var refusal = new Message.AppendReject(1, 3, 7, 20, new EntryId(6, 18));

        IntStream.range(0, 150).forEach(_ -> rejects.sent(probe));
        IntStream.range(0, 150).forEach(_ -> rejects.sent(refusal));

        assertThatThrownBy(() -> IntStream.range(0, 150).forEach(_ -> {
            rejects.sent(probe);
            rejects.sent(refusal);
        })).hasMessageContaining("a refused append is not repeated at once");
    }

    /**
     * A slow state machine lets a small log reach its limit, and the leader hands over as ADR 15 says. The simulator must accept that. It
     * must still report an election without a hand-over, and a hand-over for which either reason is missing.
     */
    @Test
    void acceptsAHandOverOnlyWithASlowStateMachineAndASmallLog() {
        Predicate<Scenario> slow = one -> Seeds.hasSlowStateMachines(one.seed());
        Predicate<Scenario> small = scenario -> LogLimits.of(scenario).isDiskSmall();
        List<Message> handOver = List.of(new Message.TimeoutNow(1, 2, 2));

        assertThatNoException().isThrownBy(() -> changeLeader(slow.and(small), handOver));

        assertThatThrownBy(() -> changeLeader(slow.and(small), List.of()))
                .isInstanceOf(BrokenPromise.class);
        assertThatThrownBy(() -> changeLeader(slow.and(small.negate()), handOver))
                .isInstanceOf(BrokenPromise.class);
        assertThatThrownBy(() -> changeLeader(small.and(slow.negate()), handOver))
                .isInstanceOf(BrokenPromise.class);
    }

    /**
     * Member 2 may have lost its last write, and starts while one peer cannot reach it. The other knows of no lost promise, so it votes.
     * The late answer may still take that right away. So the simulator must not yet destroy a second disk.
     */
    @Test
    void lossLastsUntilAllVotersHaveAnswered() {
        run(3, world -> {
            world.begin();
            world.runUntil(() -> false, Duration.ofSeconds(3));
            Seat second = world.seat(2);
            world.crashForLoss(second, Fault.LOST_WRITE);
            long silent = world.leader().filter(leader -> leader.id() == 1).isPresent() ? 3 : 1;
            world.wires().part(2, silent);
            world.start(second);
            RaftNode<?> node = second.process().orElseThrow().node();
            await(world, "member 2 votes, and has caught up", () -> node.status().votes()
                    && node.status().applied() == world.invariants().appliedMax());

            assertThat(second.isRecovering()).as("before the last answer").isTrue();

            world.wires().heal();
            await(world, "member 2 has recovered", () -> !second.isRecovering());
        });
    }

    /**
     * An only voter sends no messages. It leads for a moment, serves a read, and fails before the response reaches the client. The check
     * must know that it has led, although that was between two regular looks at its status.
     */
    @Test
    void knowsThatAnOnlyVoterHasLedForAMoment() {
        run(1, world -> {
            Seat only = start(world, 1);
            await(world, "it applies an entry", () -> world.invariants().appliedMax() > 0);
            world.kill(only);

            assertThatNoException().isThrownBy(() -> world.invariants().served(1, 0));
        });
    }

    /**
     * An only voter stores a change that adds a voter, and crashes before it stores the commit index. After its restart it rightly elects
     * itself, and applies the change at once. The check must judge that election by the old configuration.
     */
    @Test
    void judgesAnOnlyVoterByTheMembersAtItsElection() {
        run(1, world -> {
            Seat only = start(world, 1);
            await(world, "it is ready", only.process().orElseThrow()::isReady);
            RaftNode<?> node = only.process().orElseThrow().node();
            long before = node.status().commit();
            var _ = node.changeMembership(new ConfChange.V2(
                    ConfChangeTransition.JOINT_IMPLICIT,
                    List.of(new ConfChangeSingle(ConfChangeType.ADD_NODE, 2)), Bytes.EMPTY));
            await(world, "the change is committed", () -> node.status().commit() > before);
            world.crash(only, Tear.LOSE_ALL);

            world.start(only);
            await(world, "it leads with the new members", () -> world.status(1)
                    .filter(status -> status.isLeader() && status.confState().isJoint())
                    .isPresent());

            assertThatNoException().isThrownBy(() -> world.invariants().look(1));
        });
    }

    /** A blocked host cannot destroy its group when the next generation begins without it. Its member rightly stops. */
    @Test
    void founderOfAnOutdatedGenerationMayStop() throws IOException {
        OperatedCluster cluster = new OperatedCluster(SEED,
                new Trace(new VirtualEventLoops().clock()));
        for (OperatedHost host : cluster.hosts()) {
            host.repair();
        }
        OperatedGroup outdated = new OperatedGroup(cluster, 1, 0, List.of(2L, 4L, 5L), Map.of());
        cluster.add(outdated);
        cluster.host(4).reconcile();
        cluster.host(4).suffer(OperatedHost.State.APPLY_BLOCKED);
        cluster.add(new OperatedGroup(cluster, 1, 1, List.of(1L, 2L, 5L), Map.of()));
        cluster.reconcile();

        cluster.bed.time.runFor(Duration.ofSeconds(5));

        assertThat(cluster.host(4).node(outdated)).isEmpty();
    }

    /**
     * A member that recovers cannot start, and gets a new disk. That destroys its record of the first loss. A peer that went back to an older
     * copy would report that loss again, and two of three members would abstain (recovery.md).
     */
    @Test
    void newDiskForARefusedStartDropsTheCopiesOfThePeers() {
        run(3, world -> {
            Seat first = start(world, 1);
            Seat second = start(world, 2);
            world.crashForLoss(first, Fault.READ_ERROR);
            second.copy();
            assertThat(second.hasCopy()).isTrue();
            first.disk().breakSector(SEGMENT, 0);

            world.start(first);

            assertThat(second.hasCopy()).isFalse();
        });
    }

    /** In a scenario of this {@code kind} without faults, member 2 replaces the steady leader 1 after {@code messages}. */
    private static void changeLeader(Predicate<Scenario> kind, List<Message> messages) {
        Scenario scenario = LongStream.iterate(SEED, seed -> seed + 1)
                .mapToObj(seed -> Scenario.of(seed, Set.of(), Duration.ZERO)).filter(kind)
                .findFirst().orElseThrow();
        VirtualEventLoops loops = new VirtualEventLoops();
        SteadyLeader check = new SteadyLeader(scenario, loops.clock());
        check.elected(1, 2);
        loops.runFor(Scenarios.electionTimeout(scenario).multipliedBy(2));
        check.leads(2);
        messages.forEach(check::arrived);
        check.elected(2, 3);
    }

    /**
     * A leader confirms a renewal once it has committed the removal of the lease's checkpoint, and all state machines lag. The check must
     * wait for that entry, and for no later one.
     */
    @Test
    void renewalNeedsOnlyTheCommitOfItsRemoval() {
        Expiries inTime = withCheckpointAtIndex2();
        inTime.keptAlive(7, 60, 1, 3);
        inTime.applied(checkpoint(0), new EntryId(1, 3), 1);
        assertThatNoException().isThrownBy(() -> inTime.keptAlive(7, 60, 1, 3));

        Expiries late = withCheckpointAtIndex2();
        late.keptAlive(7, 60, 1, 3);
        assertThatThrownBy(() -> late.applied(checkpoint(0), new EntryId(1, 4), 1))
                .hasMessageContaining("a renewal removes the checkpoint");
        assertThatThrownBy(() -> withCheckpointAtIndex2().keptAlive(7, 60, 1, 2))
                .hasMessageContaining("a renewal removes the checkpoint");
    }

    private static Expiries withCheckpointAtIndex2() {
        Expiries expiries = new Expiries(History.builder(), new RarePoints(), () -> 0);
        expiries.applied(InternalRaftRequest.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)).build(),
                new EntryId(1, 1), 1);
        expiries.applied(checkpoint(30), new EntryId(1, 2), 1);
        return expiries;
    }

    private static InternalRaftRequest checkpoint(long seconds) {
        var checkpoint = LeaseCheckpoint.newBuilder().setID(7).setRemainingTTL(seconds);
        return InternalRaftRequest.newBuilder().setGrantIndexMax(1)
                .setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder().addCheckpoints(checkpoint))
                .build();
    }

    /**
     * A shard leaves a host, and moves back in the same term. The host has destroyed its log, so it rightly gets a snapshot. The simulator
     * must not expect the leader to keep the entries after its old acknowledgement.
     */
    @Tag("slow")
    @Test
    void shardThatMovesBackMayNeedASnapshot() {
        Predicate<Scenario> cutsForMemory = one -> one.options()
                .catchUpEntries() >= Seeds.LONG_LOG_ENTRIES && Seeds.hasSmallLogs(one.seed())
                && !LogLimits.of(one).isDiskSmall();
        runShards(cutsForMemory, world -> {
            world.begin();
            new ShardOperator(world).begin();
            await(world, "the shards settle", world.shards()::areSettled);
            Shard shard = shardOfThree(world);
            List<Long> hosts = shard.placement().hosts();
            long leader = shard.leader().orElseThrow().id();
            long home = hosts.stream().filter(host -> host != leader).findFirst().orElseThrow();
            long free = world.shards().hosts().stream().filter(host -> !hosts.contains(host))
                    .findFirst().orElseThrow();

            move(world, shard, home, free);
            long had = shard.status(leader).orElseThrow().last().index();
            ShardCalls calls = new ShardCalls(world);
            while (shard.status(leader).orElseThrow().firstIndex() <= had + 1) {
                calls.write(shard, shard.leader().orElseThrow());
                world.runUntil(() -> false, Duration.ofMillis(10));
            }
            move(world, shard, free, home);
        });
    }

    private static void move(World world, Shard shard, long from, long to) {
        shard.placement().beginMove(to);
        CompletableFuture<ChangeResult> move = shard.leader().orElseThrow().node().membership()
                .move(from, new Member(to, List.of()), Duration.ofSeconds(10));
        await(world, "the move ends", move::isDone);
        assertThat(move.join()).isInstanceOf(ChangeResult.Done.class);
        shard.placement().endMove(from);
        await(world, "the shard settles", shard::isSettled);
    }
}
