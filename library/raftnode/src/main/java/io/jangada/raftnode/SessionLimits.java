// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;

/**
 * The limits of a session table. They must be the same on all members, because they decide which
 * sessions and results a member drops. Immutable.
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
            throw new IllegalArgumentException("limits below 1: countMax " + countMax
                    + ", bytesMax " + bytesMax + ", idleMax " + idleMax);
        }
    }
}
