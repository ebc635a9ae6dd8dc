// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A future that a node's loop completes. If the node's own run waits for it, the future throws
 * instead of causing a deadlock. Dependent stages have no such check, because other threads may
 * complete them. Thread-safe.
 */
final class LoopFuture<T> extends CompletableFuture<T> {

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

    private void refuseDeadlock() {
        if (!isDone() && Thread.currentThread().equals(runner.thread)) {
            throw new IllegalStateException("the node's loop cannot wait for a result that it"
                    + " must compute itself: use thenAccept instead of join or get");
        }
    }
}
