// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The history that is compacted, but that watchers have yet to receive. etcd queues such events for each stream. Here they stay in the
 * backend: each compaction leaves a snapshot from before its first deletion. So they take no heap, and no compaction waits for a watcher.
 *
 * <p>A snapshot keeps deleted rows on the disk. The hub releases it when all watchers have passed its compaction. Beyond the limits below,
 * the oldest snapshot goes anyway, and the hub cancels the watchers that need it.
 *
 * <p>Thread-safe by its monitor: the apply loop adds snapshots, and the hub's loop reads them.
 */
final class CompactedHistory {
    static final int COMPACTIONS_MAX = 1_024;
    /** A snapshot lasts until the store has written this much more. */
    static final long WRITTEN_BYTES_MAX = 256L << 20;
    /** Well below the 5 s for which etcdctl waits for a defragmentation. */
    private static final int DRAIN_SECONDS_MAX = 2;

    private final NavigableMap<Long, Kept> byCompactRevision = new TreeMap<>();
    private long writtenBytes;
    private boolean isOpen;

    private record Kept(Published state, long writtenBytes, CountDownLatch released) {}

    /** Starts to keep snapshots. The caller must {@linkplain #releaseBefore release} them. */
    synchronized void open() {
        isOpen = true;
    }

    /** Takes over {@code state}, which can still read what the compaction at {@code compactRevision} deletes. */
    synchronized void keep(long compactRevision, Published state) {
        byCompactRevision.put(compactRevision,
                new Kept(state, writtenBytes, new CountDownLatch(1)));
        if (!isOpen || byCompactRevision.size() > COMPACTIONS_MAX) {
            releaseOldest();
        }
    }

    synchronized void written(long bytes) {
        writtenBytes += bytes;
        while (!byCompactRevision.isEmpty() && writtenBytes
                - byCompactRevision.firstEntry().getValue().writtenBytes > WRITTEN_BYTES_MAX) {
            releaseOldest();
        }
    }

    /** A view with the events of {@code revision}, which the caller closes; null if they are not kept. */
    synchronized @Nullable ReadView view(long revision) {
        Map.Entry<Long, Kept> next = byCompactRevision.ceilingEntry(revision);
        if (next == null) {
            return null;
        }
        Published state = next.getValue().state;
        return state.reads().compactRevision() <= revision && state.tryAcquire()
                ? new ReadView(state)
                : null;
    }

    /** Keeps only what the events from {@code revision} on need. A compaction at that revision deletes their previous key-values. */
    synchronized void releaseBefore(long revision) {
        while (!byCompactRevision.isEmpty() && byCompactRevision.firstKey() < revision) {
            releaseOldest();
        }
    }

    private void releaseOldest() {
        Kept oldest = byCompactRevision.pollFirstEntry().getValue();
        oldest.state.release();
        oldest.released.countDown();
    }

    /** Releases the present snapshots. Blocks until the watchers have passed them, but not for a frozen one. */
    void drain() {
        Map.Entry<Long, Kept> newest;
        synchronized (this) {
            newest = byCompactRevision.lastEntry();
        }
        if (newest == null) {
            return;
        }
        try {
            boolean _ = newest.getValue().released.await(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        releaseBefore(newest.getKey() + 1);
    }

    void clear() {
        releaseBefore(Long.MAX_VALUE);
    }

    synchronized void close() {
        isOpen = false;
        clear();
    }
}
