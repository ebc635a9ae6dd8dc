// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One queue of tasks for several workers. Each worker runs one task at a time, and a task waits only while all workers are busy. The workers
 * are executors, so this also runs in virtual time. Thread-safe: one lock, not held while a task runs.
 */
final class Workers implements Executor {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    /** The worker that has worked last comes first: its caches are warm. */
    private final ArrayDeque<Executor> free;

    Workers(List<? extends Executor> workers) {
        free = new ArrayDeque<>(workers);
    }

    @Override
    public void execute(Runnable task) {
        Executor worker;
        synchronized (this) {
            waiting.add(task);
            worker = free.poll();
        }
        if (worker != null) {
            worker.execute(() -> work(worker));
        }
    }

    private void work(Executor worker) {
        Runnable task = nextOrFree(worker);
        if (task != null) {
            try {
                task.run();
            } finally {
                worker.execute(() -> work(worker));
            }
        }
    }

    private synchronized @Nullable Runnable nextOrFree(Executor worker) {
        if (waiting.isEmpty()) {
            free.push(worker);
        }
        return waiting.poll();
    }
}
