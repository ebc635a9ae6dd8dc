// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.raftnode.GroupLimits;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;

/**
 * The limits of the members' logs in a run. A run writes too little to reach the default limits, so
 * one seed in three has small ones. Members then read entries back from the disk (ADR 15).
 *
 * @param memoryBytes the size of the committed entries in memory
 * @param diskBytes the size of the log files above which members discard applied entries
 */
public record LogLimits(long memoryBytes, long diskBytes) {
    public static final LogLimits DEFAULT = new LogLimits(GroupLimits.DEFAULT.logBytesMax(),
            1L << 30);

    public static LogLimits of(Scenario scenario) {
        if (!Seeds.hasSmallLogs(scenario.seed())) {
            return DEFAULT;
        }
        Chance chance = Chance.of(scenario.seed(), "small log");
        return new LogLimits(1L << chance.between(11, 15), chance.once(3)
                ? scenario.options().segmentBytes() * chance.between(0, 4)
                : DEFAULT.diskBytes);
    }

    /** Whether the log may reach its limit on the disk. */
    public boolean isDiskSmall() {
        return diskBytes < DEFAULT.diskBytes;
    }
}
