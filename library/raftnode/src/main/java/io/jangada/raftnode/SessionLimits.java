// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;

/**
 * The limits of a session table. The log carries them, so you can change them with a rolling restart. A group uses the
 * limits of the member through which its latest session was opened. Immutable.
 *
 * @param countMax the number of sessions; a new one replaces the session that was idle longest
 * @param bytesMax the size of the kept results, plus 64 bytes for each result and each session;
 *     beyond it, the table drops the sessions that were idle longest
 * @param idleMax the time that a session lives without a proposal, by the wall-clock times in
 *     the proposals
 */
public record SessionLimits(int countMax, long bytesMax, Duration idleMax) {

    /** 10,000 sessions, 64 MiB, one hour. */
    public static final SessionLimits DEFAULT = new SessionLimits(10_000, 64L << 20,
            Duration.ofHours(1));

    public SessionLimits {
        if (countMax < 1 || bytesMax < 1 || idleMax.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "each session limit must be at least 1 (1 ms for idleMax), but"
                            + " got countMax " + countMax
                            + ", bytesMax " + bytesMax + ", idleMax " + idleMax);
        }
    }

    /** These limits with another {@link #countMax}. */
    public SessionLimits withCountMax(int value) {
        return new SessionLimits(value, bytesMax, idleMax);
    }

    /** These limits with another {@link #bytesMax}. */
    public SessionLimits withBytesMax(long value) {
        return new SessionLimits(countMax, value, idleMax);
    }

    /** These limits with another {@link #idleMax}. */
    public SessionLimits withIdleMax(Duration value) {
        return new SessionLimits(countMax, bytesMax, value);
    }
}
