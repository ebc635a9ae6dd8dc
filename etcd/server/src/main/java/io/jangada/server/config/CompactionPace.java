// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;

/**
 * The speed at which compacted history is removed. Immutable.
 *
 * @param rowsMax rows in one step, at least 1
 * @param pause between two steps
 */
public record CompactionPace(int rowsMax, Duration pause) {
    /** etcd's default: 1,000 rows, 10 ms. */
    public static final CompactionPace DEFAULT = new CompactionPace(1_000, Duration.ofMillis(10));

    public CompactionPace {
        if (rowsMax < 1 || pause.isNegative()) {
            throw new IllegalArgumentException("invalid compaction settings: rowsMax (" + rowsMax
                    + ") must be positive, and pause (" + pause + ") must not be negative");
        }
    }

    /**
     * Parses etcd's flags. 0 stands for the default.
     *
     * @throws ConfigException if the number of rows is negative
     */
    static CompactionPace of(int batchLimit, Duration sleepInterval) throws ConfigException {
        if (batchLimit < 0) {
            throw new ConfigException(
                    "--compaction-batch-limit is " + batchLimit + ", must be at least 0");
        }
        return new CompactionPace(batchLimit == 0 ? DEFAULT.rowsMax : batchLimit,
                sleepInterval.isZero() ? DEFAULT.pause : sleepInterval);
    }
}
