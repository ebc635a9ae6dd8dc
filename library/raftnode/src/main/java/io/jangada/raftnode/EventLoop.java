// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.concurrent.Executor;

/**
 * A queue of tasks that one thread runs in order. Only the loop's own tasks touch the data that
 * belongs to the loop, so this data needs no lock. A task must not block, except on the loops that
 * are made for it: the WAL loop waits for the disk, and the apply loop waits for the state machine.
 *
 * <p>Thread-safe.
 */
public interface EventLoop extends Executor, AutoCloseable {

    /** Whether the caller is a task of this loop. */
    boolean inLoop();

    /** Runs {@code task} after all earlier tasks. A closed loop drops the task. */
    @Override
    void execute(Runnable task);

    /**
     * Like {@link #execute}, but if the loop sleeps, the caller's thread may run {@code task} at
     * once in the loop's name. That saves waking the loop's thread. Do not call this while you hold
     * a lock, nor on a loop whose tasks may block.
     */
    default void executeInPlace(Runnable task) {
        execute(task);
    }

    /**
     * Runs {@code task} once after {@code delayNanos}.
     *
     * @param delayNanos at least 0
     */
    void schedule(Runnable task, long delayNanos);

    /**
     * Runs {@code task} on this loop and waits until it has run. For starting and stopping only;
     * the loop's own tasks must not call it.
     */
    void executeAndWait(Runnable task);

    /**
     * Tells the loop that the current task has handled {@code count} items together. After a large
     * batch, a loop with its own thread may wait for a moment when it is woken next. So the waking
     * thread can add more items, which the loop then handles together. Only the loop's own tasks
     * call this.
     *
     * @param count at least 0
     */
    default void dealtWith(int count) {}

    /**
     * Runs the tasks that are already queued, drops scheduled ones, and ends the loop. Does not
     * wait for that. Idempotent.
     */
    @Override
    void close();
}
