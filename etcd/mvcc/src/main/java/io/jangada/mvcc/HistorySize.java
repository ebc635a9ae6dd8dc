// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.List;

/**
 * The two parts of a store's live bytes: the current keys, and the history that compactions can free. Immutable. For the server; not API.
 *
 * @param currentBytes the latest versions of the existing keys, the leases, and the size of an empty store
 * @param cuts the choices for a compaction. The first is the store's compact revision. Each later one leaves less history
 * @param isComplete whether all changes are measured. If not, the history that later changes have replaced counts as current
 */
public record HistorySize(long currentBytes, List<Cut> cuts, boolean isComplete) {
    /**
     * The result of a compaction.
     *
     * @param revision its compact revision
     * @param keptBytes the replaced versions and the tombstones that remain
     */
    public record Cut(long revision, long keptBytes) {}

    /** Copies the list. */
    public HistorySize {
        cuts = List.copyOf(cuts);
    }

    /** The store's compact revision; 0 if it has none. */
    public long compactRevision() {
        return cuts.getFirst().revision();
    }

    /** The history that remains once the store has finished its last compaction. */
    public long historyBytes() {
        return cuts.getFirst().keptBytes();
    }

    /** The revision that frees the most, but no more than half of the history's bytes. It may be the {@link #compactRevision}. */
    public long olderHalfRevision() {
        return cuts.stream().takeWhile(cut -> 2 * cut.keptBytes() >= historyBytes()).toList()
                .getLast().revision();
    }

    /**
     * The oldest revision that leaves at most {@code bytesMax} of history, or else the least. The tombstones of the latest revision outlast
     * every compaction until the next write.
     */
    public long revisionKeeping(long bytesMax) {
        return cuts.stream().filter(cut -> cut.keptBytes() <= bytesMax).findFirst()
                .orElse(cuts.getLast()).revision();
    }
}
