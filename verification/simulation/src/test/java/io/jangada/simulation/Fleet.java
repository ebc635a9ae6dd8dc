// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.HostStatus;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.simulation.internal.kit.Counter;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.world.SeedTuning;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Real hosts with many groups and the default configuration, in virtual time. Each group has its voters on random hosts. Every message
 * takes the same time, and so does every force of a log. Only the caller causes faults.
 */
final class Fleet {
    static final int STARTS_PER_SECOND = 500;
    private static final Duration LATENCY = Duration.ofNanos(500_000);
    static final Duration FORCE = Duration.ofMillis(2);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final long TURN_NANOS = 1_000;
    /** The clocks drift apart by up to a tick before the hosts open. So the hosts do not tick together, as real machines do not. */
    private static final Duration UPTIME = Duration.ofSeconds(1_000);
    private static final double DRIFT_MAX = 1e-4;
    private static final int LOOKS_MAX = 600;
    /** Small files, because the disks are in the heap. */
    private static final WalConfig WAL = new WalConfig(1 << 20, MemberFiles.RECORD_BYTES_MAX,
            1 << 18);

    private record Host(MemberLoops loops, RaftHost host, Map<Long, RaftNode<ApplyResult>> nodes) {}

    private final VirtualEventLoops time = new VirtualEventLoops(() -> TURN_NANOS);
    private final EventLoop wires = time.loop("wires", thrown -> {
        throw new AssertionError(thrown);
    });
    private final LoopbackHub hub = new LoopbackHub(
            (parcel, deliver, _) -> carry(parcel, deliver));
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, List<Member>> groups = new TreeMap<>();
    private final Map<Long, Host> running = new TreeMap<>();
    private final Map<Long, Long> countedForces = new HashMap<>();
    private Costs costs = new Costs();

    /** Opens the hosts, and starts no group yet. */
    Fleet(int hostCount, int groupCount, int voterCount) throws IOException {
        for (long group = 1; group <= groupCount; group++) {
            groups.put(group, random.longs(1, hostCount + 1L).distinct().limit(voterCount)
                    .mapToObj(id -> new Member(id, List.of())).toList());
        }
        time.runFor(UPTIME);
        for (long id = 1; id <= hostCount; id++) {
            open(id);
        }
    }

    private void open(long id) throws IOException {
        MemberLoops loops = new MemberLoops(time, Long.toString(id),
                1 + random.nextDouble(DRIFT_MAX));
        MemoryDisk disk = disks.computeIfAbsent(id, _ -> MemoryDisk.withWindowsRules());
        disk.beforeForces(() -> {
            loops.find("wal-").filter(EventLoop::inLoop)
                    .ifPresent(wal -> wal.spend(FORCE.toNanos()));
        });
        RaftHost host = RaftHost.builder(1, id, MemberFiles.DIRECTORY).disk(disk).wal(WAL)
                .network(counted(hub.join(id, wires))).loops(loops).random(random.split()).open();
        running.put(id, new Host(loops, host, new TreeMap<>()));
    }

    private void carry(Courier.Parcel parcel, Runnable deliver) {
        if (parcel.message().isEmpty()) {
            costs.countNote();
        }
        wires.schedule(deliver, LATENCY.toNanos());
    }

    /* The courier sees neither the content of a note nor the messages to a dead host. */
    private Network counted(Network network) {
        return (Network) Proxy.newProxyInstance(Network.class.getClassLoader(),
                new Class<?>[]{Network.class}, (_, method, arguments) -> {
                    if (method.getName().equals("send")) {
                        costs.countMessage();
                    } else if (method.getName().equals("sendNote")) {
                        costs.countRows((Bytes) arguments[1]);
                    }
                    return method.invoke(network, arguments);
                });
    }

    /** Starts the groups one after the other, and waits until all sleep. */
    void start() throws IOException {
        for (Map.Entry<Long, List<Member>> group : groups.entrySet()) {
            for (Member member : group.getValue()) {
                start(member.id(), group.getKey(), group.getValue());
            }
            time.runFor(Duration.ofSeconds(1).dividedBy(STARTS_PER_SECOND));
        }
        awaitSleep();
    }

    private void start(long id, long group, List<Member> members) throws IOException {
        Host host = host(id);
        host.nodes().put(group,
                host.host().start(GroupConfig.builder(group, GroupStart.NEW, members)
                        .limits(SeedTuning.LIMITS).build(),
                        new MemoryStateMachine<>(new Counter())));
    }

    void run(Duration span) {
        time.runFor(span);
    }

    /** Returns the costs since the last call. */
    Costs takeCosts() {
        Costs taken = costs;
        costs = new Costs();
        running.forEach((id, host) -> {
            taken.countForces(host.host().forces() - countedForces.getOrDefault(id, 0L));
            countedForces.put(id, host.host().forces());
        });
        return taken;
    }

    /** Returns the disks, which no longer refer to the hosts. */
    List<MemoryDisk> detachDisks() {
        disks.values().forEach(disk -> disk.beforeForces(() -> {}));
        return List.copyOf(disks.values());
    }

    /** Proposes {@code count} commands at the leaders of random groups, at random times within {@code span}. */
    void write(int count, Duration span, Bytes command) {
        List<RaftNode<ApplyResult>> leaders = nodes().filter(node -> node.status().isLeader())
                .toList();
        List<CompletableFuture<ProposalResult<ApplyResult>>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            RaftNode<ApplyResult> leader = leaders.get(random.nextInt(leaders.size()));
            wires.schedule(() -> results.add(leader.propose(command)),
                    random.nextLong(span.toNanos()));
        }
        time.runFor(span);
        awaitSleep();
        if (!results.stream().allMatch(
                result -> result.isDone() && result.join() instanceof ProposalResult.Applied)) {
            throw new AssertionError("a write has failed");
        }
    }

    /** Crashes a host, so that its peers hear nothing more. Waits until all groups sleep again. */
    void crash(long id) {
        Host host = host(id);
        running.remove(id);
        countedForces.remove(id);
        host.loops().end();
        running.keySet().forEach(peer -> hub.disconnect(peer, id));
        host.host().network().close();
        disks.computeIfPresent(id, (_, disk) -> disk.afterCrash());
        awaitSleep();
    }

    /** Starts a crashed host with its groups, and waits until all groups sleep again. */
    void restart(long id) throws IOException {
        open(id);
        for (Map.Entry<Long, List<Member>> group : groups.entrySet()) {
            if (group.getValue().contains(new Member(id, List.of()))) {
                start(id, group.getKey(), group.getValue());
            }
        }
        awaitSleep();
    }

    HostStatus status(long id) {
        return host(id).host().status();
    }

    private void awaitSleep() {
        for (int look = 0; look < LOOKS_MAX; look++) {
            time.runFor(LOOK);
            List<HostStatus> all = running.keySet().stream().map(this::status).toList();
            if (all.stream().mapToInt(HostStatus::leaders).sum() == groups.size() && all.stream()
                    .allMatch(host -> host.awake() + host.leaderless() + host.abstaining() == 0)) {
                return;
            }
        }
        throw new AssertionError(
                "the groups do not sleep: " + running.keySet().stream().map(this::status).toList());
    }

    private Stream<RaftNode<ApplyResult>> nodes() {
        return running.values().stream().flatMap(host -> host.nodes().values().stream());
    }

    private Host host(long id) {
        return Objects.requireNonNull(running.get(id));
    }
}
