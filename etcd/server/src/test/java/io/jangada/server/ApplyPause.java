// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Event loops whose apply loops a test can pause, as a long entry does. For one thread. */
public final class ApplyPause implements EventLoops {
    private final EventLoops loops;
    private final List<Runnable> held = new ArrayList<>();
    private boolean isPaused;

    ApplyPause(EventLoops loops) {
        this.loops = loops;
    }

    /** No member applies further entries. */
    public void begin() {
        isPaused = true;
    }

    /** The members continue. */
    public void end() {
        isPaused = false;
        held.forEach(Runnable::run);
        held.clear();
    }

    @Override
    public EventLoop loop(String name, Consumer<Throwable> failed) {
        EventLoop loop = loops.loop(name, failed);
        return name.startsWith("apply") ? new Pausable(this, loop) : loop;
    }

    @Override
    public Executor background() {
        return loops.background();
    }

    @Override
    public Clock clock() {
        return loops.clock();
    }

    private record Pausable(ApplyPause pause, EventLoop loop) implements EventLoop {
        @Override
        public void execute(Runnable task) {
            if (pause.isPaused) {
                pause.held.add(() -> loop.execute(task));
            } else {
                loop.execute(task);
            }
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            loop.schedule(task, delayNanos);
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public void executeAndWait(Runnable task) {
            loop.executeAndWait(task);
        }

        @Override
        public void close() {
            loop.close();
        }
    }
}
