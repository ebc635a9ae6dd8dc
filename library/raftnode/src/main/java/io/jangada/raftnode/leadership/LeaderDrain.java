// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the {@link HandOver}s of a host that closes or stalls, a limited number at a time. Each takes an election. Thousands at once would
 * wait for each other, and all those groups would refuse proposals meanwhile. Belongs to the node loop.
 */
public final class LeaderDrain {
    private static final int OPEN_MAX = 256;
    private static final long GROUP_NANOS_MAX = Duration.ofSeconds(1).toNanos();
    /** The time for all hand-overs of a host. */
    public static final long HOST_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    private final EventLoop nodeLoop;
    private final Iterator<Supplier<CompletableFuture<Boolean>>> waiting;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private int openCount;

    private LeaderDrain(EventLoop nodeLoop,
            Iterator<Supplier<CompletableFuture<Boolean>>> waiting) {
        this.nodeLoop = nodeLoop;
        this.waiting = waiting;
    }

    /**
     * Begins the hand-overs. Thread-safe.
     *
     * @param groups the {@link HandOver#requestNow} of each
     * @return completes when all have ended, or the time is up
     */
    public static CompletableFuture<Void> begin(EventLoop nodeLoop,
            List<Supplier<CompletableFuture<Boolean>>> groups) {
        LeaderDrain drain = new LeaderDrain(nodeLoop, groups.iterator());
        nodeLoop.execute(drain::beginMore);
        return drain.within(HOST_NANOS_MAX, drain.over);
    }

    private void beginMore() {
        while (openCount < OPEN_MAX && waiting.hasNext() && !over.isDone()) {
            CompletableFuture<Void> one = waiting.next().get().thenAccept(_ -> {});
            if (!one.isDone()) {
                openCount++;
                CompletableFuture<?> _ = within(GROUP_NANOS_MAX, one).thenRunAsync(() -> {
                    openCount--;
                    beginMore();
                }, nodeLoop);
            }
        }
        if (openCount == 0) {
            over.complete(null);
        }
    }

    private CompletableFuture<Void> within(long nanos, CompletableFuture<Void> future) {
        nodeLoop.schedule(() -> future.complete(null), nanos);
        return future;
    }
}
