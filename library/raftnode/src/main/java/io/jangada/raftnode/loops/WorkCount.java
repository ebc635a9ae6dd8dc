// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts unfinished work, so that its owner can wait for it at the end. Thread-safe: atomic counters. */
public final class WorkCount {
    /** One more than the unfinished work, until {@link #close}. */
    private final AtomicInteger count = new AtomicInteger(1);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    void begin() {
        count.incrementAndGet();
    }

    /** Runs {@code task} as counted work. After {@link #close}, drops it and returns false. */
    public boolean maybeExecute(Executor executor, Runnable task) {
        begin(); // First, so that a concurrent close either waits for the task or prevents it.
        if (isClosed.get()) {
            end();
            return false;
        }
        executor.execute(() -> {
            try {
                task.run();
            } finally {
                end();
            }
        });
        return true;
    }

    void end() {
        if (count.decrementAndGet() == 0) {
            over.complete(null);
        }
    }

    /** Completes as soon as no work is unfinished. */
    public CompletableFuture<Void> close() {
        if (isClosed.compareAndSet(false, true)) {
            end();
        }
        return over;
    }
}
