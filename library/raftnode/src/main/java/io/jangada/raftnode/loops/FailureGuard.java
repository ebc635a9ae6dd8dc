// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs a group's task on a loop that all groups share. If the task throws, this group stops, and the loop continues. Immutable. */
public record FailureGuard(BooleanSupplier isStopped, Consumer<Exception> failed) {
    public void runUnlessStopped(Runnable task) {
        if (!isStopped.getAsBoolean()) {
            run(task);
        }
    }

    public void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException unexpected) { // The group stops on this member, and its data stays.
            failed.accept(unexpected);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            failed.accept(new IllegalStateException(
                    "the state machine or another task of the group threw an"
                            + " Error, so the group stops on this member",
                    own));
        }
    }
}
