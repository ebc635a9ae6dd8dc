// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

/**
 * The limits of the backend. Immutable.
 *
 * @param blockCacheBytes the memory for cached blocks, including indexes and filters
 * @param writeBuffersBytes the memory for writes that are not in files yet, for all tables
 * @param openFilesMax the number of open files
 * @param backgroundThreads the number of threads that flush and merge
 * @param sizeStepBytes the number of written bytes after which the size is measured again
 */
public record RocksLimits(long blockCacheBytes, long writeBuffersBytes, int openFilesMax,
        int backgroundThreads, long sizeStepBytes) {

    /**
     * 32 MiB of cache, 32 MiB of write buffers, 512 files, and 2 threads. The size is measured
     * after each MiB.
     */
    public static final RocksLimits DEFAULT = new RocksLimits(32L << 20, 32L << 20, 512, 2,
            1 << 20);

    /** Checks the limits. */
    public RocksLimits {
        if (blockCacheBytes < 1 << 20 || writeBuffersBytes < 1 << 20 || openFilesMax < 16
                || backgroundThreads < 1 || sizeStepBytes < 1) {
            throw new IllegalArgumentException("a RocksDB limit is too low: blockCacheBytes is "
                    + blockCacheBytes + " (minimum 1 MiB), writeBuffersBytes is "
                    + writeBuffersBytes + " (minimum 1 MiB), openFilesMax is " + openFilesMax
                    + " (minimum 16), backgroundThreads is " + backgroundThreads
                    + " (minimum 1), sizeStepBytes is " + sizeStepBytes + " (minimum 1)");
        }
    }

    /** These limits with at most {@code files} open files. */
    public RocksLimits withOpenFilesMax(int files) {
        return new RocksLimits(blockCacheBytes, writeBuffersBytes, files, backgroundThreads,
                sizeStepBytes);
    }

    /** These limits with a size measurement after each {@code bytes}. */
    public RocksLimits withSizeStepBytes(long bytes) {
        return new RocksLimits(blockCacheBytes, writeBuffersBytes, openFilesMax,
                backgroundThreads, bytes);
    }
}
