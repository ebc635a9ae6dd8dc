// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

/**
 * The limits of a log.
 *
 * @param segmentBytes the size of a segment file, which is allocated at its creation; 64 MiB by
 *     default. The first segment of a new log has at most 8 MiB. A segment is larger if the marks and hard states of
 *     all groups would fill more than a quarter of it
 * @param recordBytesMax the largest data of one entry or mark; 64 MiB by default. An append
 *     with a larger one is refused, and a larger size in a stored record counts as damage
 * @param batchBytesMax the size of the records that wait for {@link Wal#force}; 64 MiB by
 *     default. An append beyond it first forces the waiting records
 */
public record WalConfig(long segmentBytes, int recordBytesMax, int batchBytesMax) {

    private static final int MIB = 1 << 20;

    /** The defaults. */
    public static final WalConfig DEFAULT = new WalConfig(64 * MIB, 64 * MIB, 64 * MIB);

    /** The smallest and the largest {@code segmentBytes}. */
    static final long SEGMENT_BYTES_MIN = 4096;

    static final long SEGMENT_BYTES_MAX = 1 << 30;

    public WalConfig {
        check("segmentBytes", segmentBytes, SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX);
        check("recordBytesMax", recordBytesMax, 1, 256 * MIB);
        check("batchBytesMax", batchBytesMax, 1, 256 * MIB);
    }

    private static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", must be between " + min + " and " + max);
        }
    }

    /** This configuration with another {@link #segmentBytes}. */
    public WalConfig withSegmentBytes(long value) {
        return new WalConfig(value, recordBytesMax, batchBytesMax);
    }

    /** This configuration with another {@link #recordBytesMax}. */
    public WalConfig withRecordBytesMax(int value) {
        return new WalConfig(segmentBytes, value, batchBytesMax);
    }

    /** This configuration with another {@link #batchBytesMax}. */
    public WalConfig withBatchBytesMax(int value) {
        return new WalConfig(segmentBytes, recordBytesMax, value);
    }
}
