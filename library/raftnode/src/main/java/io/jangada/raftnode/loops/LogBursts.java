// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raftnode.EventLoop;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the log short when one event happens in many groups. The first {@link #NAMED_MAX} groups log it at its own level, and the others
 * at DEBUG. One line for each {@link #PERIOD} counts those others. The burst ends after a period without them. So a host with few groups
 * logs every event.
 *
 * <p>Thread-safe: a lock guards the bursts, and nothing is logged under it.
 */
public final class LogBursts implements LogLevels {
    private static final int NAMED_MAX = 10;
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Logger LOGGER = System.getLogger(LogBursts.class.getName());

    private final long member;
    private final EventLoop timer;
    private final Map<Kind, Burst> bursts = new HashMap<>();

    private record Kind(Level level, String event) {}

    private record Burst(Set<Long> named, Set<Long> counted) {}

    public LogBursts(long member, EventLoop timer) {
        this.member = member;
        this.timer = timer;
    }

    @Override
    public synchronized Level of(Level level, String event, long group) {
        Burst burst = bursts.computeIfAbsent(new Kind(level, event), kind -> {
            endPeriodLater(kind);
            return new Burst(new HashSet<>(), new TreeSet<>());
        });
        if (burst.named().size() < NAMED_MAX || burst.named().contains(group)) {
            burst.named().add(group);
            return level;
        }
        burst.counted().add(group);
        return Level.DEBUG;
    }

    /** Logs the summaries that are not due yet. The host calls this when it closes. */
    public void flush() {
        kinds().forEach(this::summarize);
    }

    private void endPeriodLater(Kind kind) {
        timer.schedule(() -> {
            if (summarize(kind)) {
                endPeriodLater(kind);
            }
        }, PERIOD.toNanos());
    }

    /** Returns whether the burst goes on. */
    private boolean summarize(Kind kind) {
        List<Long> groups = takeCounted(kind);
        if (groups.isEmpty()) {
            return false;
        }
        LOGGER.log(kind.level(), "in more groups: " + kind.event() + " member="
                + Long.toHexString(member) + " groups=" + groups.size() + " lowest="
                + groups.getFirst() + " highest=" + groups.getLast());
        return true;
    }

    private synchronized List<Kind> kinds() {
        return List.copyOf(bursts.keySet());
    }

    private synchronized List<Long> takeCounted(Kind kind) {
        Burst burst = bursts.remove(kind);
        if (burst == null || burst.counted().isEmpty()) {
            return List.of();
        }
        bursts.put(kind, new Burst(burst.named(), new TreeSet<>()));
        return List.copyOf(burst.counted());
    }
}
