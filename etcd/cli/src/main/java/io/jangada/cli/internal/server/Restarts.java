// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The pauses before a member restarts that has stopped by itself. The first restart is immediate. Then the pauses grow, until the member
 * has run for a minute. For one thread.
 */
final class Restarts {
    private static final List<Duration> PAUSES = List.of(Duration.ZERO, Duration.ofSeconds(1),
            Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofSeconds(8),
            Duration.ofSeconds(15));
    private static final long STABLE_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier nanos;
    private long startNanos;
    private int count;

    /**
     * For a member that starts now.
     *
     * @param nanos the clock
     */
    Restarts(LongSupplier nanos) {
        this.nanos = nanos;
        startNanos = nanos.getAsLong();
    }

    /** The pause before the next restart. Call it when the member has stopped, or could not start. */
    Duration pause() {
        long now = nanos.getAsLong();
        if (now - startNanos >= STABLE_NANOS) {
            count = 0;
        }
        Duration pause = PAUSES.get(Math.min(count, PAUSES.size() - 1));
        count++;
        startNanos = now + pause.toNanos();
        return pause;
    }
}
