// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * The limits of a watch hub.
 *
 * @param history the amount of history in one step of catching up; a few such parts are kept
 *     for the next watchers
 * @param watchersPerStep the number of watchers that share one step
 * @param pendingEventsMax the number of events that may wait for the hub's loop; beyond it, all
 *     watchers catch up from history
 * @param pendingBytesMax the same limit in bytes of keys and values; the parts of history that
 *     are kept take at most half as much
 * @param batchBytesMax the size of a batch for a watcher, in bytes of keys and values; a
 *     revision is never split, so the last one may exceed it
 * @param previousBytesMax the limit for the keys and values of one revision that is read from
 *     history, in bytes. Events beyond it come without the previous key-value, as if it were
 *     compacted
 */
public record WatchLimits(HistoryLimits history, int watchersPerStep, int pendingEventsMax,
        long pendingBytesMax, long batchBytesMax, long previousBytesMax) {

    /**
     * The default limits. A step reads 1,000 revisions, as in etcd, or 256 KiB, and serves 512
     * watchers. Up to 20,000 events or 16 MiB may wait, but at most an eighth of the heap. A batch
     * has 64 KiB. One revision with its previous key-values may take an eighth of the heap.
     */
    public static final WatchLimits DEFAULT = new WatchLimits(new HistoryLimits(1_000, 256 << 10),
            512, 20_000, Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 8), 64 << 10,
            Runtime.getRuntime().maxMemory() / 8);

    /** Checks the limits. */
    public WatchLimits {
        if (watchersPerStep < 1 || pendingEventsMax < 1 || pendingBytesMax < 1
                || batchBytesMax < 1 || previousBytesMax < 1) {
            throw new IllegalArgumentException(
                    "each watch limit must be at least 1: watchersPerStep is " + watchersPerStep
                            + ", pendingEventsMax is " + pendingEventsMax + ", pendingBytesMax is "
                            + pendingBytesMax + ", batchBytesMax is " + batchBytesMax
                            + ", previousBytesMax is " + previousBytesMax);
        }
    }
}
