// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import java.util.PriorityQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * A loop with its own platform thread. The thread sleeps only if no task is queued. While it
 * sleeps, a thread that adds a task {@linkplain #executeInPlace in place} runs that task itself.
 * The queue has no limit; the callers limit their tasks. No task begins on an interrupted thread:
 * see {@link Interrupts}.
 */
public final class ThreadEventLoop implements EventLoop {
    private static final int CHUNK = 1024;
    /**
     * The batch size from which {@link #dealtWith} makes the loop wait for more tasks when it
     * wakes. Callers then run no tasks in place.
     */
    private static final int MANY = 8;
    /** From this batch size on, the loop does not wait. A larger batch would save little, and the other loops and the disk would idle. */
    private static final int ENOUGH = 256;
    /** After this time, a batch says nothing about the load. Otherwise a loop that is idle after a burst would wake for each task. */
    static final long BATCH_AGE_NANOS_MAX = 1_000_000_000;
    /**
     * The greatest number of tasks that another thread runs before the loop's own thread continues.
     */
    private static final int IN_PLACE_MAX = 16;
    /** The greatest number of tasks between two checks for due timers. */
    private static final int BETWEEN_TIMERS_MAX = 64;
    /**
     * If a timer is due while another thread runs tasks, the loop's own thread checks again after
     * this time.
     */
    private static final long LENT_NANOS = 100_000;
    /** The longest sleep without a timer. */
    private static final long LONG_NANOS = 3_600_000_000_000L;

    private final MpscUnboundedArrayQueue<Runnable> tasks = new MpscUnboundedArrayQueue<>(CHUNK);
    /** Only the thread that holds the loop uses the fields down to {@code timerCount}. */
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private boolean timersChanged;
    private long largeBatchNanos;
    private long timerCount;
    private final Clock clock;
    private final Consumer<Throwable> failed;
    private final Thread thread;
    /** The thread that runs the loop's tasks; null while the loop sleeps. */
    private final AtomicReference<@Nullable Thread> holder;
    /** Written once by {@link #close}, read by any thread. */
    private volatile boolean closed;
    /** The size of the last batch. Written by the holder, read by any thread. */
    private volatile int batchCount;

    private static final class Timer implements Comparable<Timer> {
        private final long dueNanos;
        private final Runnable task;
        private long sequence;

        Timer(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        @Override
        public int compareTo(Timer that) {
            int byTime = Long.signum(dueNanos - that.dueNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, that.sequence);
        }
    }

    public ThreadEventLoop(String name, Clock clock, Consumer<Throwable> failed) {
        this.clock = clock;
        this.failed = failed;
        thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
        holder = new AtomicReference<>(thread);
    }

    public void start() {
        thread.start();
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread() == holder.get();
    }

    @Override
    public void execute(Runnable task) {
        if (!closed) {
            tasks.offer(task);
            wake();
        }
    }

    @Override
    public void executeInPlace(Runnable task) {
        if (closed) {
            return;
        }
        tasks.offer(task);
        if (batchCount >= MANY) {
            wake();
        } else if (take(Thread.currentThread())) {
            runInPlace();
        }
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        Timer timer = new Timer(clock.nanos() + delayNanos, task);
        if (inLoop()) {
            add(timer); // Behind a long queue, the timer would be late.
        } else {
            execute(() -> add(timer));
        }
    }

    private void add(Timer timer) {
        timer.sequence = timerCount++;
        timers.add(timer);
        timersChanged = true;
    }

    @Override
    public void executeAndWait(Runnable task) {
        if (inLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the event loop's own thread would deadlock: make"
                            + " the call from a different thread");
        }
        CountDownLatch done = new CountDownLatch(1);
        execute(() -> {
            try {
                task.run();
            } finally {
                done.countDown();
            }
        });
        try {
            while (!done.await(100, TimeUnit.MILLISECONDS)) {
                if (!thread.isAlive()) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void dealtWith(int count) {
        if (count > 0) {
            batchCount = count;
        }
        if (count >= MANY) {
            largeBatchNanos = clock.nanos();
        }
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }

    /** Lets {@code by} hold the loop, if it sleeps. Returns whether that succeeded. */
    private boolean take(Thread by) {
        return holder.get() == null && holder.compareAndSet(null, by);
    }

    private void wake() {
        if (take(thread)) {
            LockSupport.unpark(thread);
        }
    }

    /*
     * Releases the loop first, and then checks the queue again. If a task arrives in between,
     * either its thread takes the loop, or this one sees the task.
     */
    private void runInPlace() {
        boolean changed = true;
        try {
            Runnable task;
            for (int i = 0; i < IN_PLACE_MAX && (task = nextInPlace()) != null; i++) {
                runOne(task);
            }
            changed = timersChanged;
        } finally {
            holder.set(null);
            if (changed || closed || !tasks.isEmpty()) {
                wake();
            }
        }
    }

    /** An interrupted caller keeps its flag, and leaves the tasks to the loop's own thread. */
    private @Nullable Runnable nextInPlace() {
        Interrupts.clear();
        return Thread.currentThread().isInterrupted() ? null : tasks.poll();
    }

    private void run() {
        Interrupts.markShared();
        while (true) {
            boolean worked = runDue();
            Runnable task;
            for (int i = 0; i < BETWEEN_TIMERS_MAX && (task = tasks.poll()) != null; i++) {
                worked = true;
                runOne(task);
            }
            if (!worked && closed) {
                return;
            }
            if (!worked) {
                sleep();
            }
        }
    }

    private boolean runDue() {
        boolean worked = false;
        long firstNew = timerCount; // A timer that sets itself again must not keep out the tasks.
        while (!timers.isEmpty() && timers.peek().sequence < firstNew
                && timers.peek().dueNanos - clock.nanos() <= 0) {
            Timer timer = timers.remove();
            if (!closed) {
                worked = true;
                runOne(timer.task);
            }
        }
        return worked;
    }

    private void runOne(Runnable task) {
        try {
            task.run();
        } catch (Throwable thrown) { // The loop's owner decides what to do.
            Interrupts.clear();
            failed.accept(thrown);
        }
        Interrupts.clear();
    }

    /*
     * Releases the loop like runInPlace. If a timer is due while another thread holds the loop,
     * this thread waits: the other one will finish soon.
     */
    private void sleep() {
        timersChanged = false;
        long dueNanos = timers.isEmpty() ? clock.nanos() + LONG_NANOS : timers.peek().dueNanos;
        holder.set(null);
        boolean woken = (!tasks.isEmpty() || closed) && take(thread);
        while (!woken) {
            long leftNanos = dueNanos - clock.nanos();
            if (leftNanos > 0) {
                LockSupport.parkNanos(this, leftNanos);
            } else if (!take(thread)) {
                LockSupport.parkNanos(this, LENT_NANOS);
            }
            Interrupts.clear(); // A watchdog may interrupt after its task has ended.
            woken = inLoop();
        }
        if (batchCount >= MANY && clock.nanos() - largeBatchNanos >= BATCH_AGE_NANOS_MAX) {
            batchCount = 0;
        }
        if (batchCount >= MANY && batchCount < ENOUGH) {
            giveWay();
        }
    }

    // The yield only makes batches larger; nothing else depends on it.
    @SuppressWarnings("ThreadPriorityCheck")
    private static void giveWay() {
        Thread.yield();
    }
}
