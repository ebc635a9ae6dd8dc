// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.wal.disk.MemoryDisk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Simulates disks whose forces take virtual time. The forcing WAL loop waits, and all other loops
 * continue. Their tasks run inside of the force. Tasks for the waiting loop are kept until the
 * force has ended.
 */
final class SlowDisks implements EventLoops {
    private static final String WAL = "wal-";

    private final VirtualEventLoops loops;
    private final Map<Long, Duration> spans = new HashMap<>();

    SlowDisks(VirtualEventLoops loops) {
        this.loops = loops;
    }

    /** Makes each force of the member's log take {@code span}; zero ends that. */
    void forcesTake(long member, Duration span) {
        spans.put(member, span);
    }

    /** Applies the delays of {@code member} to {@code disk}. */
    void watch(long member, MemoryDisk disk) {
        disk.beforeForces(() -> stall(member));
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        return new WaitingLoop(loops.loop(name, failed));
    }

    @Override
    public Executor background() {
        return loops.background();
    }

    @Override
    public Clock clock() {
        return loops.clock();
    }

    /** Delays the current force. */
    private void stall(long member) {
        Duration span = spans.getOrDefault(member, Duration.ZERO);
        if (!span.isZero() && loops.current().startsWith(WAL)) {
            loops.runFor(span);
        }
    }

    /** A loop that runs no other task while one of its tasks waits. */
    private static final class WaitingLoop implements EventLoop {
        private final EventLoop loop;
        private final ArrayDeque<Runnable> kept = new ArrayDeque<>();
        private boolean runs;

        WaitingLoop(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public void execute(Runnable task) {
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
            runs = true;
            try {
                task.run();
            } finally {
                runs = false;
                while (!kept.isEmpty()) {
                    execute(kept.remove());
                }
            }
        }
    }

}
