// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.jmh;

import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Counts proposals, so that results with different numbers of open proposals are comparable. */
@AuxCounters
@State(Scope.Thread)
public class Applied {
    /** The number of proposals that every member has applied. */
    public long applied;

    /** For JMH. */
    public Applied() {}

    /** Resets the counter for an iteration. */
    @Setup(Level.Iteration)
    public void reset() {
        applied = 0;
    }
}
