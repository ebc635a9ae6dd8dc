// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.concurrent.atomic.AtomicLong;

/** Notices that all threads of a loop have work, and finish none. Thread-safe: atomic counters; one thread calls {@link #check}. */
public final class StallDetector {
    private final int threadCount;
    private final AtomicLong queuedCount = new AtomicLong();
    private final AtomicLong finishedCount = new AtomicLong();
    private long lastFinishedCount;
    private boolean wasBusy;
    private int stalledChecks;

    public StallDetector(int threadCount) {
        this.threadCount = threadCount;
    }

    /** Records a task that the threads get. */
    public void queued() {
        queuedCount.incrementAndGet();
    }

    /** Records the end of such a task. */
    public void finished() {
        finishedCount.incrementAndGet();
    }

    /** Returns for how many checks the stall has lasted. It counts checks, not time, so a pause of the whole process is no stall. */
    public int check() {
        long finished = finishedCount.get();
        stalledChecks = wasBusy && finished == lastFinishedCount ? stalledChecks + 1 : 0;
        wasBusy = queuedCount.get() - finished >= threadCount;
        lastFinishedCount = finished;
        return stalledChecks;
    }
}
