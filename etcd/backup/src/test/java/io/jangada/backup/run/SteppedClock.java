// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.toolclient.reader.Changes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A wall clock that runs at the real speed, and that a test steps. Thread-safe. */
final class SteppedClock implements InstantSource {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final long startNanos = System.nanoTime();
    private Duration offset = Duration.ZERO;
    private long passedMillis;
    private long highestMillis;
    private long arrivalCount;

    @Override
    public synchronized Instant instant() {
        if (StackWalker.getInstance().walk(frames -> frames.limit(3)
                .anyMatch(frame -> frame.getClassName().equals(Changes.class.getName())))) {
            arrivalCount++;
        }
        return START.plusNanos(System.nanoTime() - startNanos).plus(offset);
    }

    /** How many responses the watches have dated. Nothing else shows that an event has reached a command. */
    synchronized long arrivalCount() {
        return arrivalCount;
    }

    synchronized void step(Duration step) {
        highestMillis = highestMillis();
        passedMillis = step.abs().toMillis() > ChainState.CLOCK_STEP_MILLIS_MAX
                ? 0
                : passedMillis();
        offset = offset.plus(step);
    }

    /** The latest time that the clock has shown since its last large step. */
    synchronized long passedMillis() {
        return Math.max(passedMillis, millis());
    }

    /** The latest time that the clock has ever shown. */
    synchronized long highestMillis() {
        return Math.max(highestMillis, millis());
    }
}
