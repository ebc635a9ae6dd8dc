// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Event loops that all run in the caller's thread, one task after the other, in virtual time. The
 * time jumps from one task to the next. The same calls run the same tasks in the same order. For
 * tests and the simulator. Not thread-safe.
 */
public final class VirtualEventLoops implements EventLoops {
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private final LongSupplier delaysNanos;
    private final EventLoop background = loop("background", VirtualEventLoops::rethrow);
    private long nowNanos;
    private long suspendedNanos;
    private long sequence;
    private @Nullable EventLoop running;

    private static final class Task implements Comparable<Task> {
        private final long dueNanos;
        private final long sequence;
        private final Loop loop;
        private final Runnable work;

        Task(long dueNanos, long sequence, Loop loop, Runnable work) {
            this.dueNanos = dueNanos;
            this.sequence = sequence;
            this.loop = loop;
            this.work = work;
        }

        @Override
        public int compareTo(Task that) {
            int byTime = Long.compare(dueNanos, that.dueNanos);
            return byTime != 0 ? byTime : Long.compare(sequence, that.sequence);
        }
    }

    private final class Loop implements EventLoop {
        private final String name;
        private final Consumer<Throwable> failed;
        private boolean closed;
        /** The time of the latest task from {@link #execute}; later tasks run after it. */
        private long turnNanos;

        Loop(String name, Consumer<Throwable> failed) {
            this.name = name;
            this.failed = failed;
        }

        @Override
        public boolean inLoop() {
            return running == this;
        }

        @Override
        public void execute(Runnable task) {
            turnNanos = Math.max(turnNanos, nowNanos + delaysNanos.getAsLong());
            add(task, turnNanos);
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            add(task, nowNanos + delayNanos + delaysNanos.getAsLong());
        }

        private void add(Runnable task, long dueNanos) {
            if (!closed) {
                tasks.add(new Task(dueNanos, sequence++, this, task));
            }
        }

        @Override
        public void executeAndWait(Runnable task) {
            run(task);
        }

        @Override
        public void close() {
            closed = true;
        }

        private void run(Runnable task) {
            EventLoop before = running;
            running = this;
            try {
                task.run();
            } catch (RuntimeException | Error thrown) {
                // A thread's run method would also catch these.
                failed.accept(thrown);
            } finally {
                running = before;
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** Starts at time 0 without tasks. Tasks run without delay. */
    public VirtualEventLoops() {
        this(() -> 0);
    }

    /**
     * Starts at time 0 without tasks.
     *
     * @param delaysNanos how long each task waits for a processor. These delays decide the
     *     order of tasks on different loops; tasks on the same loop keep their order
     */
    public VirtualEventLoops(LongSupplier delaysNanos) {
        this.delaysNanos = delaysNanos;
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        return new Loop(name, failed);
    }

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public long nanos() {
                return nowNanos;
            }

            @Override
            public long wallNanos() {
                return nowNanos + suspendedNanos;
            }
        };
    }

    /**
     * Suspends the machine for {@code span}. Only its wall clock advances meanwhile. Tests check
     * which outdated information a member still trusts afterwards.
     */
    public void suspend(Duration span) {
        suspendedNanos += span.toNanos();
    }

    /** The name of the loop that runs the current task; empty if none does. */
    public String current() {
        return running == null ? "" : running.toString();
    }

    /** Runs the next task and advances the time to it. Returns false if there is none. */
    public boolean runNext() {
        Task next = tasks.poll();
        if (next == null) {
            return false;
        }
        if (!next.loop.closed) {
            nowNanos = Math.max(nowNanos, next.dueNanos);
            next.loop.run(next.work);
        }
        return true;
    }

    /** Runs all tasks that are due within {@code span} of virtual time. */
    public void runFor(Duration span) {
        runUntil(() -> false, span);
    }

    /**
     * Runs tasks until {@code reached} is true, which it checks after each task.
     *
     * @return false if {@code span} of virtual time has passed without that
     */
    public boolean runUntil(BooleanSupplier reached, Duration span) {
        long endNanos = nowNanos + span.toNanos();
        while (!reached.getAsBoolean()) {
            Task next = tasks.peek();
            if (next == null || next.dueNanos > endNanos) {
                nowNanos = Math.max(nowNanos, endNanos);
                return false;
            }
            runNext();
        }
        return true;
    }

    private static void rethrow(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw new IllegalStateException("a background task threw an exception; see the cause",
                thrown);
    }
}
