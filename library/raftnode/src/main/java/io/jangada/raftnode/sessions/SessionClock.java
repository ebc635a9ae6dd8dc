// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raftnode.loops.LogLevels;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Keeps a member whose clock is far ahead from expiring everybody's sessions: sessions expire by the latest time in the log. Thread-safe.
 */
public final class SessionClock {
    private static final Logger LOGGER = System.getLogger(SessionClock.class.getName());

    private final long group;
    private final long member;
    private final LogLevels levels;
    private final Predicate<Duration> isAheadBy;
    /** Half of the idle time that expires a session; zero if the group has no sessions. */
    private final Duration limit;
    private final AtomicBoolean wasFarAhead = new AtomicBoolean();

    /**
     * Watches the clock of {@code member}.
     *
     * @param isAheadBy whether this member's clock is ahead of most other members' by more than a duration
     * @param idleMax the idle time after which a session expires; zero if the group has no sessions
     */
    public SessionClock(long group, long member, Predicate<Duration> isAheadBy, Duration idleMax,
            LogLevels levels) {
        this.levels = levels;
        this.group = group;
        this.member = member;
        this.isAheadBy = isAheadBy;
        // Duration.dividedBy would initialize BigDecimal, which slows the start on JDK 25.
        limit = Duration.ofMillis(idleMax.toMillis() / 2);
    }

    /** Whether to refuse commands that carry the time of day. Logs each change. */
    public boolean isFarAhead() {
        boolean isFarAhead = !limit.isZero() && isAheadBy.test(limit);
        if (isFarAhead != wasFarAhead.get() && wasFarAhead.compareAndSet(!isFarAhead, isFarAhead)) {
            if (isFarAhead) {
                LOGGER.log(levels.of(Level.ERROR, "clock is ahead", group),
                        "this member's clock is ahead of the other members' clocks by more than "
                                + limit
                                + ", which would expire their sessions; this member refuses session requests until"
                                + " you correct its clock group=" + group + " member="
                                + Long.toHexString(member));
            } else {
                LOGGER.log(levels.of(Level.INFO, "clock is no longer ahead", group),
                        "this member's clock is no longer ahead of its peers' clocks, so it accepts session requests again group="
                                + group
                                + " member=" + Long.toHexString(member));
            }
        }
        return isFarAhead;
    }
}
