// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.GroupLimits;

/**
 * The limits of the members' logs in a run. A run writes too little to reach the default limits, so
 * one seed in three has small ones. Members then read entries back from the disk (ADR 15).
 *
 * @param memoryBytes the size of the committed entries in memory
 * @param diskBytes the size of the log files above which members discard applied entries
 */
record LogLimits(long memoryBytes, long diskBytes) {
    /**
     * The default of {@code catchUpEntries}. With this value or more, a leader keeps its log for
     * every member that lags.
     */
    static final long LONG_LOG_ENTRIES = 5_000;
    static final LogLimits DEFAULT = new LogLimits(GroupLimits.DEFAULT.logBytesMax(), 1L << 30);

    static boolean areSmall(long seed) {
        return Chance.of(seed, "log limits").once(3);
    }

    static LogLimits of(Scenario scenario) {
        if (!areSmall(scenario.seed())) {
            return DEFAULT;
        }
        Chance chance = Chance.of(scenario.seed(), "small log");
        return new LogLimits(1L << chance.between(11, 15), chance.once(3)
                ? scenario.options().segmentBytes() * chance.between(0, 4)
                : DEFAULT.diskBytes);
    }

    /** Whether the log may reach its limit on the disk. */
    boolean isDiskSmall() {
        return diskBytes < DEFAULT.diskBytes;
    }
}
