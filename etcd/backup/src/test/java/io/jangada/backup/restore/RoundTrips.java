// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Counts requests in sequence. It holds each request until all threads of the work wait, and then releases all as one round trip. */
final class RoundTrips implements PagedStore.Hook {
    /** A thread that was just woken still looks as if it waited. Such an error can only raise the count. */
    private static final int QUIET_LOOKS = 5;

    private final ThreadGroup group = new ThreadGroup("round-trips");
    private final Semaphore arrivals = new Semaphore(0);
    private volatile CountDownLatch responses = new CountDownLatch(1);
    private int count;

    @Override
    public void before(String name) throws IOException {
        CountDownLatch response = responses;
        arrivals.release();
        try {
            response.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    <R> R run(Callable<R> work) throws InterruptedException, ExecutionException {
        FutureTask<R> task = new FutureTask<>(work);
        Thread.ofPlatform().group(group).daemon().start(task);
        boolean hasRequests = false;
        int quietLooks = 0;
        while (!task.isDone()) {
            boolean hasArrived = arrivals.tryAcquire(2, TimeUnit.MILLISECONDS);
            hasRequests |= hasArrived;
            quietLooks = !hasArrived && allWait() ? quietLooks + 1 : 0;
            if (hasRequests && quietLooks >= QUIET_LOOKS) {
                CountDownLatch due = responses;
                responses = new CountDownLatch(1);
                hasRequests = false;
                count++;
                due.countDown();
            }
        }
        return task.get();
    }

    private boolean allWait() {
        Thread[] threads = new Thread[group.activeCount() + 1];
        return Arrays.stream(threads, 0, group.enumerate(threads))
                .allMatch(thread -> thread.getState() == Thread.State.WAITING);
    }

    int count() {
        return count;
    }
}
