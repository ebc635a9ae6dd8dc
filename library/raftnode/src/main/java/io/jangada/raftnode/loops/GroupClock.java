// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raft.node.SuspendableClock;
import io.jangada.raftnode.Clock;
import java.time.Duration;

/**
 * A clock that notices when the machine may have been suspended. A group uses it to decide whether
 * reads are permitted. During a suspension, the wall clock continues and the monotonic clock stands
 * still (clock_gettime(2): CLOCK_MONOTONIC). If somebody sets the wall clock, that looks the same
 * and counts as a suspension.
 *
 * <p>If somebody sets the wall clock back by exactly the time of the suspension, this class cannot
 * notice it. So it also compares the clocks at each tick: the change must then happen within a tick
 * after the machine wakes.
 *
 * <p>Thread-safe.
 */
public final class GroupClock implements SuspendableClock {
    /**
     * The tolerated change of the difference between the clocks, because a thread may wait between
     * the two readings. Every suspension is longer.
     */
    private static final long DIFFERENCE_NANOS_MAX = Duration.ofMillis(20).toNanos();

    private record Seen(long suspensions, long differenceNanos) {}

    private final Clock clock;
    /** Written under the lock, read by any thread. */
    private volatile Seen seen;

    public GroupClock(Clock clock) {
        this.clock = clock;
        seen = new Seen(0, clock.wallNanos() - clock.nanos());
    }

    /** The current time. Afterwards, {@link #suspensions} is up to date. */
    @Override
    public long nanos() {
        long now = clock.nanos();
        long difference = clock.wallNanos() - now;
        if (isAnother(difference)) {
            suspended(difference);
        }
        return now;
    }

    /**
     * The current time without a check for suspensions, which is cheaper. For the start of a
     * measurement, after a call of {@link #suspensions}.
     */
    public long beginNanos() {
        return clock.nanos();
    }

    @Override
    public long suspensions() {
        return seen.suspensions();
    }

    private boolean isAnother(long difference) {
        return Math.abs(difference - seen.differenceNanos()) > DIFFERENCE_NANOS_MAX;
    }

    private synchronized void suspended(long difference) {
        if (isAnother(difference)) {
            seen = new Seen(suspensions() + 1, difference);
        }
    }
}
