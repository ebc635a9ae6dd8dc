// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs short tasks that write or delete files of a host, in the background. The host waits for them before it unlocks its directory: the
 * next owner must find the files at rest. Thread-safe: one lock, not held while a task runs.
 */
public final class FileWork implements Executor {
    private final Executor background;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private int openCount;
    private boolean isClosed;

    public FileWork(Executor background) {
        this.background = background;
    }

    /** Runs {@code task}, unless this object is closed. */
    @Override
    public void execute(Runnable task) {
        maybeExecute(task);
    }

    /** Like {@link #execute}; returns false if this object is closed. */
    public boolean maybeExecute(Runnable task) {
        synchronized (this) {
            if (isClosed) {
                return false;
            }
            openCount++;
        }
        background.execute(() -> {
            try {
                task.run();
            } finally {
                taskEnded();
            }
        });
        return true;
    }

    /** Accepts no more tasks. The future completes when the accepted ones have ended. */
    public CompletableFuture<Void> close() {
        synchronized (this) {
            isClosed = true;
            openCount++;
        }
        taskEnded();
        return ended;
    }

    private void taskEnded() {
        boolean isLast;
        synchronized (this) {
            isLast = --openCount == 0 && isClosed;
        }
        if (isLast) {
            ended.complete(null);
        }
    }
}
