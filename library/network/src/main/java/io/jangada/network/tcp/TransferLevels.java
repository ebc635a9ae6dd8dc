// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the log short while many groups transfer snapshots, as for a new host. Each minute, ten groups log at each level, and the others at
 * DEBUG. Thread-safe: one lock.
 */
final class TransferLevels {
    static final int GROUPS_MAX = 10;

    private final InstantSource clock;
    private final Map<Level, Set<Long>> logged = new TreeMap<>();
    private Instant minuteStart = Instant.EPOCH;

    TransferLevels(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns {@code level} if {@code group} may log at that level now, and otherwise DEBUG. */
    synchronized Level of(Level level, long group) {
        Instant now = clock.instant();
        if (Duration.between(minuteStart, now).toMinutes() != 0) { // The clock may also go back.
            minuteStart = now;
            logged.clear();
        }
        Set<Long> groups = logged.computeIfAbsent(level, _ -> new HashSet<>());
        if (groups.size() < GROUPS_MAX) {
            groups.add(group);
        }
        return groups.contains(group) ? level : Level.DEBUG;
    }
}
