// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Runs a task again and again on a thread of its own, until it fails. */
final class Repeated implements AutoCloseable {
    private final CountDownLatch closed = new CountDownLatch(1);
    private final FutureTask<Boolean> runs;

    /** One run. */
    interface Task {
        void run() throws IOException, InterruptedException;
    }

    Repeated(Duration pause, Task task) {
        runs = new FutureTask<>(() -> {
            do {
                task.run();
            } while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS));
            return true;
        });
        Thread.ofPlatform().daemon().start(runs);
    }

    /** Throws if the task has failed. */
    void check() {
        if (runs.isDone()) {
            close();
        }
    }

    /** Starts no further run. Does not wait. */
    void stop() {
        closed.countDown();
    }

    /** Waits for the end of the current run, and throws if the task has failed. */
    @Override
    public void close() {
        stop();
        try {
            runs.get();
        } catch (ExecutionException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }
}
