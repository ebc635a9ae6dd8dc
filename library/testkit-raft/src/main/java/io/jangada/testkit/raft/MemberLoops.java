// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The event loops of one run of a member. After a simulated crash, the background work of that run
 * does not continue. For one thread.
 */
final class MemberLoops implements EventLoops {
    private final EventLoops loops;
    private boolean ended;

    MemberLoops(EventLoops loops) {
        this.loops = loops;
    }

    void end() {
        ended = true;
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        return new WaitingLoop(loops.loop(name, failed));
    }

    @Override
    public Executor background() {
        return task -> loops.background().execute(() -> {
            if (!ended) {
                task.run();
            }
        });
    }

    @Override
    public Clock clock() {
        return loops.clock();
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
