// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The back-off after failures. It doubles from 20 ms to 640 ms; chance takes up to half away, so that clients do not return together. */
final class Pauses {
    private static final long FIRST_NANOS = Duration.ofMillis(20).toNanos();
    private static final int DOUBLINGS_MAX = 5;

    private Pauses() {}

    /** The pause after {@code failureCount} failures in a row, at least one. */
    static long nanosAfter(int failureCount) {
        long nanos = FIRST_NANOS << Math.min(failureCount - 1, DOUBLINGS_MAX);
        return ThreadLocalRandom.current().nextLong(nanos / 2, nanos);
    }
}
