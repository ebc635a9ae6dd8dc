// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.servers;

import io.grpc.Status;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthGrpc;
import io.jangada.checker.history.History;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.InitialState;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagSyntaxException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.check.Histories;
import io.jangada.simulation.internal.client.Connection;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.socket.NettyLoop;
import io.jangada.simulation.internal.workload.Setup;
import io.jangada.simulation.internal.workload.Shortage;
import io.jangada.simulation.internal.workload.SigningKey;
import io.jangada.simulation.internal.workload.Workloads;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three whole servers with little memory, and clients that use the etcd API over HTTP/2, in a virtual time of their own. In each round, some
 * {@link Workloads} begin, one kind of trouble may come and go, and all of them must finish.
 */
public final class ServerRun implements Stage {
    /** Added to a seed, this gives only that seed's server run. */
    public static final long ALONE_SEED = 4_000_000_000_000L;
    private static final int MEMBER_COUNT = 3;
    private static final Duration SPAN_PER_ROUND = Duration.ofSeconds(10);
    private static final Duration LATENCY_MIN = Duration.ofNanos(100_000);
    private static final Duration LATENCY_MAX = Duration.ofMillis(20);
    private static final Duration PEER_LATENCY_MAX = Duration.ofMillis(5);
    /** Less than an election timeout. */
    private static final Duration MOMENT = Duration.ofMillis(300);
    /** More than a client needs to get a response and send its next request. */
    private static final Duration LAG = Duration.ofMillis(60);
    private static final int WINDOW_BYTES = 64 << 10;
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(9);

    private final Scenario scenario;
    private final Setup setup;
    private final SigningKey key;
    private final Testbed bed;
    private final Chance chance;
    private final LoopbackHub hub;
    private final NettyLoop clientLoop;
    private final List<ServerMachine> machines;
    private final HistoryBuilder history = History.builder(InitialState.EMPTY);
    private final Workloads workloads;
    private final Map<Trouble, Long> troubleEndNanos = new TreeMap<>();
    /** The clients that know only one server. */
    private final Map<Long, ServerMachine> pinned = new TreeMap<>();
    private boolean isDropping;
    private boolean mayHaveAlarm;
    /** The member that gets its messages late; 0 if none does. */
    private long laggard;

    public ServerRun(Scenario scenario, Trace trace) {
        this(scenario, Setup.random(Chance.of(scenario.seed() % ALONE_SEED, "setup"),
                scenario.faults().contains(Fault.UPGRADE)), trace);
    }

    ServerRun(Scenario scenario, Setup setup, Trace trace) {
        this.scenario = scenario;
        this.setup = setup;
        key = new SigningKey(setup);
        bed = new Testbed(scenario.seed() % ALONE_SEED, "servers", trace);
        chance = bed.chance;
        long latencyNanos = chance.nanos(LATENCY_MIN, PEER_LATENCY_MAX);
        hub = new LoopbackHub((parcel, deliver, lose) -> {
            parcel.message().ifPresent(this::sent);
            bed.wires.schedule(isDropping ? lose : deliver,
                    parcel.to() == laggard ? LAG.toNanos() : latencyNanos);
        });
        clientLoop = new NettyLoop(bed.wires, bed.time.clock());
        machines = IntStream.rangeClosed(1, MEMBER_COUNT).mapToObj(this::machine).toList();
        workloads = new Workloads(this, setup, history);
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= Seeds.FIRST_WITH_SHARDS;
    }

    private ServerMachine machine(int number) {
        long heapBytes = setup.heapBytes(chance);
        String cluster = IntStream.rangeClosed(1, MEMBER_COUNT)
                .mapToObj(one -> "server" + one + "=" + peerUrl(one))
                .collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(setup.flags(key));
        Collections.addAll(flags, "--name=server" + number,
                "--data-dir=" + MemberFiles.DATA_DIR,
                "--initial-advertise-peer-urls=" + peerUrl(number), "--initial-cluster=" + cluster,
                "--strict-reconfig-check=false", "--corrupt-check-time=3s",
                "--compact-hash-check-enabled", "--compact-hash-check-time=2s", "--bcrypt-cost=4",
                "--watch-progress-notify-interval=1s",
                "--client-stall-timeout=5m", // A shorter one would end a deadlock before the run sees it.
                "--max-pending-response-bytes=" + (chance.oneOf(List.of(2, 4, 16)) << 20),
                "--snapshot-count=" + chance.oneOf(List.of(20, 10_000)),
                "--snapshot-catchup-entries=" + chance.oneOf(List.of(5, 5_000)));
        try {
            return new ServerMachine(bed, hub,
                    ServerFlags.config(FlagValues.of(FlagArguments.parse(flags), Map.of())),
                    ServerOptions.DEFAULT
                            .withLeaseCheckpointInterval(Duration.ofSeconds(chance.between(0, 1))),
                    new Sizes(2 * heapBytes, heapBytes, 2));
        } catch (FlagSyntaxException | ConfigException wrong) {
            throw new IllegalStateException(wrong);
        }
    }

    /* A follower never learns the results of its writes that a snapshot covers, as in etcd. With a short log, that needs no other fault. */
    private void sent(Message message) {
        if (message instanceof Message.InstallSnapshot) {
            troubleEndNanos.merge(Trouble.FAULT, nanos(), Math::max);
        }
    }

    private static String peerUrl(int number) {
        return "http://127.0.0." + number + ":2380";
    }

    /** Returns the virtual time that the run took. */
    public Duration run() {
        play(_ -> runRounds());
        return Duration.ofNanos(nanos());
    }

    /** The number of operations in the checker's history. */
    public int operationCount() {
        return history.operationCount();
    }

    /** The number of applied entries, after {@link #run}. */
    public long appliedCount() {
        return machines.getFirst().status().applied();
    }

    /** Starts the cluster, lets {@code script} start workloads, and checks the end. Call it once. */
    void play(Consumer<Workloads> script) {
        try (key) {
            prepare();
            script.accept(workloads);
            awaitWorkloads();
            finish();
        }
    }

    private void prepare() {
        machines.getFirst().start(setup.firstVersion());
        machines.stream().skip(1).forEach(ServerMachine::start);
        awaitHealth();
        if (setup.firstVersion() == Applier.VERSION && chance.once(4)) {
            workloads.migrate();
            awaitWorkloads();
        }
        workloads.reachLimit();
        awaitWorkloads();
        if (setup.hasAuth()) {
            workloads.enableAuth();
            awaitWorkloads();
        }
        workloads.beginMirror();
        awaitWorkloads();
    }

    private void runRounds() {
        for (long left = Math.max(1, scenario.span().dividedBy(SPAN_PER_ROUND)); left > 0; left--) {
            workloads.startSome();
            pass(MOMENT);
            chance.oneOf(troubles()).accept(chance.oneOf(machines));
            workloads.startSome();
            awaitWorkloads();
        }
    }

    private void finish() {
        workloads.finishMirror();
        awaitWorkloads();
        if (setup.hasAuth() && chance.once(4)) {
            workloads.disableAuth();
            awaitWorkloads();
        }
        awaitFree(EnumSet.complementOf(EnumSet.of(Lane.OPEN_CALLS))); // That lane also counts idle connections.
        workloads.disconnect();
        awaitFree(EnumSet.allOf(Lane.class));
        bed.await("no stream leaks",
                () -> machines.stream().allMatch(machine -> machine.openStreamCount() == 0),
                () -> "the servers hold "
                        + machines.stream().map(ServerMachine::openStreamCount).toList());
        Histories.check(history.build());
    }

    private List<Consumer<ServerMachine>> troubles() {
        List<Consumer<ServerMachine>> troubles = new ArrayList<>(
                List.of(this::intervene, this::restart, this::restart));
        if (scenario.faults().contains(Fault.CRASH)) {
            troubles.add(this::crash);
        }
        if (scenario.faults().contains(Fault.PARTITION)) {
            troubles.add(_ -> dropMessages());
            troubles.add(this::isolate);
        }
        if (scenario.faults().contains(Fault.PAUSE)) {
            troubles.add(this::pause);
        }
        if (scenario.faults().contains(Fault.DELAY) && setup.hasAuth()) {
            troubles.add(this::lag);
        }
        return troubles;
    }

    private void intervene(ServerMachine machine) {
        awaitWorkloads(); // So some workloads see no trouble at all.
        during(Trouble.FAULT, () -> {
            mayHaveAlarm = true;
            workloads.intervene(machine.id);
            workloads.startSome();
            awaitWorkloads();
        });
    }

    private void restart(ServerMachine machine) {
        during(Trouble.CLEAN_STOP, () -> {
            machine.stop();
            pass(MOMENT);
            machine.start();
        });
    }

    private void crash(ServerMachine machine) {
        during(Trouble.FAULT, () -> {
            machine.kill();
            pass(OUTAGE_MAX);
            machine.start();
        });
    }

    private void pause(ServerMachine machine) {
        during(Trouble.FAULT, () -> {
            tell(machine + " pauses");
            machine.loops().pause();
            pass(OUTAGE_MAX);
            machine.loops().wake();
        });
    }

    /** A user of this server learns of each grant before the server does. */
    private void lag(ServerMachine machine) {
        during(Trouble.FAULT, () -> {
            tell(machine + " lags");
            laggard = machine.id;
            pinned.put(workloads.startTenant(), machine);
            awaitWorkloads();
            laggard = 0;
        });
    }

    /** The leader stays, so followers do not learn that their proposals are lost. */
    private void dropMessages() {
        during(Trouble.FAULT, () -> {
            tell("all links between the servers drop messages");
            isDropping = true;
            workloads.startSome();
            bed.time.runFor(MOMENT);
            isDropping = false;
            machines.forEach(from -> machines.stream().filter(to -> to != from).forEach(to -> {
                hub.disconnect(from.id, to.id); // TCP loses bytes only with their connection.
                hub.connect(from.id, to.id);
            }));
        });
    }

    private void isolate(ServerMachine machine) {
        during(Trouble.FAULT, () -> {
            tell(machine + " is partitioned");
            hub.isolate(machine.id);
            bed.time.runFor(chance.span(MOMENT, OUTAGE_MAX));
            if (machine.status().leader() == 0) {
                requireLeader(machine);
            }
            hub.heal();
        });
    }

    /** The member has no leader, and cannot find one. Without the header, it would serve this call. */
    private void requireLeader(ServerMachine machine) {
        var end = new CompletableFuture<Status>();
        later(Duration.ZERO, () -> {
            var connection = new Connection(this, machine.port().dial(clientLoop, 0, LATENCY_MIN),
                    WINDOW_BYTES);
            var call = connection.open(HealthGrpc.getCheckMethod(),
                    new DefaultHttp2Headers().add("hasleader", "true"), List.of());
            call.listen(_ -> {}, status -> {
                connection.close();
                end.complete(status);
            });
            call.send(HealthCheckRequest.getDefaultInstance());
        });
        if (bed.result(end).isOk()) {
            throw broken("a call can require a leader", machine + " has served it without one");
        }
    }

    private void during(Trouble trouble, Runnable steps) {
        troubleEndNanos.put(trouble, Long.MAX_VALUE);
        steps.run();
        awaitHealth();
        troubleEndNanos.put(trouble, nanos());
    }

    private void pass(Duration max) {
        bed.time.runFor(chance.span(Duration.ZERO, max));
    }

    /** Looks twice, because a member may not yet have noticed that its leader is gone. */
    private void awaitHealth() {
        Supplier<String> seen = () -> machines.stream().map(ServerMachine::status).toList()
                .toString();
        bed.await("liveness", this::isHealthy, seen);
        bed.time.runFor(MOMENT);
        bed.await("liveness", this::isHealthy, seen);
        tell("the cluster is healthy");
    }

    private boolean isHealthy() {
        RaftStatus first = machines.getFirst().status();
        return first.leader() != 0 && machines.stream().allMatch(machine -> machine.isReady()
                && machine.status().leader() == first.leader()
                && machine.status().applied() == first.last().index());
    }

    private void awaitWorkloads() {
        bed.await("no call waits for ever", () -> workloads.unfinished().isEmpty(),
                () -> workloads.unfinished() + " with " + busyLanes());
    }

    private void awaitFree(Set<Lane> lanes) {
        bed.await("no turn leaks",
                () -> busyLanes().stream().map(Load.OfLane::lane).noneMatch(lanes::contains),
                () -> busyLanes().toString());
    }

    private List<Load.OfLane> busyLanes() {
        return machines.stream().flatMap(machine -> machine.busyLanes().stream()).toList();
    }

    @Override
    public Channel dial(long client) {
        ServerMachine machine = pinned.getOrDefault(client,
                chance.oneOf(machines.stream().filter(ServerMachine::isUp).toList()));
        tell("client " + client + " connects to " + machine);
        return machine.port().dial(clientLoop, client, chance.span(LATENCY_MIN, LATENCY_MAX));
    }

    @Override
    public Trouble troubleSince(long nanos) {
        if (setup.shortage() != Shortage.NONE) {
            return Trouble.FAULT;
        }
        return Stream.of(Trouble.FAULT, Trouble.CLEAN_STOP)
                .filter(trouble -> troubleEndNanos.getOrDefault(trouble, -1L) >= nanos).findFirst()
                .orElse(Trouble.NONE);
    }

    @Override
    public boolean explains(EtcdError error, long nanos) {
        return switch (error) {
            case USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION -> setup.hasAuth();
            case TOO_MANY_REQUESTS -> setup.shortage() == Shortage.RATE;
            case REQUEST_TOO_LARGE -> setup.shortage() == Shortage.MEMORY;
            case NO_SPACE -> setup.shortage() == Shortage.SPACE
                    || (mayHaveAlarm && troubleSince(nanos) == Trouble.FAULT);
            default -> false;
        };
    }

    @Override
    public Chance chance() {
        return chance;
    }

    @Override
    public long nanos() {
        return bed.time.clock().nanos();
    }

    @Override
    public void later(Duration delay, Runnable task) {
        if (delay.isZero()) {
            bed.wires.execute(task);
        } else {
            bed.wires.schedule(task, delay.toNanos());
        }
    }

    @Override
    public void tell(String what) {
        bed.tell(what);
    }

    @Override
    public RuntimeException broken(String promise, String how) {
        return new BrokenPromise(promise, how);
    }
}
