// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.storage.MemoryStorage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/** The memory for the logs of all groups of a host. Thread-safe: one atomic counter. */
public final class LogMemory {
    /** The least limit of one log. It is well above the unpacked part, or each command would cause a compaction. */
    public static final long GROUP_BYTES_MIN = 4 * MemoryStorage.UNPACKED_BYTES;

    private final long bytesMax;
    private final IntSupplier groupCount;
    private final AtomicLong bytes = new AtomicLong();

    /**
     * Memory that no log uses yet.
     *
     * @param bytesMax for all logs together
     * @param groupCount any thread may call it
     */
    public LogMemory(long bytesMax, IntSupplier groupCount) {
        this.bytesMax = bytesMax;
        this.groupCount = groupCount;
    }

    /** The limit of one log. With many groups it is above an equal share, which does no harm while most of them are quiet. */
    public long groupBytesMax() {
        return Math.max(GROUP_BYTES_MIN, shareBytes());
    }

    /** Records that a log has grown by {@code change}, which may be negative. */
    public void add(long change) {
        bytes.addAndGet(change);
    }

    /** Whether all logs together are too large, and one with {@code logBytes} has more than an equal share. */
    public boolean isTooMuch(long logBytes) {
        return bytes.get() > bytesMax && logBytes > shareBytes();
    }

    /** The number of logs; at least 1. */
    public int logCount() {
        return Math.max(1, groupCount.getAsInt());
    }

    private long shareBytes() {
        return bytesMax / logCount();
    }
}
