// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A group's access to a loop that all groups share. If a task throws, this group stops, and the
 * loop continues. After the group has stopped, its tasks are dropped. Thread-safe: immutable.
 *
 * @param beforeTask runs on the loop before each task
 */
public record GuardedLoop(Executor loop, BooleanSupplier stopped, Consumer<Exception> failed,
        Runnable beforeTask) implements Executor {
    public GuardedLoop(Executor loop, BooleanSupplier stopped, Consumer<Exception> failed) {
        this(loop, stopped, failed, () -> {});
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(() -> runGuarded(task));
    }

    private void runGuarded(Runnable task) {
        if (stopped.getAsBoolean()) {
            return;
        }
        try {
            beforeTask.run();
            task.run();
        } catch (RuntimeException unexpected) {
            // The group stops on this member, and its data stays.
            failed.accept(unexpected);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            failed.accept(new IllegalStateException("an error in the group's own code", own));
        }
    }
}
