// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the groups that must give up old entries, when the log is above its limit. Thousands of quiet groups may each have a few entries
 * in the oldest segment. They need no snapshot: once the large groups have let go, the log copies those entries into its next segment.
 * Belongs to the WAL loop.
 */
final class LogHolders {
    /** The groups that are spared have at most this fraction of the limit together. */
    private static final int SPARED_DIVISOR = 64;
    /** If the log is still above its limit after so many new segments, copying does not help, and no group is spared. */
    private static final int SEGMENTS_MAX = 3;

    private final Wal wal;
    private final long closedBytesMax;
    private int segmentCount;

    LogHolders(Wal wal, long closedBytesMax) {
        this.wal = wal;
        this.closedBytesMax = closedBytesMax;
    }

    /** Records a purge. {@code hasGrown} says whether the log has begun a segment since the last one. */
    void purged(boolean hasGrown) {
        if (wal.closedBytes() <= closedBytesMax) {
            segmentCount = 0;
        } else if (hasGrown) {
            segmentCount++;
        }
    }

    /** The chosen groups, each with the index that its mark must reach. The largest holder of the oldest segment is always among them. */
    Map<Long, Long> choose() {
        Map<Long, Long> holders = new HashMap<>(wal.oldestHolders());
        List<StoredGroup> bySize = holders.keySet().stream().sorted().map(wal::group)
                .sorted(Comparator.comparingLong(StoredGroup::bytes)).toList();
        long leftBytes = segmentCount > SEGMENTS_MAX ? 0 : closedBytesMax / SPARED_DIVISOR;
        for (StoredGroup group : bySize) {
            leftBytes -= group.bytes();
            if (leftBytes <= 0 || holders.size() == 1) {
                break;
            }
            holders.remove(group.group());
        }
        return holders;
    }
}
