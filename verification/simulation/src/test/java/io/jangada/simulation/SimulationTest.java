// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.membership.Attributes;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.aging.LongRun;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.Reply;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.locks.LockRun;
import io.jangada.simulation.internal.operator.Operator;
import io.jangada.simulation.internal.repair.RepairRun;
import io.jangada.simulation.internal.repair.SparseRun;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.volumes.VolumeRun;
import io.jangada.simulation.internal.world.ClientNetwork;
import io.jangada.simulation.wire.EtcdWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs ranges of seeds, and checks that they keep all promises and reach the rare points of their faults. The thorough
 * test runs {@code -Djangada.seeds} seeds, beginning with {@code -Djangada.seed}. A bug that a seed finds gets a script in
 * {@link MemberScenariosTest} or {@link SimulatorScenariosTest}.
 */
@Tag("slow")
@Tag("seeds")
class SimulationTest {
    private static final long FIRST_SEED = Long.getLong("jangada.seed", 3);
    private static final int SEEDS = Integer.getInteger("jangada.seeds", 30);
    private static final Duration SPAN = Duration.ofSeconds(60);

    @Test
    void everyPromiseIsKept() {
        areKept(1, 2);
    }

    @Tag("thorough")
    @Test
    void everyPromiseIsKeptWithMoreSeeds() {
        areKept(FIRST_SEED, SEEDS);
    }

    /** Only the seeds from 1000 on have shards, repair runs, server runs and lock runs. Four in a row have all other kinds of runs too. */
    @Tag("thorough")
    @Tag("gate")
    @Test
    void everyKindOfRunKeepsEveryPromise() {
        Set<Fault> all = EnumSet.allOf(Fault.class);
        for (int i = 0; i < 4; i++) {
            isKept(Scenario.of(Seeds.FIRST_WITH_SHARDS + i, all, Duration.ofSeconds(10))
                    .withFaults(all));
        }
    }

    /** Shards fall asleep, wake, move and lose their leaders, while all faults happen. */
    @Tag("thorough")
    @Test
    void manyGroupsKeepEveryPromise() {
        Set<Fault> all = EnumSet.allOf(Fault.class);
        Scenario scenario = Scenario.of(Seeds.FIRST_WITH_SHARDS, all, Duration.ofSeconds(15))
                .withFaults(all).with(Size.VOTERS, 4).with(Size.LEARNERS, 0);

        assertThat(isKept(scenario)).contains("server group sleeps")
                .anyMatch(mark -> mark.endsWith("of a sleeping leader"));
    }

    @Tag("thorough")
    @Test
    void operatorKeepsEveryPromiseAndRepeatsItsRun() {
        assertThat(LongStream.of(1, 2, 3, 4, 1).map(seed -> {
            System.out.println("the operator's seed is " + seed);
            Trace trace = new Trace(() -> 0);
            new Operator(seed, trace).run(Duration.ofSeconds(30));
            return trace.hash();
        }).distinct()).hasSize(4);
    }

    @Tag("thorough")
    @Test
    void longRunKeepsEveryPromiseAndRepeatsItself() {
        List<String> events = new ArrayList<>();

        assertThat(LongStream.of(1, 2, 3, 4, 1).map(seed -> {
            System.out.println("the long run's seed is " + seed);
            Trace trace = new Trace(() -> 0);
            new LongRun(seed, trace).run(SPAN);
            events.addAll(trace.lines());
            return trace.hash();
        }).distinct()).hasSize(4);
        assertThat(String.join("\n", events)).contains("splits off", "gets another disk",
                "refuses a start", "has recovered", "SupersededException", "moves back",
                "restarts while it joins", "repeats the creation");
    }

    @Tag("thorough")
    @Test
    void sparseRunKeepsEveryPromiseAndRepeatsItself() {
        List<String> events = new ArrayList<>();

        assertThat(LongStream.rangeClosed(0, 15).map(run -> {
            System.out.println("the sparse run's seed is " + run % 15);
            Trace trace = new Trace(() -> 0);
            new SparseRun(run % 15, trace).run(Duration.ofSeconds(30));
            events.addAll(trace.lines());
            return trace.hash();
        }).distinct()).hasSize(15);
        assertThat(String.join("\n", events)).contains("opens its state", "is reinstalled",
                "start without their volumes", "is to move", "is partitioned");
    }

    @Tag("thorough")
    @Test
    void repairRunKeepsEveryPromiseAndRepeatsItself() {
        List<String> events = new ArrayList<>();

        assertThat(LongStream.rangeClosed(0, 30).map(run -> {
            System.out.println("the repair run's seed is " + run % 30);
            Trace trace = new Trace(() -> 0);
            new RepairRun(run % 30, trace).run(Duration.ofSeconds(30));
            events.addAll(trace.lines());
            return trace.hash();
        }).distinct()).hasSize(30);
        assertThat(String.join("\n", events)).contains("freezes", "host 1.1 takes the place",
                "is copied",
                "lacks its states", "the cut link", "stops applying", "addLearner",
                "plans a recovery");
    }

    @Tag("thorough")
    @Test
    void volumeRunKeepsEveryPromiseAndRepeatsItself() {
        List<String> events = new ArrayList<>();

        assertThat(LongStream.rangeClosed(0, 30).map(run -> {
            System.out.println("the volume run's seed is " + run % 30);
            Trace trace = new Trace(() -> 0);
            new VolumeRun(run % 30, trace).run(Duration.ofSeconds(30));
            events.addAll(trace.lines());
            return trace.hash();
        }).distinct()).hasSize(30);
        assertThat(String.join("\n", events)).contains("lacks [LOG]", "lacks [HOST]",
                "gets [DATABASE] of another history", "gets a backup", "refuses to start");
    }

    @Tag("thorough")
    @Test
    void lockRunKeepsEveryPromiseAndRepeatsItself() {
        List<String> events = new ArrayList<>();

        assertThat(LongStream.rangeClosed(0, 10).map(run -> {
            long seed = LockRun.ALONE_SEED + run % 10;
            System.out.println("the lock run's seed is " + seed);
            Trace trace = new Trace(() -> 0);
            new LockRun(seed, trace).run(Duration.ofSeconds(30));
            events.addAll(trace.lines());
            return trace.hash();
        }).distinct()).hasSize(10);
        assertThat(String.join("\n", events)).contains("fires", "restores", "crashes", "freezes",
                "is suspended", "waits for its disk", "stops applying", "has a full disk",
                "shifts its wall clock", "asks for a transfer", "is partitioned");
    }

    private static void areKept(long firstSeed, int count) {
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            isKept(Scenario.of(seed, EnumSet.allOf(Fault.class), SPAN));
        }
    }

    /**
     * Members upgrade one by one while machines crash. The cluster raises its version once all have upgraded. Some members go
     * back to the older program, in time or too late.
     */
    @Tag("thorough")
    @Test
    void aClusterIsUpgradedWhileItRuns() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= 4; seed++) {
            seen.addAll(isKept(Scenario.of(seed, EnumSet.of(Fault.CRASH, Fault.KILL), SPAN)
                    .withFaults(EnumSet.of(Fault.CRASH, Fault.UPGRADE)).with(Size.VOTERS, 3)));
        }
        assertThat(seen).contains("version raised", "went back", "went back too late");
    }

    /** The seeds begin a new cluster in each possible way, and members of the old cluster come back. */
    @Tag("thorough")
    @Test
    void clustersAreRestoredAndForced() {
        assertThat(marks(EnumSet.of(Fault.WIPE, Fault.CRASH), 1, 30)).contains(
                "restored from a backup", "restored from a survivor", "restored with a bump",
                "forced", "crash while forcing", "begun twice", "survivor with uncommitted entries",
                "old member refused", "old member superseded");
    }

    /** A server proposes a request for single keys without a survey. The members reject it if it is too large. */
    @Tag("thorough")
    @Test
    void smallMembersAreSparedAfterAProposal() {
        assertThat(marks(EnumSet.of(Fault.DELAY, Fault.PAUSE), 21, 40))
                .contains("too large when applied");
    }

    /** A transaction with a range gets a survey, so it never enters the log if it is too large. */
    @Tag("thorough")
    @Test
    void smallMembersAreSparedBeforeAProposal() {
        ScriptedWorld.run(3, world -> {
            ScriptedWorld.start(world, 1);
            ScriptedWorld.start(world, 3); // Member 2 would replace the script's limit by its own.
            world.runUntil(() -> false, Duration.ofSeconds(10));
            ScriptedWorld.apply(world, InternalRaftRequest.newBuilder().setClusterMemberAttrSet(
                    ClusterMemberAttrSetRequest.newBuilder().setMemberID(2)
                            .setMemberAttributes(Attributes.newBuilder().setEntryBytesMax(4_000))));
            var put = new Request.Put(Bytes.utf8("key"), Bytes.utf8("x".repeat(6_000)), 0, false);
            ScriptedWorld.apply(world, InternalRaftRequest.newBuilder().setPut(EtcdWords.put(put)));
            long before = world.commitMax();
            var txn = new Request.Txn(List.of(),
                    List.of(new Request.DeleteRange(KeyRange.all(), true)), List.of());
            var network = new ClientNetwork(world);
            List<Reply<?>> replies = new ArrayList<>();

            world.later(Duration.ZERO, () -> new Client(network, 1, "").call(KVGrpc.getTxnMethod(),
                    EtcdWords.txn(txn), replies::add));
            ScriptedWorld.await(world, "the call ends", () -> !replies.isEmpty());

            assertThat(replies.getFirst().error()).contains(EtcdError.REQUEST_TOO_LARGE);
            assertThat(world.commitMax()).isEqualTo(before);
        });
    }

    /** Drifting clocks are the only fault, so each seed checks that its first leader stays. */
    @Tag("thorough")
    @Test
    void narrowLinksAndSlowStateMachinesDeposeNoLeader() {
        assertThat(marks(EnumSet.of(Fault.DRIFT), 1, 30)).contains("buffer full",
                "slow state machine", "links flap", "minority hears a false gone",
                "interrupt flag left");
    }

    @Tag("thorough")
    @Test
    void killedLeadersAreReplacedAtOnce() {
        assertThat(marks(EnumSet.of(Fault.KILL), 1, 9)).contains("killed leader replaced");
    }

    @Tag("thorough")
    @Test
    void logsAreReadBackAndRewrittenWhileMachinesCrash() {
        assertThat(marks(EnumSet.of(Fault.CRASH), 1, 30)).contains("entries read back",
                "log rewritten", "crash in a rewrite", "second group fails");
    }

    /** Runs the seeds from {@code first} to {@code last} with three voters and {@code faults}, and returns the rare points that they reach. */
    private static Set<String> marks(Set<Fault> faults, long first, long last) {
        Set<String> seen = new TreeSet<>();
        for (long seed = first; seed <= last; seed++) {
            seen.addAll(isKept(Scenario.of(seed, faults, Duration.ofSeconds(8)).withFaults(faults)
                    .with(Size.VOTERS, 3)));
        }
        return seen;
    }

    private static Set<String> isKept(Scenario scenario) {
        Verdict verdict = Simulation.run(scenario);
        if (verdict instanceof Verdict.Broken broken) {
            Replay.timeline(broken).forEach(System.out::println);
            broken.cause().printStackTrace(System.out);
            System.out.println(Replay.test(broken));
        }
        assertThat(verdict).as(Replay.command(scenario)).isInstanceOf(Verdict.Kept.class);
        return verdict.marks().keySet();
    }
}
