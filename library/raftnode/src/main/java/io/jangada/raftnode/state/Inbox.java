// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The one way into a group. It takes {@linkplain GroupEvent events} from outside, and tasks that a part sends to itself from another thread or
 * through a timer. Both run on the node loop, and stop the group if they throw. A stopped group drops its tasks.
 *
 * <p>Thread-safe, except {@link #handle}; never blocks. If the node loop sleeps, the caller's thread may run it (ADR 12), so the caller must
 * hold no lock.
 */
public interface Inbox {
    /**
     * Queues {@code event}.
     *
     * @return false for a peer's message that the core's queue has dropped
     */
    boolean post(GroupEvent event);

    /** Queues {@code task}, which wakes a sleeping group. */
    void post(Runnable task);

    /** Queues {@code task}, which lets the group sleep on. */
    void postQuietly(Runnable task);

    /** Runs {@code task} after a delay, and lets the group sleep on. */
    void schedule(Runnable task, long delayNanos);

    /**
     * Passes the core's {@code answer} to {@code then}, within the core's run. A stage of the future would swallow an exception, but this stops
     * the group. Only for the node loop.
     */
    <T> void whenAnswered(CompletableFuture<T> answer, Consumer<T> then);

    /** Gives the group {@code event} at once, so that work for all groups needs no task for each. Only for the node loop. */
    void handle(GroupEvent event);

    /** Stops the group because of {@code failure}. Its data stays. */
    void fail(Throwable failure);
}
