// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import io.jangada.benchmarks.calls.Cluster.Load;
import io.jangada.benchmarks.calls.Order.Effect;
import io.jangada.benchmarks.load.Completion;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.TypedGroup;
import io.jangada.raftnode.WaitResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The loads of a {@link TypedGroup}, which are the same in the process and remotely. Thread-safe: it has only atomic counters. */
final class TypedLoads {
    private static final Duration WITHIN = Duration.ofMinutes(1);
    private static final int FAR_TIMER_COUNT = 10_000;

    private final TypedGroup<Order, Long, Long, Bytes> group;
    private final Bytes input;
    private final LongAdder acknowledged;
    private final AtomicLong keyCount = new AtomicLong();
    private final AtomicLong lastIndex = new AtomicLong();

    /** Blocks for one call, which opens the session and gives the waits an index. */
    TypedLoads(TypedGroup<Order, Long, Long, Bytes> group, Bytes input, LongAdder acknowledged) {
        this.group = group;
        this.input = input;
        this.acknowledged = acknowledged;
        lastIndex.set(call(Effect.NONE, "").join());
    }

    /** A load whose {@code operation} tells whether its result is right. */
    static Load checking(Supplier<CompletableFuture<Boolean>> operation) {
        return completion -> {
            var _ = operation.get().whenComplete((isRight, thrown) -> {
                if (thrown != null) {
                    System.err.println("calls: " + thrown);
                }
                completion.completed(thrown == null && isRight);
            });
        };
    }

    private CompletableFuture<Long> call(Effect effect, String key) {
        return group.callAsync(new Order(effect, key, input)).thenApply(index -> {
            acknowledged.increment();
            return index;
        });
    }

    Load calls() {
        return checking(() -> call(Effect.NONE, "").thenApply(index -> index > lastIndex.get()));
    }

    Load reads() {
        return checking(() -> group.readAsync(Consistency.LINEARIZABLE, (long) input.size())
                .thenApply(answer -> input.equals(answer.value())));
    }

    /** The calls must wake none of the waits, and a final command must wake them all. */
    Load callsBesideWaits() {
        List<CompletableFuture<WaitResult>> waits = IntStream.range(0, Order.IDLE_WAIT_COUNT)
                .mapToObj(key -> group.awaitAsync(Integer.toString(key), lastIndex.get(), WITHIN))
                .toList();
        lastIndex.set(call(Effect.NONE, "").join()); // The host has then received the waits.
        Load calls = calls();
        return new Load() {
            @Override
            public void propose(Completion completion) {
                calls.propose(completion);
            }

            @Override
            public void finish() throws IOException {
                boolean hasAnyEnded = waits.stream().anyMatch(CompletableFuture::isDone);
                long index = call(Effect.SIGNAL_IDLE_WAITS, "").join();
                if (hasAnyEnded || !waits.stream().allMatch(wait -> covers(wait.join(), index))) {
                    throw new IOException("a wait has ended without its signal");
                }
            }
        };
    }

    Load wokenWaits() {
        return checking(() -> {
            String key = "wait" + keyCount.incrementAndGet();
            return group.awaitAsync(key, lastIndex.get(), WITHIN)
                    .thenCombine(call(Effect.SIGNAL, key), (result, index) -> {
                        lastIndex.accumulateAndGet(index, Math::max);
                        return covers(result, index);
                    });
        });
    }

    Load timers() {
        return checking(
                () -> call(Effect.SET_FAR_TIMER,
                        "far" + keyCount.incrementAndGet() % FAR_TIMER_COUNT)
                        .thenApply(index -> index > lastIndex.get()));
    }

    Load firings() {
        return checking(() -> {
            String key = "due" + keyCount.incrementAndGet();
            return call(Effect.SET_DUE_TIMER, key)
                    .thenCompose(index -> group.awaitAsync(key, index, WITHIN).thenApply(result -> {
                        acknowledged.increment();
                        return covers(result, index + 1);
                    }));
        });
    }

    private static boolean covers(WaitResult result, long signalIndex) {
        return result instanceof WaitResult.MaybeChanged(long index) && index >= signalIndex;
    }
}
