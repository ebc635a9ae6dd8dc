// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The virtual time, the random numbers and the trace of a run that has a time of its own. */
public final class Testbed {
    public static final Duration WAIT_MAX = Duration.ofSeconds(60);
    public static final long LATENCY_NANOS = 500_000;
    /**
     * The maximum delay of a task after its due time. A random delay decides the order of tasks.
     */
    public static final int TURN_NANOS_MAX = 20_000;
    private static final Duration POLL = Duration.ofMillis(10);

    public final Chance chance;
    public final VirtualEventLoops time;
    public final EventLoop wires;
    public final Trace trace;
    private final String name;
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
    }

    public <T extends @Nullable Object> T result(CompletableFuture<T> call) {
        return result(call, "a call");
    }

    /** Lets time pass until {@code call} has ended. {@code what} names the call. */
    public <T extends @Nullable Object> T result(CompletableFuture<T> call, String what) {
        if (!time.runUntil(call::isDone, WAIT_MAX)) {
            throw new BrokenPromise("every call ends",
                    what + " is open after " + WAIT_MAX.toSeconds() + " s");
        }
        return call.join();
    }

    public long nanos() {
        return time.clock().nanos();
    }

    /** Lets time pass until {@code reached}. If that takes too long, {@code promise} is broken, and {@code seen} says how. */
    public void await(String promise, BooleanSupplier reached, Supplier<String> seen) {
        long endNanos = nanos() + WAIT_MAX.toNanos();
        while (!reached.getAsBoolean()) {
            if (nanos() > endNanos) {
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
    public <T> void check(CompletableFuture<? extends T> call, Consumer<T> check) {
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
        trace.tell(name + ", at " + Duration.ofNanos(nanos()).toMillis() + " ms: "
                + what);
    }
}
