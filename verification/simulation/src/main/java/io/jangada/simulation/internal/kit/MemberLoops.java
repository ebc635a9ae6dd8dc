// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.loops.Interrupts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The event loops of one simulated process. They pause together or one by one, and end together,
 * even in the middle of a task. They share a clock that may run too fast or too slow, and that
 * stops while the machine is suspended. While a task waits, for example for the disk, its loop runs
 * no other task.
 */
public final class MemberLoops implements EventLoops {
    private final VirtualEventLoops loops;
    private final double rate;
    private final List<Loop> all = new ArrayList<>();
    private final Loop background;
    private boolean ended;
    private boolean suspended;
    private long suspendedSinceNanos;
    private long suspendedBeforeNanos;
    private long wallShiftNanos;

    /** @param rate the rate of the process's clock; 1 is exact */
    public MemberLoops(VirtualEventLoops loops, String name, double rate) {
        this.loops = loops;
        this.rate = rate;
        background = loop("background-" + name, thrown -> {
            throw thrown instanceof BrokenPromise seen
                    ? seen
                    : new IllegalStateException("background work failed", thrown);
        });
    }

    @Override
    public Loop loop(String name, Consumer<Throwable> failed) {
        Loop loop = new Loop(name, loops.loop(name, thrown -> {
            Interrupts.clear();
            if (!ended) {
                failed.accept(thrown);
            }
        }));
        all.add(loop);
        return loop;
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
                return (long) (awakeNanos() * rate);
            }

            @Override
            public long wallNanos() {
                return (long) (worldNanos() * rate) + wallShiftNanos;
            }
        };
    }

    /** Sets the wall clock {@code shift} ahead of the right time, or behind it. */
    public void shiftWallClock(Duration shift) {
        wallShiftNanos = shift.toNanos();
    }

    private long worldNanos() {
        return loops.clock().nanos();
    }

    /** Converts {@code span} from the process's clock to the simulator's. */
    public long worldNanos(Duration span) {
        return (long) (span.toNanos() / rate);
    }

    /** Returns the simulator's time without the times for which the machine was suspended. */
    private long awakeNanos() {
        return (suspended ? suspendedSinceNanos : worldNanos()) - suspendedBeforeNanos;
    }

    /** Returns the loop whose name begins with {@code prefix}, or nothing if there is none yet. */
    public Optional<Loop> find(String prefix) {
        return all.stream().filter(one -> one.name.startsWith(prefix)).findFirst();
    }

    /** Whether a loop is paused, or spends time on a task. */
    public boolean isHeldUp() {
        return all.stream().anyMatch(one -> one.paused || one.busy || one.runs);
    }

    /** Whether all loops are paused. */
    public boolean isPaused() {
        return all.stream().allMatch(one -> one.paused);
    }

    /** Ends the process. Pending tasks never run. */
    public void end() {
        ended = true;
        all.forEach(Loop::close);
    }

    /** Pauses the process until {@link #wake}. */
    public void pause() {
        all.forEach(this::pause);
    }

    /** Pauses one loop until {@link #wake}, as if its thread got no processor. */
    public void pause(Loop loop) {
        loop.paused = true;
    }

    /**
     * Suspends the machine until {@link #wake}. The process pauses and its clock stops, but the
     * wall clock goes on.
     */
    public void suspend() {
        pause();
        if (!suspended) {
            suspended = true;
            suspendedSinceNanos = worldNanos();
        }
    }

    /** Ends the pause or suspension of all loops. */
    public void wake() {
        if (suspended) {
            suspended = false;
            suspendedBeforeNanos += worldNanos() - suspendedSinceNanos;
        }
        for (Loop one : all) {
            one.paused = false;
            one.loop.execute(one::goOn);
        }
    }

    /** Returns all loops in the order of their creation. */
    public List<Loop> all() {
        return List.copyOf(all);
    }

    /** One event loop of the process. */
    public final class Loop implements EventLoop {
        private final String name;
        private final EventLoop loop;
        private final ArrayDeque<Runnable> kept = new ArrayDeque<>();
        /** The number of tasks that wait for their turn. */
        private int waiting;
        private boolean runs;
        private boolean paused;
        private boolean busy;
        private long busyUntilNanos;

        private Loop(String name, EventLoop loop) {
            this.name = name;
            this.loop = loop;
        }

        @Override
        public String toString() {
            return name;
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public void execute(Runnable task) {
            waiting++;
            loop.execute(() -> {
                waiting--;
                run(task);
            });
        }

        /** Runs {@code task} within the caller's task if this loop is idle. */
        @Override
        public void executeInPlace(Runnable task) {
            if (waiting > 0 || runs || paused || busy || !kept.isEmpty()) {
                execute(task);
            } else {
                Interrupts.clear();
                loop.executeAndWait(() -> run(task));
            }
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            long spanNanos = (long) (delayNanos / rate);
            awaitAwake(task, awakeNanos() + spanNanos, spanNanos);
        }

        /**
         * Runs {@code task} when the machine has been awake until {@code dueNanos}. If the machine
         * was suspended meanwhile, the task waits for the rest of its time.
         */
        private void awaitAwake(Runnable task, long dueNanos, long spanNanos) {
            loop.schedule(() -> run(() -> {
                long leftNanos = dueNanos - awakeNanos();
                if (leftNanos > 0) {
                    awaitAwake(task, dueNanos, leftNanos);
                } else {
                    task.run();
                }
            }), spanNanos);
        }

        @Override
        public void executeAndWait(Runnable task) {
            loop.executeAndWait(task);
        }

        @Override
        public void close() {
            loop.close();
        }

        /** Makes the current task take {@code spanNanos} longer: the next task waits that long. */
        public void spend(long spanNanos) {
            long untilNanos = Math.max(busyUntilNanos, worldNanos()) + spanNanos;
            busyUntilNanos = untilNanos;
            busy = true;
            loop.schedule(() -> {
                if (busyUntilNanos == untilNanos) {
                    busy = false;
                    goOn();
                }
            }, untilNanos - worldNanos());
        }

        private void run(Runnable task) {
            kept.add(task);
            goOn();
        }

        /** Runs the tasks kept during the pause, in order, before new ones. */
        private void goOn() {
            if (runs) {
                return;
            }
            runs = true;
            try {
                while (!kept.isEmpty() && !paused && !busy && !ended) {
                    kept.remove().run();
                    Interrupts.clear(); // A real loop also clears the flag after each task.
                }
            } finally {
                runs = false;
                if (!kept.isEmpty() && !paused && !busy) {
                    loop.execute(this::goOn);
                }
            }
        }
    }
}
