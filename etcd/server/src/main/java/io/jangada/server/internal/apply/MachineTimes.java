// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.raftnode.Command;
import java.util.List;

/**
 * Receives the measurements of a {@link TimedMachine}. The apply loop calls it; its methods must not block.
 *
 * @param <R> the result type of the machine
 */
public interface MachineTimes<R> {
    /** A batch took longer than expected. */
    void slow();

    /**
     * The first commands of {@code batch} were applied, with {@code results}.
     *
     * @param nanos the time that it took
     */
    void applied(List<Command> batch, List<R> results, long nanos);

    /** Called before and after a snapshot replaces the state. */
    void restoring(boolean begins);

    /** Whether the member has not become ready yet. It loads classes and catches up then, so a slow batch is no reason for a warning. */
    default boolean isStarting() {
        return false;
    }
}
