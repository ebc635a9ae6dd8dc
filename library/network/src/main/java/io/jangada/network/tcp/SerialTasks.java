// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one after the other on an executor with many threads. Each task sees the effects of
 * the earlier ones. The callers limit the number of tasks. Thread-safe: it holds its lock only to
 * add or take a task.
 */
final class SerialTasks {
    private final Executor executor;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean running;

    SerialTasks(Executor executor) {
        this.executor = executor;
    }

    /** Adds a task. Returns false if the executor accepts no more. */
    boolean add(Runnable task) {
        synchronized (waiting) {
            waiting.add(task);
            if (running) {
                return true;
            }
            running = true;
        }
        try {
            executor.execute(this::run);
            return true;
        } catch (RejectedExecutionException _) {
            synchronized (waiting) {
                waiting.clear();
                running = false;
            }
            return false;
        }
    }

    private void run() {
        for (Runnable next = next(); next != null; next = next()) {
            next.run();
        }
    }

    private @Nullable Runnable next() {
        synchronized (waiting) {
            Runnable next = waiting.poll();
            running = next != null;
            return next;
        }
    }
}
