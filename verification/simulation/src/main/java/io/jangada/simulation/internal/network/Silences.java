// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.network;

import io.jangada.raftnode.Clock;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.Scenarios;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Tells from the Raft messages that leave the hosts which groups sleep. */
public final class Silences {
    private final Clock clock;
    private final Duration electionTimeout;
    private final Map<Long, Long> lastSentNanos = new HashMap<>();

    Silences(Scenario scenario, Clock clock) {
        this.clock = clock;
        electionTimeout = Scenarios.electionTimeout(scenario);
    }

    void sent(long group) {
        lastSentNanos.put(group, clock.nanos());
    }

    /** Whether no member of {@code group} has sent a message within {@code span}. */
    public boolean isSilent(long group, Duration span) {
        return clock.nanos() - lastSentNanos.getOrDefault(group, 0L) > span.toNanos();
    }

    /** Whether {@code group} has been silent for longer than a leader that ticks could be. */
    public boolean isAsleep(long group) {
        return isSilent(group, electionTimeout);
    }
}
