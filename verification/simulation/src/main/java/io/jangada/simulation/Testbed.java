// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The virtual time, the random numbers and the network for hosts of the library that keep their addresses. */
final class Testbed {
    static final Duration WAIT_MAX = Duration.ofSeconds(60);
    static final long LATENCY_NANOS = 500_000;
    private static final Duration POLL = Duration.ofMillis(10);
    /** Short, because idle virtual time takes most of the CPU time of a run. */
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(2);

    final Chance chance;
    final VirtualEventLoops time;
    final LoopbackHub hub;
    final EventLoop wires;
    private final String name;
    private final Trace trace;
    private long eventCount;

    Testbed(long seed, String name, Trace trace) {
        this.name = name;
        this.trace = trace;
        chance = Chance.of(seed, name);
        time = new VirtualEventLoops(() -> chance.below(World.TURN_NANOS_MAX));
        wires = time.loop("wires", thrown -> {
            throw thrown instanceof RuntimeException known
                    ? known
                    : new IllegalStateException(thrown);
        });
        hub = new LoopbackHub((parcel, deliver, lose) -> wires.schedule(deliver, LATENCY_NANOS));
    }

    static Member member(long id) {
        return Member.of(id, "host" + id + ":1");
    }

    static GroupConfig.Builder config(long group, GroupStart how, Collection<Long> members) {
        return GroupConfig.builder(group, how, members.stream().map(Testbed::member).toList())
                .proposalTimeout(PROPOSAL_TIMEOUT)
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(OperatedHost.COMMAND_BYTES_MAX));
    }

    Network network(long id) {
        return network(hub, id);
    }

    AddressedNetwork network(LoopbackHub within, long id) {
        return new AddressedNetwork(within, id, wires, true,
                peer -> member(peer).addresses().getFirst());
    }

    RaftHostBuilder builder(long id, Network network) {
        return RaftHost.builder(OperatedCluster.CLUSTER_ID, id, MemberFiles.DIRECTORY)
                .random(chance.generator())
                .network(network);
    }

    <T extends @Nullable Object> T result(CompletableFuture<T> call) {
        await("every call ends", call::isDone, () -> "the call is open");
        return call.join();
    }

    /** Lets time pass until {@code reached}. If that takes too long, {@code promise} is broken, and {@code seen} says how. */
    void await(String promise, BooleanSupplier reached, Supplier<String> seen) {
        long endNanos = time.clock().nanos() + WAIT_MAX.toNanos();
        while (!reached.getAsBoolean()) {
            if (time.clock().nanos() > endNanos) {
                throw new Violation(promise,
                        "not within " + WAIT_MAX.toSeconds() + " s: " + seen.get());
            }
            time.runFor(POLL);
        }
    }

    /** Ends the run with {@code failure}. A host would catch an exception of its observer. */
    void broke(RuntimeException failure) {
        wires.execute(() -> {
            throw failure;
        });
    }

    /** Gives the result of {@code call} to {@code check}, once there is one. An exception of either ends the run. */
    <T> void check(CompletableFuture<T> call, Consumer<T> check) {
        CompletableFuture<?> unusedEnd = call.thenAccept(check).exceptionally(thrown -> {
            broke(thrown.getCause() instanceof Violation seen
                    ? seen
                    : new IllegalStateException(thrown));
            return null;
        });
    }

    /** The number of calls of {@link #tell}. */
    long eventCount() {
        return eventCount;
    }

    void tell(String what) {
        eventCount++;
        trace.tell(name + ", at " + Duration.ofNanos(time.clock().nanos()).toMillis() + " ms: "
                + what);
    }
}
