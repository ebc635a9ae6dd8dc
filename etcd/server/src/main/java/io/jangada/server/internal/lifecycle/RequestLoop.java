// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.text.ScriptMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop for code that serves clients. If a request fails unexpectedly, it is logged and the member goes on; a failure on the
 * original loop would stop the member. Thread-safe.
 *
 * @param loop runs the tasks; its owner closes it
 */
record RequestLoop(EventLoop loop) implements EventLoop {
    private static final Logger LOGGER = LoggerFactory.getLogger(RequestLoop.class);

    @Override
    public boolean inLoop() {
        return loop.inLoop();
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(guarded(task));
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        loop.schedule(guarded(task), delayNanos);
    }

    @Override
    public void executeAndWait(Runnable task) {
        loop.executeAndWait(guarded(task));
    }

    /** Runs {@code task}, and logs its exceptions instead of throwing them. */
    static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException unexpected) {
                LOGGER.warn(ScriptMessages.REQUEST_FAILED, unexpected);
            }
        };
    }

    @Override
    public void close() {}
}
