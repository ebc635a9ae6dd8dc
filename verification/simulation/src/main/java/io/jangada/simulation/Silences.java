// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Tells from the Raft messages that leave the hosts which groups sleep. */
final class Silences {
    private final Clock clock;
    private final Duration electionTimeout;
    private final Map<Long, Long> lastSentNanos = new HashMap<>();

    Silences(Scenario scenario, Clock clock) {
        this.clock = clock;
        electionTimeout = scenario.electionTimeout();
    }

    void sent(long group) {
        lastSentNanos.put(group, clock.nanos());
    }

    /** Whether no member of {@code group} has sent a message within {@code span}. */
    boolean isSilent(long group, Duration span) {
        return clock.nanos() - lastSentNanos.getOrDefault(group, 0L) > span.toNanos();
    }

    /** Whether {@code group} has been silent for longer than a leader that ticks could be. */
    boolean isAsleep(long group) {
        return isSilent(group, electionTimeout);
    }
}
