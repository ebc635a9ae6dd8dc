// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.History;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.InitialState;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.WatchResponse;
import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.Command;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.Size;
import io.jangada.simulation.internal.check.Histories;
import io.jangada.simulation.internal.client.ApiRequest;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.Recorder;
import io.jangada.simulation.internal.faults.Nemesis;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.shards.ShardCalls;
import io.jangada.simulation.internal.shards.ShardOperator;
import io.jangada.simulation.internal.shards.SleepChecks;
import io.jangada.simulation.internal.workload.Script;
import io.jangada.simulation.internal.workload.Watcher;
import io.jangada.simulation.internal.world.ClientNetwork;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.Witnesses;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The life of one cluster. First it runs with faults. Then the faults end, and the cluster must
 * answer all requests and agree on its state. Finally the checker examines the recorded history.
 * Belongs to the thread that runs it.
 */
public final class ClusterRun {
    private static final Duration PROGRESS_PAUSE_MAX = Duration.ofSeconds(4);

    private final World world;
    private final Nemesis nemesis;
    private final ShardCalls shardCalls;
    private final ShardOperator operator;
    private final HistoryBuilder history;
    private final List<RoamingClient> clients = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();

    /** @param initial the keys that clients must find before the cluster's first write */
    public ClusterRun(World world, InitialState initial) {
        this.world = world;
        Scenario scenario = world.scenario();
        history = History.builder(initial);
        nemesis = new Nemesis(world);
        shardCalls = new ShardCalls(world);
        operator = new ShardOperator(world);
        Expiries expiries = new Expiries(history, world.trace().marks(),
                world.loops().clock());
        world.invariants().tellFirsts((command, result) -> applied(expiries, command, result));
        ClientNetwork network = new ClientNetwork(world);
        addClients(scenario, network, expiries);
        addWatchers(scenario, network);
    }

    private void addWatchers(Scenario scenario, ClientNetwork network) {
        Chance chance = Chance.of(scenario.seed(), "watchers");
        for (long id = 1; id <= scenario.count(Size.WATCHERS); id++) {
            Client client = new Client(network, scenario.count(Size.CLIENTS) + id, "");
            KeyRange range = chance.once(2)
                    ? KeyRange.all()
                    : KeyRange.of(Bytes.utf8("key" + chance.below(scenario.options().keys())));
            watchers.add(new Watcher(new Script(network, new Recorder(network, history), client),
                    range));
        }
    }

    private void addClients(Scenario scenario, ClientNetwork network, Expiries expiries) {
        long count = scenario.count(Size.CLIENTS);
        long together = scenario.count(Size.CROWD);
        for (long first = 1; first <= count; first += together) {
            Crowd crowd = new Crowd(world, network, first);
            for (long id = first; id < first + together && id <= count; id++) {
                clients.add(new RoamingClient(world, id, crowd, history, expiries));
            }
        }
    }

    /** Passes {@code command} to the checks when the first member applies it. */
    private void applied(Expiries expiries, Command command, ApplyResult result) {
        InternalRaftRequest request;
        try {
            request = InternalRaftRequest.parseFrom(command.data().asByteBuffer());
        } catch (InvalidProtocolBufferException malformed) {
            throw new BrokenPromise("well-formed entries", String.valueOf(malformed));
        }
        long number = ApiRequest.numberIn(request);
        if (number != 0) {
            world.invariants().written(number, result);
            world.trueOutcomes().applied(number, request, result);
        }
        if (result instanceof ApplyResult.Done done) {
            expiries.applied(request, command.id(), done.revision());
            world.unknowns().applied(request);
            world.memory().done(command.id().index(), request);
        } else if (result.equals(new ApplyResult.Rejected(EtcdError.REQUEST_TOO_LARGE))) {
            world.marks().see(RarePoints.Point.TOO_LARGE_WHEN_APPLIED);
        }
    }

    /** Starts members, clients and faults. */
    public void begin() {
        world.begin();
        clients.forEach(RoamingClient::begin);
        beginWatchers();
        new RecentReads(world).begin();
        nemesis.begin();
        if (!world.shards().isEmpty()) {
            shardCalls.begin();
            operator.begin();
            world.idleSpells().begin();
        }
    }

    private void beginWatchers() {
        Chance chance = Chance.of(world.scenario().seed(), "watch requests");
        for (Watcher watcher : watchers) {
            watcher.beginAt(chance.between(0, 1));
            askForProgress(watcher, chance);
        }
    }

    private void askForProgress(Watcher watcher, Chance chance) {
        world.later(chance.span(World.SHORT, PROGRESS_PAUSE_MAX), () -> {
            watcher.requestProgress();
            askForProgress(watcher, chance);
        });
    }

    /** Runs with faults until the simulator's clock shows {@code nanos}. */
    public void runTo(long nanos) {
        world.runUntil(() -> false,
                Duration.ofNanos(Math.max(0, nanos - world.loops().clock().nanos())));
    }

    /** Ends the faults, lets the cluster recover, and checks its history. */
    public void finish() {
        shardCalls.end();
        operator.end();
        nemesis.end();
        recover();
        world.unknowns().end();
        History told = history.build();
        markWatches(told);
        Histories.check(world.trueOutcomes().of(told, world.loops().clock().nanos()));
        if (!world.shards().isEmpty()) {
            new SleepChecks(world, shardCalls).run();
        }
    }

    private void markWatches(History told) {
        watchers.stream().filter(Watcher::hasPaused)
                .forEach(_ -> world.marks().see(RarePoints.Point.WATCH_DECLINED));
        told.watches().forEach(watch -> watch.responses().forEach(response -> {
            if (response instanceof WatchResponse.Compacted) {
                world.marks().see(RarePoints.Point.WATCH_COMPACTED);
            } else if (response instanceof WatchResponse.Created
                    && watch.request().startRevision() > 1) {
                world.marks().see(RarePoints.Point.WATCH_RESUMED);
            }
        }));
    }

    public World world() {
        return world;
    }

    /** The number of client requests so far. */
    public int operationCount() {
        return history.operationCount() + shardCalls.count();
    }

    /**
     * Checks liveness: without faults, every request gets an answer and all members reach the same
     * state.
     */
    private void recover() {
        Set<RoamingClient> done = new HashSet<>();
        clients.forEach(RoamingClient::end);
        await("every request ends", () -> clients.stream().allMatch(RoamingClient::isIdle));
        world.loop().executeAndWait(() -> clients.forEach(client -> write(client, done)));
        await("every client can write", () -> done.size() == clients.size());
        await("all members have applied the same", this::areEqual);
        await("no configuration is joint", () -> members().stream()
                .noneMatch(member -> member.node().status().confState().isJoint()));
        checkHashes();
        await("every member is ready", () -> members().stream().allMatch(ServerProcess::isReady));
        await("the voters have recorded each other's runs", this::votersKnowEachOther);
        await("whoever was removed hears so", () -> world.running().stream()
                .map(seat -> seat.process().orElseThrow())
                .allMatch(process -> members().contains(process)
                        || process.node().status().last().index() == 0));
        world.invariants().settle();
        world.retireAllBut(members());
        Set<Watcher> told = new HashSet<>();
        world.loop().executeAndWait(
                () -> watchers.forEach(watcher -> watcher.finish(() -> told.add(watcher))));
        await("every watcher is told everything", () -> told.size() == watchers.size());
    }

    /**
     * Repeats a write of {@code client} until it succeeds. It goes only to current members, because a removed process may
     * still run.
     */
    private void write(RoamingClient client, Set<RoamingClient> done) {
        client.write(members(), written -> {
            if (written) {
                done.add(client);
            } else {
                write(client, done);
            }
        });
    }

    private void await(String what, BooleanSupplier reached) {
        Duration allowed = world.recoveryTime();
        if (!world.runUntil(reached, allowed)) {
            world.running().forEach(seat -> world.trace()
                    .tell(String.valueOf(seat.process().orElseThrow().node().status())));
            throw new BrokenPromise("liveness",
                    "not within " + allowed.toSeconds() + " s of peace: " + what);
        }
    }

    private List<ServerProcess> members() {
        List<ServerProcess> members = new ArrayList<>();
        ConfState confState = world.leader().map(leader -> leader.node().status().confState())
                .orElse(ConfState.EMPTY);
        Set<Long> ids = new HashSet<>(confState.voters());
        ids.addAll(confState.learners());
        for (Seat seat : world.running()) {
            if (ids.contains(seat.id())) {
                members.add(seat.process().orElseThrow());
            }
        }
        return members.size() == ids.size() ? members : List.of();
    }

    private boolean areEqual() {
        List<ServerProcess> members = members();
        long last = members.stream().mapToLong(member -> member.node().status().last().index())
                .max().orElse(0);
        return last >= world.invariants().appliedMax() && members.stream()
                .allMatch(member -> member.node().status().applied() == last);
    }

    /* Without this check, members that record no runs would pass, because they never lose a disk. */
    private boolean votersKnowEachOther() {
        return world.leader().map(leader -> leader.node().status().confState().voters())
                .filter(voters -> voters.stream()
                        .allMatch(voter -> Witnesses.allKnow(world, voters, voter)))
                .isPresent();
    }

    private void checkHashes() {
        KvHash first = null;
        for (ServerProcess member : members()) {
            try (ReadView view = member.store().view()) {
                KvHash hash = view.hashKv(0);
                if (first != null && !first.equals(hash)) {
                    throw new BrokenPromise("equal states",
                            "member " + member.id() + " has " + hash + ", another "
                                    + first);
                }
                first = hash;
            }
        }
    }
}
