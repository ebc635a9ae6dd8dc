// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A future that a node's loop completes. If that loop waits for it, or for a stage that depends on
 * it, the future throws instead of causing a deadlock. Thread-safe.
 */
final class LoopFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    /** The thread that runs a node at this moment. */
    static final class Runner {
        /** Not volatile: a thread only compares it with itself, and always sees its own writes. */
        private @Nullable Thread thread;

        void begin() {
            thread = Thread.currentThread();
        }

        void end() {
            thread = null;
        }
    }

    private final Runner runner;

    LoopFuture(Runner runner) {
        this.runner = runner;
    }

    @Override
    public T join() {
        refuseDeadlock();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        refuseDeadlock();
        return super.get();
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new LoopFuture<>(runner);
    }

    private void refuseDeadlock() {
        if (!isDone() && Thread.currentThread().equals(runner.thread)) {
            throw new IllegalStateException("the node's loop cannot wait for a result that it"
                    + " must compute itself: use thenAccept instead of join or get");
        }
    }
}
