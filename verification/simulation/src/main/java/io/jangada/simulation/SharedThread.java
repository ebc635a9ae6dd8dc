// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.loops.Interrupts;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gives a run a thread of its own, which counts as one of a host's shared threads. The library
 * clears the interrupt flag only on such threads. The caller's own flag never reaches the run.
 */
final class SharedThread {
    private SharedThread() {}

    /** Returns the result of {@code run}, and waits for it even if the caller is interrupted. */
    static <T> T call(Supplier<T> run) {
        return CompletableFuture.supplyAsync(run, task -> Interrupts
                .sharing(Thread.ofPlatform().daemon().name("simulation").factory())
                .newThread(task).start()).join();
    }
}
