// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * The amount of history that one step reads. A revision is never split, so the last one may exceed
 * the limits.
 *
 * @param revisionsMax the number of revisions
 * @param bytesMax the size of keys and values
 */
public record HistoryLimits(int revisionsMax, long bytesMax) {
    /** 1,000 revisions, as in etcd, and 4 MiB. */
    public static final HistoryLimits DEFAULT = new HistoryLimits(1000, 4 << 20);

    /** Checks the limits. */
    public HistoryLimits {
        if (revisionsMax < 1 || bytesMax < 1) {
            throw new IllegalArgumentException(
                    "revisionsMax is " + revisionsMax + " and bytesMax is " + bytesMax
                            + ", both must be at least 1");
        }
    }
}
