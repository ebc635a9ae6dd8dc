// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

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
    /**
     * A slice that ends with a large revision can exceed the byte limit of a step. It is cached
     * only up to this multiple of that limit.
     */
    private static final int STEPS_KEPT_MAX = 4;

    private final HistoryLimits limits;
    /**
     * The slices by their first revision. When the map is full, it evicts the least recently used
     * slice.
     */
    private final Map<Long, HistorySlice> slices = new LinkedHashMap<>(16, 0.75F, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, HistorySlice> eldest) {
            return size() > SLICES_MAX;
        }
    };

    /** Starts without slices; reads them in steps of {@code limits}. */
    RecentHistory(HistoryLimits limits) {
        this.limits = limits;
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
        if (longer.bytes() <= STEPS_KEPT_MAX * limits.bytesMax()) {
            slices.put(begin, longer);
        }
        return longer;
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
    }
}
