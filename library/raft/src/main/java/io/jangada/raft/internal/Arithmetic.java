// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.internal;

/** The methods of {@link Math} that Java 17 lacks, with the same results. */
public final class Arithmetic {
    private Arithmetic() {}

    /** The quotient, rounded up. */
    public static long ceilDiv(long dividend, long divisor) {
        return Math.floorDiv(dividend, divisor) + (dividend % divisor == 0 ? 0 : 1);
    }

    /** The quotient, rounded up. */
    public static int ceilDiv(int dividend, int divisor) {
        return (int) ceilDiv((long) dividend, divisor);
    }

    /**
     * The number from {@code min} to {@code max} that is closest to {@code value}.
     *
     * @throws IllegalArgumentException if {@code min} is greater than {@code max}
     */
    public static long clamp(long value, long min, long max) {
        if (min > max) {
            throw new IllegalArgumentException(min + " > " + max);
        }
        return Math.min(max, Math.max(value, min));
    }

    /** As {@link #clamp(long, long, long)}, for limits that make the result an int. */
    public static int clamp(long value, int min, int max) {
        return (int) clamp(value, (long) min, max);
    }
}
