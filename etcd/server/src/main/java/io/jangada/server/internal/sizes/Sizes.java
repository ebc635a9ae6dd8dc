// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.sizes;

import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.wal.WalConfig;

/**
 * The sizes of a member's caches, queues and thread pools, as its machine allows them (ADR 19). None of them changes the result of an entry.
 * Immutable.
 *
 * @param memoryBytes the memory that the process plans with, the heap included
 * @param heapBytes the largest heap
 * @param processors the processors that the process may use
 * @param isMemoryShared whether other programs may need that memory, because the user has not set it aside for this one
 */
public record Sizes(long memoryBytes, long heapBytes, int processors, boolean isMemoryShared) {

    private static final long MIB = 1 << 20;
    /** For a member in another program, whose memory the scripts in bin have not measured. It leaves none to spare. */
    private static final long MEMORY_BYTES_DEFAULT = 1280 * MIB;
    /** The usual heap, which gets its memory before RocksDB gets more. */
    private static final long USUAL_HEAP_BYTES = 1024 * MIB;
    /** The memory for the JVM itself, and for buffers and caches of the usual size. */
    private static final long NATIVE_BYTES = 256 * MIB;
    /** One half holds the 10,000 puts between two flushes, with values of 3 KiB. More would seldom fill. */
    private static final long WRITE_BUFFERS_BYTES_MAX = 64 * MIB;
    /** The limit of a cache that the user has not asked for. With half of it, random reads from 100 MB of data cost clearly more. */
    private static final long SHARED_CACHE_BYTES_MAX = 128 * MIB;
    /** Each thread that serves clients holds buffers and pages of answers. A small container may see all processors of a large node. */
    private static final long HEAP_BYTES_PER_THREAD = 64 * MIB;
    /** The part of the heap that the caches, the log and the program itself take. */
    public static final long FIXED_HEAP_BYTES = 48 * MIB;
    /** Such a batch fits into the buffer of 4 MiB that the log reuses. Only a collection frees a larger buffer. */
    private static final int SMALL_WAL_BATCH_BYTES = 4_000_000;
    private static final int THREADS_MAX = 16;
    /** More would compete with the log for the disk. */
    private static final int DATABASE_THREADS_MAX = 8;

    /** The sizes for a process that has {@code memoryBytes} to itself. */
    public Sizes(long memoryBytes, long heapBytes, int processors) {
        this(memoryBytes, heapBytes, processors, /* isMemoryShared= */ false);
    }

    /** The sizes for this process. */
    public static Sizes ofProcess() {
        Runtime java = Runtime.getRuntime();
        return new Sizes(Long.getLong("jangada.memory", MEMORY_BYTES_DEFAULT), java.maxMemory(),
                java.availableProcessors(), Boolean.getBoolean("jangada.memory.shared"));
    }

    /** Whether the heap leaves too little of the memory for the rest of the process. Only a heap that the user has sized does. */
    public boolean isHeapTooLarge() {
        return heapBytes > memoryBytes / 8 * 7;
    }

    /** The number of loops for the clients' connections. Two processors are busy enough with one, beside the member's other loops. */
    public int clientLoops() {
        return processors <= 2 ? 1 : threads();
    }

    /** The number of threads for short reads from the disk, and again for long ones. */
    public int readers() {
        return threads();
    }

    /** The heap for the latest values of keys. */
    public long keyCacheBytes() {
        return Math.clamp((heapBytes - FIXED_HEAP_BYTES) / 4, MIB, 16 * MIB);
    }

    /** The size of the writes that wait for their result. The member holds each of them several times. */
    public long pendingWritesBytes() {
        return Math.max(heapBytes / 32, (heapBytes - FIXED_HEAP_BYTES) / 8);
    }

    /** The records of one fsync of the log. They wait in a direct buffer, and a follower that catches up fills it again and again. */
    public int walBatchBytes() {
        return heapBytes < USUAL_HEAP_BYTES / 8 * 7
                ? SMALL_WAL_BATCH_BYTES
                : WalConfig.DEFAULT.batchBytesMax();
    }

    /** The memory for RocksDB's writes. */
    public long writeBuffersBytes() {
        return Math.clamp(spareBytes() / 8, baseBytes(), WRITE_BUFFERS_BYTES_MAX);
    }

    /** The memory for blocks that RocksDB has read. The other spare memory is for direct buffers and the kernel's page cache. */
    public long blockCacheBytes() {
        long bytes = Math.max(memoryBytes < NATIVE_BYTES ? 3 * MIB : baseBytes(), spareBytes() / 3);
        return isMemoryShared ? Math.min(bytes, SHARED_CACHE_BYTES_MAX) : bytes;
    }

    /* The size of RocksDB's cache, and of its buffers, without spare memory. */
    private long baseBytes() {
        return Math.clamp(memoryBytes / 32, 4 * MIB, RocksLimits.DEFAULT.writeBuffersBytes());
    }

    private long spareBytes() {
        return memoryBytes - Math.max(heapBytes, USUAL_HEAP_BYTES) - NATIVE_BYTES;
    }

    /** The number of threads that flush and merge RocksDB's files. */
    public int databaseThreads() {
        return Math.min(threads(), DATABASE_THREADS_MAX);
    }

    /** RocksDB's limits, with these sizes. */
    public RocksLimits database() {
        RocksLimits usual = RocksLimits.DEFAULT;
        return new RocksLimits(blockCacheBytes(), writeBuffersBytes(), usual.openFilesMax(),
                databaseThreads(), usual.sizeStepBytes());
    }

    /* One for two processors. The others are for the loops of Raft, the collector and the compilers. */
    private int threads() {
        return Math.clamp(Math.min(processors / 2, heapBytes / HEAP_BYTES_PER_THREAD), 2,
                THREADS_MAX);
    }
}
