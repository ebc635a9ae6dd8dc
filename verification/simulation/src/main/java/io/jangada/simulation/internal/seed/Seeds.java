// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.seed;

import io.jangada.simulation.Fault;
import java.util.Set;

/** The choices of a seed that its scenario, the world and the checks must agree on. */
public final class Seeds {
    /** Tests and planted bugs use the seeds below this one for the server's group alone. */
    public static final long FIRST_WITH_SHARDS = 1_000;
    /** From the first seed on, every fourth one has shards. */
    public static final int STEP = 4;
    /**
     * The default of {@code catchUpEntries}. With this value or more, a leader keeps its log for
     * every member that lags.
     */
    public static final long LONG_LOG_ENTRIES = 5_000;
    /** The faults that neither stall a running member nor lose or delay its messages. */
    public static final Set<Fault> MILD_FAULTS = Set.of(Fault.KILL, Fault.REPLAY, Fault.DRIFT);

    private Seeds() {}

    public static boolean hasShards(long seed) {
        return seed >= FIRST_WITH_SHARDS && seed % STEP == 0;
    }

    /** Whether the clients of the main run list all keys inside some transactions. */
    public static boolean hasListsInTxns(long seed) {
        return seed >= FIRST_WITH_SHARDS && !hasShards(seed);
    }

    public static boolean hasQuietGroups(long seed) {
        return Chance.of(seed, "quiet groups").once(3);
    }

    public static boolean hasSmallLogs(long seed) {
        return Chance.of(seed, "log limits").once(3);
    }

    public static boolean hasSlowStateMachines(long seed) {
        return Chance.of(seed, "speeds").once(5);
    }
}
