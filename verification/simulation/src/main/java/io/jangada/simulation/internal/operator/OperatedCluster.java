// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.simulation.internal.kit.AddressedNetwork;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Five hosts of the library with a few groups, in a virtual time of their own. The {@link Operator} works on them. */
public final class OperatedCluster {
    private static final int HOST_COUNT = 5;
    private static final long LATENCY_NANOS = 500_000;
    /** Longer than all steps of a change of members, each with the proposal timeout. */
    private static final Duration CALL_MAX = Duration.ofSeconds(60);
    /** A host reports a stall within 1.5 s, and a transfer that has just begun may take an election timeout. */
    private static final Duration STALL_KNOWN = Duration.ofSeconds(4);

    public final VirtualEventLoops time;
    /** False stands for the server's network, or an application's own. Nothing then protects against a wrong address. */
    final boolean locates;
    final LoopbackHub hub = new LoopbackHub((parcel, deliver, _) -> carry(parcel, deliver));
    private final Trace trace;
    private final Chance chance;
    private final EventLoop wires;
    private final boolean balances;
    private final List<OperatedHost> hosts;
    private final Map<Long, OperatedGroup> groups = new TreeMap<>();

    public OperatedCluster(long seed, Trace trace) {
        this.trace = trace;
        chance = Chance.of(seed, "operated hosts");
        time = new VirtualEventLoops(() -> chance.below(Testbed.TURN_NANOS_MAX));
        wires = time.loop("wires", thrown -> {
            throw thrown instanceof RuntimeException known
                    ? known
                    : new IllegalStateException(thrown);
        });
        balances = chance.once(2);
        locates = !Chance.of(seed, "locate").once(3);
        hosts = LongStream.rangeClosed(1, HOST_COUNT).mapToObj(id -> new OperatedHost(id, this))
                .toList();
    }

    private void carry(Courier.Parcel parcel, Runnable deliver) {
        if (host(parcel.to()).blockedFor().compareTo(STALL_KNOWN) > 0
                && parcel.message().orElse(null) instanceof Message.TimeoutNow) {
            broke(new BrokenPromise("a blocked host gets no leader",
                    "host " + parcel.from() + " hands over to host " + parcel.to()));
        }
        wires.schedule(deliver, LATENCY_NANOS);
    }

    RaftHostBuilder builder(long id) {
        return RaftHost.builder(Testbed.CLUSTER_ID, id, MemberFiles.DIRECTORY)
                .random(chance.generator()).balanceLeaders(balances)
                .network(new AddressedNetwork(hub, id, wires, locates,
                        peer -> host(peer).member().addresses().getFirst()));
    }

    /** Restores the links of all hosts that are no longer cut off. */
    void reconnect() {
        hub.healLinks();
        hosts.stream().filter(host -> host.state() == OperatedHost.State.CUT_OFF)
                .forEach(host -> hub.isolate(host.id));
        for (OperatedHost from : hosts) {
            hosts.stream().filter(to -> to != from).forEach(to -> hub.connect(from.id, to.id));
        }
    }

    public List<OperatedHost> hosts() {
        return hosts;
    }

    public OperatedHost host(long id) {
        return hosts.get((int) id - 1);
    }

    /** The members {@code ids}, for a configuration of {@code group}. */
    List<Member> members(OperatedGroup group, Collection<Long> ids) {
        return ids.stream().map(id -> group.mistyped.getOrDefault(id, host(id).member())).toList();
    }

    List<OperatedGroup> groups() {
        return List.copyOf(groups.values());
    }

    /** Adds a group. The hosts will destroy an earlier generation of it. */
    public void add(OperatedGroup group) {
        tell(group + " begins on " + group.founders);
        groups.put(group.number, group);
    }

    public void reconcile() throws IOException {
        for (OperatedHost host : hosts) {
            host.reconcile();
        }
    }

    /** The member that leads {@code group} in the highest term. */
    Optional<RaftNode<Long>> leader(OperatedGroup group) {
        return hosts.stream().flatMap(host -> host.node(group).stream())
                .filter(node -> node.status().isLeader())
                .max(Comparator.comparingLong(node -> node.status().term()));
    }

    /** Lets time pass until {@code call} has ended. */
    <T extends @Nullable Object> T result(CompletableFuture<T> call, String what) {
        if (!time.runUntil(call::isDone, CALL_MAX)) {
            throw new BrokenPromise("every call ends",
                    what + " is open after " + CALL_MAX.toSeconds() + " s");
        }
        return call.join();
    }

    /** Ends the run with {@code failure}. A host would catch an exception of its observer. */
    void broke(RuntimeException failure) {
        wires.execute(() -> {
            throw failure;
        });
    }

    long nanos() {
        return time.clock().nanos();
    }

    void tell(String what) {
        trace.tell("operator, at " + Duration.ofNanos(nanos()).toMillis() + " ms: " + what);
    }
}
