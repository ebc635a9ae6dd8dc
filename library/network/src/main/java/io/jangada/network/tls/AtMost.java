// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of tasks that run at the same time on another executor. Further tasks wait, in
 * order. The callers limit their number, and tasks must not throw. Thread-safe: by its lock.
 */
final class AtMost implements Executor {
    private final Executor executor;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int free;

    AtMost(int count, Executor executor) {
        this.free = count;
        this.executor = executor;
    }

    @Override
    public void execute(Runnable task) {
        enqueue(task, waiting::addLast);
    }

    /** Runs {@code task} before the tasks that wait. */
    void executeNext(Runnable task) {
        enqueue(task, waiting::addFirst);
    }

    private void enqueue(Runnable task, Consumer<Runnable> place) {
        synchronized (this) {
            place.accept(task);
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
