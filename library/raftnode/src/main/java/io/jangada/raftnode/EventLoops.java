// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Creates the loops of a host: with real threads in production, or in one thread and virtual time
 * in a simulation. Thread-safe.
 */
public interface EventLoops {

    /**
     * Creates a loop.
     *
     * @param name the name of its thread
     * @param failed receives exceptions that tasks throw; the loop calls it, and then continues
     */
    EventLoop loop(String name, Consumer<Throwable> failed);

    /**
     * Runs long work outside the loops, such as writing and reading snapshots and looking up names.
     * This work may block, also in the operating system.
     */
    Executor background();

    /** The clock that measures the loops' delays. */
    Clock clock();
}
