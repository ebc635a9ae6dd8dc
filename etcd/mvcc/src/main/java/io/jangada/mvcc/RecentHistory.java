// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The parts of history that watchers have read most recently, each about as long as one step of
 * catching up. Watchers that lag are often close to each other, and a watcher that has declined a
 * batch comes back for it. So history is read and decoded once for all of them. Belongs to the
 * hub's loop.
 */
final class RecentHistory {
    static final int SLICES_MAX = 32;
    /** An estimate of the objects that make up an event. */
    private static final int EVENT_BYTES = 256;

    private final HistoryLimits limits;
    private final long heapBytesMax;
    /** The slices by their first revision. The least recently used one comes first. */
    private final Map<Long, HistorySlice> slices = new LinkedHashMap<>(16, 0.75F, true);
    private long heapBytes;

    /** Starts without slices; reads them in steps of {@code limits}, and keeps up to {@code heapBytesMax}. */
    RecentHistory(HistoryLimits limits, long heapBytesMax) {
        this.limits = limits;
        this.heapBytesMax = heapBytesMax;
    }

    /**
     * Returns a slice that contains {@code revision} and may begin earlier. The revision must exist
     * in {@code view}.
     */
    HistorySlice at(long revision, ReadView view) {
        long begin = begin(revision);
        HistorySlice known = slices.getOrDefault(begin, HistorySlice.empty(begin));
        if (revision < known.nextRevision()) {
            return known;
        }
        HistorySlice longer = known.with(view.history(revision,
                new HistoryLimits(limits.revisionsMax() - known.changes().size(),
                        limits.bytesMax() - known.bytes())));
        long longerBytes = heapBytes(longer);
        if (longerBytes <= heapBytesMax) {
            slices.put(begin, longer);
            heapBytes += longerBytes - heapBytes(known);
            Iterator<HistorySlice> oldest = slices.values().iterator();
            while (heapBytes > heapBytesMax || slices.size() > SLICES_MAX) {
                heapBytes -= heapBytes(oldest.next());
                oldest.remove();
            }
        }
        return longer;
    }

    private static long heapBytes(HistorySlice slice) {
        return slice.bytes() + EVENT_BYTES
                * slice.changes().stream().mapToLong(change -> change.events().size()).sum();
    }

    /**
     * The start of the cached slice that contains {@code revision} or can be extended to it;
     * otherwise {@code revision}. A slice that reached the end of history can grow to the size of a
     * step.
     */
    private long begin(long revision) {
        for (Map.Entry<Long, HistorySlice> known : slices.entrySet()) {
            HistorySlice slice = known.getValue();
            boolean goesOn = slice.nextRevision() == revision
                    && slice.changes().size() < limits.revisionsMax()
                    && slice.bytes() < limits.bytesMax();
            if (known.getKey() <= revision && (revision < slice.nextRevision() || goesOn)) {
                return known.getKey();
            }
        }
        return revision;
    }

    void clear() {
        slices.clear();
        heapBytes = 0;
    }
}
