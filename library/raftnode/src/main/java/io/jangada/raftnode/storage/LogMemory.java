// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raft.storage.MemoryStorage;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Divides the memory for a host's logs among the groups that use it (ADR 15). A group may take its part of the latest writes, or an equal
 * part among the active groups if that is more. These parts add up to more than the whole. So if the memory is full, the other groups shrink
 * below their parts of the writes. Quiet groups do not count, and cost no time.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
public final class LogMemory {
    /** The least limit of one log. It is well above the unpacked part, or each command would cause a compaction. */
    public static final long GROUP_BYTES_MIN = 4 * MemoryStorage.UNPACKED_BYTES;
    /** Reclaiming visits all active groups, and may free nothing. It happens at most so often while the groups write the memory's size. */
    private static final int RECLAIMS_MAX = 16;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<Share> active = new LinkedHashSet<>();
    /** The sum of the active groups' latest writes. It is halved when it exceeds the memory, so old writes fade without a clock. */
    private long writtenBytes;
    private long bytesUntilReclaim;

    /**
     * Memory that no log uses yet.
     *
     * @param bytesMax for all logs together
     */
    public LogMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Whether all logs together are too large. Any thread. */
    public boolean isFull() {
        return bytes.get() > bytesMax;
    }

    /**
     * Creates the share of one more log. Any thread.
     *
     * @param shrink lets entries leave memory, if possible until the log has at most the given size
     */
    public Share newShare(LongConsumer shrink) {
        return new Share(shrink);
    }

    /** One group's part of the memory. */
    public final class Share {
        private final LongConsumer shrink;
        private long ownBytes;
        private long ownWrittenBytes;
        private boolean isActive;

        private Share(LongConsumer shrink) {
            this.shrink = shrink;
        }

        /** Records the size of the log. The thread that starts the group may call this too. */
        public void resize(long logBytes) {
            if (logBytes != ownBytes) {
                bytes.addAndGet(logBytes - ownBytes);
                ownBytes = logBytes;
            }
        }

        /** Counts the group as active, until {@link #leave}. */
        public void join() {
            if (!isActive) {
                isActive = true;
                active.add(this);
            }
        }

        /** Records that the group is quiet, or has stopped. */
        public void leave() {
            isActive = false;
            active.remove(this);
            writtenBytes -= ownWrittenBytes;
            ownWrittenBytes = 0;
        }

        /** Records that the group has appended {@code addedBytes}. */
        public void wrote(long addedBytes) {
            join();
            ownWrittenBytes += addedBytes;
            writtenBytes += addedBytes;
            bytesUntilReclaim -= addedBytes;
            if (writtenBytes > bytesMax) {
                fade();
            }
        }

        /** If the memory is full, takes some from the other groups. Returns false if this log has to shrink. */
        public boolean makeRoom() {
            if (isFull() && bytesUntilReclaim <= 0) {
                reclaimFor(this);
            }
            return !isFull() || ownBytes <= partOf(bytesMax);
        }

        /** The limit of this log. */
        public long logBytesMax() {
            return Math.max(GROUP_BYTES_MIN, partOf(bytesMax));
        }

        /** This group's part of {@code wholeBytes}, which all groups share. */
        public long partOf(long wholeBytes) {
            return Math.max(partByWrites(wholeBytes),
                    wholeBytes / (active.size() + (isActive ? 0 : 1)));
        }

        private long partByWrites(long wholeBytes) {
            return (long) ((double) ownWrittenBytes / Math.max(1, writtenBytes) * wholeBytes);
        }
    }

    private void fade() {
        writtenBytes = 0;
        for (Share share : active) {
            share.ownWrittenBytes /= 2;
            writtenBytes += share.ownWrittenBytes;
        }
    }

    private void reclaimFor(Share writer) {
        bytesUntilReclaim = bytesMax / RECLAIMS_MAX;
        for (Share share : active) {
            if (share != writer) {
                share.shrink.accept(share.partByWrites(bytesMax - bytesMax / 4));
            }
        }
    }
}
