// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ThreadEventLoopTest {
    private static final int THREADS = 4;
    private static final int TASKS = 20_000;

    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong nowNanos = new AtomicLong();
    private final AtomicLong clockReads = new AtomicLong();
    private final ThreadEventLoop loop = new ThreadEventLoop("test", this::clock, failures::add);

    private long clock() {
        clockReads.incrementAndGet();
        return nowNanos.get();
    }

    @BeforeEach
    void start() {
        loop.start();
    }

    @AfterEach
    void close() {
        loop.close();
        assertThat(failures).isEmpty();
    }

    @Test
    void aSleepingLoopIsLentToTheCaller() {
        List<String> ran = new ArrayList<>();
        untilInPlace(() -> {
            assertThat(loop.inLoop()).isTrue();
            ran.clear();
            loop.executeInPlace(() -> ran.add("second"));
            ran.add("first");
        });
        assertThat(ran).containsExactly("first", "second");
        assertThat(loop.inLoop()).isFalse();
    }

    /**
     * This may take a few attempts, because the loop falls asleep only a moment after its last
     * task.
     */
    private void untilInPlace(Runnable task) {
        var by = new AtomicReference<Thread>();
        Thread caller = Thread.currentThread();
        while (by.get() != caller) {
            var done = new CountDownLatch(1);
            loop.executeInPlace(() -> {
                by.set(Thread.currentThread());
                if (by.get() == caller) {
                    task.run();
                }
                done.countDown();
            });
            await(done);
        }
    }

    @Test
    void aLoopIsLentAgainOnceItsLargeBatchIsOld() {
        loop.executeAndWait(() -> loop.dealtWith(100));
        nowNanos.addAndGet(ThreadEventLoop.BATCH_AGE_NANOS_MAX);

        untilInPlace(() -> assertThat(loop.inLoop()).isTrue());
    }

    @Test
    void aBusyLoopRunsItLater() {
        var begun = new CountDownLatch(1);
        var end = new CountDownLatch(1);
        loop.execute(() -> {
            begun.countDown();
            await(end);
        });
        await(begun);
        var by = new AtomicReference<Thread>();
        var done = new CountDownLatch(1);
        loop.executeInPlace(() -> {
            by.set(Thread.currentThread());
            done.countDown();
        });
        assertThat(by).hasNullValue();
        end.countDown();
        await(done);
        assertThat(by.get()).isNotSameAs(Thread.currentThread());
    }

    @Test
    void aTimerSetInPlaceWakesTheLoop() {
        var rang = new CountDownLatch(1);
        untilInPlace(() -> {
            loop.schedule(rang::countDown, 1_000_000);
        });
        nowNanos.set(1_000_000);
        await(rang);
    }

    @Test
    void aTimerRingsWhileTasksNeverEnd() {
        var rang = new CountDownLatch(1);
        loop.execute(() -> goOnUntil(rang));
        loop.schedule(rang::countDown, 1_000_000);
        nowNanos.set(1_000_000);
        await(rang);
    }

    private void goOnUntil(CountDownLatch end) {
        if (end.getCount() > 0) {
            loop.execute(() -> goOnUntil(end));
        }
    }

    @Test
    void aTimerWaitsUntilTheLoopIsGivenBack() {
        var rang = new CountDownLatch(1);
        loop.schedule(rang::countDown, 1_000_000);
        untilInPlace(() -> {
            nowNanos.set(1_000_000);
            long seen = clockReads.get();
            while (clockReads.get() < seen + 5) { // By the thread of the loop.
                Thread.onSpinWait();
            }
            assertThat(rang.getCount()).isEqualTo(1);
        });
        await(rang);
    }

    @Test
    void tasksBeyondTheInPlaceLimitStillRun() {
        var done = new CountDownLatch(100);
        untilInPlace(() -> {
            for (int i = 0; i < 100; i++) {
                loop.executeInPlace(done::countDown);
            }
        });
        await(done);
    }

    @Test
    void aTaskThatFailsInPlaceGivesTheLoopBack() {
        untilInPlace(() -> {
            loop.executeInPlace(() -> {
                throw new IllegalStateException("on purpose");
            });
        });
        loop.executeAndWait(() -> {});
        assertThat(failures).isNotEmpty().allMatch(IllegalStateException.class::isInstance);
        failures.clear();
    }

    /**
     * Tasks run one at a time, on any thread. Each sees the effects of earlier tasks, and the tasks
     * of one thread keep their order.
     */
    @Test
    void tasksOfManyThreadsRunOneAtATime() throws InterruptedException {
        int[] count = new int[1]; // Not atomic: it would come out too low.
        int[][] last = new int[THREADS][1];
        List<Thread> threads = new ArrayList<>();
        var done = new CountDownLatch(THREADS * TASKS);
        var together = new CyclicBarrier(THREADS);
        for (int i = 0; i < THREADS; i++) {
            int[] own = last[i];
            Thread thread = new Thread(() -> {
                for (int k = 1; k <= TASKS; k++) {
                    int number = k;
                    if (number % 10 == 0) {
                        await(together); // The loop falls asleep, and all want it at once.
                    }
                    Runnable task = () -> {
                        int before = count[0];
                        Thread.onSpinWait();
                        count[0] = before + 1;
                        if (own[0]++ != number - 1) {
                            throw new IllegalStateException(number + " comes after " + own[0]);
                        }
                        done.countDown();
                    };
                    switch (number % 7) {
                        case 0 -> loop.execute(task);
                        case 1 -> {
                            loop.schedule(() -> {}, number % 1_000);
                            loop.executeInPlace(task);
                        }
                        default -> loop.executeInPlace(task);
                    }
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        await(done);
        loop.executeAndWait(() -> assertThat(count[0]).isEqualTo(THREADS * TASKS));
    }

    private static void await(CyclicBarrier barrier) {
        try {
            int _ = barrier.await();
        } catch (InterruptedException | BrokenBarrierException ended) {
            throw new IllegalStateException(ended);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException ended) {
            throw new IllegalStateException(ended);
        }
    }
}
