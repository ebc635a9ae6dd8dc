// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raftnode.loops.TickQueue;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Detects a slow disk. It checks from the node loop how long the WAL loop has been
 * waiting for the current force, so it also notices a disk that hangs. It reports each force once.
 * Belongs to the node loop.
 */
public final class SlowDisk {
    /** A force that takes this long is slow: a leader sends five heartbeats in this time. */
    static final long SLOW_NANOS = Duration.ofMillis(500).toNanos();

    private static final Logger LOGGER = System.getLogger(SlowDisk.class.getName());

    private final LongSupplier forcingNanos;
    private final LongConsumer slow;
    private boolean told;

    /**
     * For one host.
     *
     * @param forcingNanos the duration of the current force so far; 0 if there is none
     * @param slow receives the duration of a slow force
     */
    public SlowDisk(LongSupplier forcingNanos, LongConsumer slow) {
        this.forcingNanos = forcingNanos;
        this.slow = slow;
    }

    /** Checks the disk until the node loop closes. Any thread. */
    public void watch(TickQueue timers) {
        checkLater(timers, SLOW_NANOS);
    }

    private void checkLater(TickQueue timers, long delayNanos) {
        timers.scheduleCheck(() -> checkLater(timers, check()), delayNanos);
    }

    /** Checks the current force, and returns the nanoseconds until the next check. No force can become slow sooner. */
    long check() {
        long nanos = forcingNanos.getAsLong();
        if (nanos < SLOW_NANOS) {
            told = false;
            return SLOW_NANOS - nanos;
        }
        if (!told) {
            told = true;
            LOGGER.log(Level.WARNING,
                    "the disk is slow: a force of the log takes millis={0}"
                            + " hint=\"an fsync of the WAL is still running, which delays writes;"
                            + " reduce competing I/O, or use a faster disk\"",
                    Duration.ofNanos(nanos).toMillis());
            slow.accept(nanos);
        }
        return SLOW_NANOS / 2;
    }
}
