// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.EventLoops;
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
        return loops.loop(name, failed);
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
}
