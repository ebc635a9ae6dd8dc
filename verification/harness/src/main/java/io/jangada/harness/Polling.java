// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for a change in another process, which sends no event for it. */
public final class Polling {
    /** The limit that ends a wait which hangs. {@code -Djangada.patience} sets it, in seconds. */
    public static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("jangada.patience",
            "full".equals(System.getProperty("jangada.scale")) ? 900 : 240));

    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

    private Polling() {}

    /**
     * Checks {@code condition} until it holds. The pauses grow with the wait, which leaves the processors to the other process. Fails only
     * after a check that began after {@code limit}, so a pause of this JVM does no harm.
     */
    public static void until(Supplier<String> what, Duration limit, BooleanSupplier condition) {
        long beginNanos = System.nanoTime();
        long waitedNanos = 0;
        while (!condition.getAsBoolean()) {
            if (waitedNanos > limit.toNanos() || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("waited " + Duration.ofNanos(waitedNanos).toSeconds()
                        + " s for " + what.get());
            }
            LockSupport.parkNanos(
                    Math.min(Math.max(PAUSE_NANOS_MIN, waitedNanos / 10), PAUSE_NANOS_MAX));
            waitedNanos = System.nanoTime() - beginNanos;
        }
    }
}
