// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.wal.disk.MemoryDisk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Disks whose forces take virtual time. The WAL loop that forces waits, and all other loops run
 * inside that call. Tasks for the waiting loop are queued until the force ends. A test can also
 * stall an apply loop.
 */
final class StalledForces implements EventLoops {
    private static final String WAL = "wal-";

    private final VirtualEventLoops loops;
    private final Map<Long, Duration> spans = new HashMap<>();
    private final Map<String, WaitingLoop> named = new HashMap<>();
    private Duration backgroundDelay = Duration.ZERO;

    StalledForces(VirtualEventLoops loops) {
        this.loops = loops;
    }

    /** From now on each force of the member's log takes {@code span}; zero ends that. */
    void forcesTake(long member, Duration span) {
        spans.put(member, span);
    }

    /** Whether the member's apply loop runs no tasks from now on. */
    void stallApplies(long member, boolean stalls) {
        Objects.requireNonNull(named.get("apply-" + Long.toHexString(member))).busy(stalls);
    }

    /** Whether the member's node loop runs no tasks from now on, as in a stopped process. */
    void pause(long member, boolean isPaused) {
        Objects.requireNonNull(named.get("raft-node-" + Long.toHexString(member))).busy(isPaused);
    }

    /** The member's WAL loop runs no tasks from now on. */
    void stallLog(long member) {
        Objects.requireNonNull(named.get(WAL + Long.toHexString(member))).busy(true);
    }

    void resumeLog(long member) {
        Objects.requireNonNull(named.get(WAL + Long.toHexString(member))).busy(false);
    }

    /** How often another loop has given the member's node loop a task that would wake its thread. */
    long wakeUpCount(long member) {
        return Objects
                .requireNonNull(named.get("raft-node-" + Long.toHexString(member))).wakeUpCount;
    }

    /** Background tasks that arrive from now on begin after {@code delay}. */
    void backgroundBeginsAfter(Duration delay) {
        backgroundDelay = delay;
    }

    /** Applies the stalls of {@code member} to {@code disk}. */
    void watch(long member, MemoryDisk disk) {
        disk.beforeForces(() -> stall(member));
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        WaitingLoop loop = new WaitingLoop(loops.loop(name, failed));
        named.put(name, loop);
        return loop;
    }

    @Override
    public Executor background() {
        return task -> {
            Duration delay = backgroundDelay;
            if (delay.isZero()) {
                loops.background().execute(task);
            } else {
                loops.loop("late", thrown -> {
                    throw new AssertionError(thrown);
                }).schedule(task, delay.toNanos());
            }
        };
    }

    @Override
    public Clock clock() {
        return loops.clock();
    }

    /** Called within a force. */
    private void stall(long member) {
        Duration span = spans.getOrDefault(member, Duration.ZERO);
        if (!span.isZero() && loops.current().startsWith(WAL)) {
            loops.runFor(span);
        }
    }

    /** Runs no task while one of its tasks waits. */
    private static final class WaitingLoop implements EventLoop {
        private final EventLoop loop;
        private final ArrayDeque<Runnable> kept = new ArrayDeque<>();
        private boolean runs;
        private long wakeUpCount;

        WaitingLoop(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public void execute(Runnable task) {
            wakeUpCount += inLoop() ? 0 : 1;
            executeInPlace(task);
        }

        @Override
        public void executeInPlace(Runnable task) {
            loop.execute(() -> run(task));
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            loop.schedule(() -> run(task), delayNanos);
        }

        @Override
        public void executeAndWait(Runnable task) {
            loop.executeAndWait(task);
        }

        @Override
        public void close() {
            loop.close();
        }

        private void run(Runnable task) {
            if (runs) {
                kept.add(task);
                return;
            }
            busy(true);
            try {
                task.run();
            } finally {
                busy(false);
            }
        }

        void busy(boolean now) {
            runs = now;
            while (!runs && !kept.isEmpty()) {
                execute(kept.remove());
            }
        }
    }
}
