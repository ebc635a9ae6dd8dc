// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raftnode.Clock;
import java.time.Duration;

/**
 * The time in which this host has run. The monotonic clock goes on while the process is stopped or its node loop is held up, but this one
 * does not: it counts little more than one interval after each {@link #check}. So it is never faster than the monotonic clock. Belongs to
 * the node loop.
 */
public final class RunningClock {
    private final Clock clock;
    private final long gapNanosMax;
    private long checkedNanos;
    private long totalNanos;
    private long pauseCount;

    /** @param interval the time between two checks on a healthy host */
    public RunningClock(Clock clock, Duration interval) {
        this.clock = clock;
        gapNanosMax = interval.toNanos() * 3 / 2;
        checkedNanos = clock.nanos();
    }

    /** Records that the node loop runs now. */
    public void check() {
        long nowNanos = clock.nanos();
        if (nowNanos - checkedNanos > gapNanosMax) {
            pauseCount++;
        }
        totalNanos += Math.min(nowNanos - checkedNanos, gapNanosMax);
        checkedNanos = nowNanos;
    }

    /** The running time so far. */
    public long nanos() {
        return totalNanos + Math.min(clock.nanos() - checkedNanos, gapNanosMax);
    }

    /** The most that one pause adds to the running time. */
    public long pauseNanosMax() {
        return gapNanosMax;
    }

    /** The number of pauses so far, including one that has ended since the last check. */
    public long pauseCount() {
        return pauseCount + (clock.nanos() - checkedNanos > gapNanosMax ? 1 : 0);
    }
}
