// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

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
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The virtual time, the random numbers and the network for hosts of the library that keep their addresses. */
public final class Testbed {
    public static final int SEGMENT_BYTES = 32 << 10;
    public static final int COMMAND_BYTES_MAX = 4 << 10;
    public static final long CLUSTER_ID = 1;
    public static final Duration WAIT_MAX = Duration.ofSeconds(60);
    public static final long LATENCY_NANOS = 500_000;
    /**
     * The maximum delay of a task after its due time. A random delay decides the order of tasks.
     */
    public static final int TURN_NANOS_MAX = 20_000;
    private static final Duration POLL = Duration.ofMillis(10);
    /** Short, because idle virtual time takes most of the CPU time of a run. */
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(2);

    public final Chance chance;
    public final VirtualEventLoops time;
    public final LoopbackHub hub;
    public final EventLoop wires;
    private final String name;
    private final Trace trace;
    private long eventCount;

    public Testbed(long seed, String name, Trace trace) {
        this.name = name;
        this.trace = trace;
        chance = Chance.of(seed, name);
        time = new VirtualEventLoops(() -> chance.below(TURN_NANOS_MAX));
        wires = time.loop("wires", thrown -> {
            throw thrown instanceof RuntimeException known
                    ? known
                    : new IllegalStateException(thrown);
        });
        hub = new LoopbackHub((_, deliver, _) -> wires.schedule(deliver, LATENCY_NANOS));
    }

    public static Member member(long id) {
        return Member.of(id, "host" + id + ":1");
    }

    public static GroupConfig.Builder config(long group, GroupStart how, Collection<Long> members) {
        return GroupConfig.builder(group, how, members.stream().map(Testbed::member).toList())
                .proposalTimeout(PROPOSAL_TIMEOUT)
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(COMMAND_BYTES_MAX));
    }

    public AddressedNetwork network(long id) {
        return network(hub, id);
    }

    public AddressedNetwork network(LoopbackHub within, long id) {
        return new AddressedNetwork(within, id, wires, true,
                peer -> member(peer).addresses().getFirst());
    }

    public RaftHostBuilder builder(long id, Network network) {
        return RaftHost.builder(CLUSTER_ID, id, MemberFiles.DIRECTORY)
                .random(chance.generator())
                .network(network);
    }

    public <T extends @Nullable Object> T result(CompletableFuture<T> call) {
        await("every call ends", call::isDone, () -> "the call is open");
        return call.join();
    }

    /** Lets time pass until {@code reached}. If that takes too long, {@code promise} is broken, and {@code seen} says how. */
    public void await(String promise, BooleanSupplier reached, Supplier<String> seen) {
        long endNanos = time.clock().nanos() + WAIT_MAX.toNanos();
        while (!reached.getAsBoolean()) {
            if (time.clock().nanos() > endNanos) {
                throw new BrokenPromise(promise,
                        "not within " + WAIT_MAX.toSeconds() + " s: " + seen.get());
            }
            time.runFor(POLL);
        }
    }

    /** Ends the run with {@code failure}. A host would catch an exception of its observer. */
    public void broke(RuntimeException failure) {
        wires.execute(() -> {
            throw failure;
        });
    }

    /** Gives the result of {@code call} to {@code check}, once there is one. An exception of either ends the run. */
    public <T> void check(CompletableFuture<T> call, Consumer<T> check) {
        CompletableFuture<?> _ = call.thenAccept(check).exceptionally(thrown -> {
            broke(thrown.getCause() instanceof BrokenPromise seen
                    ? seen
                    : new IllegalStateException(thrown));
            return null;
        });
    }

    /** The number of calls of {@link #tell}. */
    public long eventCount() {
        return eventCount;
    }

    public void tell(String what) {
        eventCount++;
        trace.tell(name + ", at " + Duration.ofNanos(time.clock().nanos()).toMillis() + " ms: "
                + what);
    }
}
