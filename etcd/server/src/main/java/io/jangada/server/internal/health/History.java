// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.time.TimerGrid;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers what one look at a member cannot show: how long a state has lasted, and what has happened lately. Times are in nanoseconds of
 * the loops' clock. Belongs to the server loop.
 */
final class History {
    /** The time between two calls of {@link #tick}, while the process runs. */
    static final Duration TICK = Duration.ofMillis(100);
    /** For how long a slow force or a pause counts. */
    static final Duration MEMORY = Duration.ofMinutes(1);
    /** Far more than a warning needs. */
    private static final int ELECTIONS_KEPT = 1_000;

    /** Something that lasted {@code took}, and was seen at {@code nanos}. */
    private record Delay(long nanos, Duration took) {
        Duration ifRecent(long nowNanos) {
            return nowNanos - nanos < MEMORY.toNanos() ? took : Duration.ZERO;
        }
    }

    private final long pauseNanosMin;
    private final Deque<Long> electionsNanos = new ArrayDeque<>();
    private long tickNanos;
    private long ledNanos;
    private long appliedNanos;
    private long applied;
    private Delay pause;
    private Delay slowForce;

    /* A follower that hears nothing for an election timeout campaigns, so half of that is a risk. Shorter pauses cannot be told from the
     * scheduler's delays. */
    History(long nowNanos, Duration electionTimeout) {
        pauseNanosMin = Math.max(electionTimeout.toNanos() / 2, 2 * TICK.toNanos());
        tickNanos = nowNanos;
        ledNanos = nowNanos;
        appliedNanos = nowNanos;
        pause = new Delay(nowNanos, Duration.ZERO);
        slowForce = pause;
    }

    /** Records the member's state. A late tick shows a pause of the process: the server loop waits for nothing. */
    void tick(long nowNanos, RaftStatus status, Duration forcing) {
        long lateNanos = nowNanos - tickNanos - TimerGrid.delayNanos(tickNanos, TICK.toNanos());
        tickNanos = nowNanos;
        if (lateNanos >= pauseNanosMin) {
            pause = new Delay(nowNanos, Duration.ofNanos(lateNanos));
        }
        if (status.leader() != 0) {
            ledNanos = nowNanos;
        }
        if (status.applied() != applied || status.applied() >= status.commit()) {
            applied = status.applied();
            appliedNanos = nowNanos;
        }
        forcing(nowNanos, forcing);
    }

    /** Records that a force of the log has taken {@code took} so far. */
    void forcing(long nowNanos, Duration took) {
        if (took.compareTo(DiskFacts.SLOW_FORCE) >= 0) {
            slowForce = new Delay(nowNanos, took);
        }
    }

    /** Records a new leader. */
    void elected(long nowNanos) {
        if (electionsNanos.size() == ELECTIONS_KEPT) {
            electionsNanos.removeFirst();
        }
        electionsNanos.addLast(nowNanos);
    }

    int elections(long nowNanos) {
        electionsNanos
                .removeIf(nanos -> nowNanos - nanos >= QuorumFindings.ELECTIONS_TIME.toNanos());
        return electionsNanos.size();
    }

    /** For how long the ticks have seen no leader. */
    Duration leaderless() {
        return Duration.ofNanos(tickNanos - ledNanos);
    }

    /** For how long the ticks have seen committed entries wait, and none applied. */
    Duration stalled() {
        return Duration.ofNanos(tickNanos - appliedNanos);
    }

    Duration pause(long nowNanos) {
        return pause.ifRecent(nowNanos);
    }

    Duration slowForce(long nowNanos) {
        return slowForce.ifRecent(nowNanos);
    }
}
