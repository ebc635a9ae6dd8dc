// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of tasks that run at the same time on another executor. Further tasks wait, in
 * order. The callers limit their number, and tasks must not throw. Thread-safe: by its lock.
 */
final class AtMost implements Executor {
    private final Executor executor;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int free;

    AtMost(int count, Executor executor) {
        this.free = count;
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (free == 0) {
                return;
            }
            free--;
        }
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException stopping) {
            synchronized (this) {
                free++;
                waiting.remove(task);
            }
            throw stopping;
        }
    }

    private void run() {
        for (Runnable next = next(); next != null; next = next()) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = waiting.poll();
        if (next == null) {
            free++;
        }
        return next;
    }
}
