// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.time;

/**
 * Puts periodic timers on the multiples of their periods, so that the timers of one loop share their wake-ups. A timer on the grid never
 * waits longer than its period. It may wait less, so do not use the grid to enforce a minimum time. Stateless.
 */
public final class TimerGrid {
    private TimerGrid() {}

    /** The time until the next multiple of {@code periodNanos}: from 1 to {@code periodNanos}. */
    public static long delayNanos(long nowNanos, long periodNanos) {
        return periodNanos - Math.floorMod(nowNanos, periodNanos);
    }
}
