// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures for how long some threads have all had work, and made no progress. It counts checks, not time, so a pause of the whole process
 * does not count. Thread-safe: atomic fields; one thread calls {@link #check}.
 */
public final class ProgressMeter {
    private final int threadCount;
    private final AtomicInteger taskCount = new AtomicInteger();
    private final AtomicBoolean hasProgressed = new AtomicBoolean();
    private boolean wasBusy;
    private int stalledChecks;

    public ProgressMeter(int threadCount) {
        this.threadCount = threadCount;
    }

    /** Records a task that the threads get. */
    public void queued() {
        taskCount.incrementAndGet();
    }

    /** Records progress within a task. This runs for each command, so it uses no memory fence. */
    void progressed() {
        hasProgressed.setOpaque(true);
    }

    /** Records the end of a task. */
    public void finished() {
        progressed();
        taskCount.decrementAndGet();
    }

    /** Returns how many checks in a row have found no progress. */
    public int check() {
        stalledChecks = !hasProgressed.getAndSet(false) && wasBusy ? stalledChecks + 1 : 0;
        wasBusy = taskCount.get() >= threadCount;
        return stalledChecks;
    }
}
