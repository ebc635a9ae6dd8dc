// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import java.util.List;

/** The mark and the last index that one group will have after the next force. It checks new records. Belongs to the log's thread. */
final class GroupTail {
    private final long group;
    private long markIndex;
    private long lastIndex;

    GroupTail(StoredGroup stored) {
        group = stored.group();
        markIndex = stored.mark().index();
        lastIndex = stored.lastIndex();
    }

    long group() {
        return group;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Throws if the entries would leave a gap, or begin before the mark. */
    void checkEntries(List<Entry> entries) {
        long expected = entries.getFirst().index();
        if (expected <= markIndex || expected > lastIndex + 1) {
            throw new IllegalArgumentException(
                    "invalid WAL write for group " + group + ": cannot append entries from index "
                            + expected
                            + ": they must overlap or directly follow the log's entries "
                            + (markIndex + 1) + " to " + lastIndex);
        }
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).index() != expected) {
                throw new IllegalArgumentException(
                        "invalid WAL write for group " + group
                                + ": entries must be consecutive, but got index "
                                + entries.get(i).index() + " where " + expected + " was expected");
            }
            expected++;
        }
    }

    void appended(long index) {
        lastIndex = index;
    }

    void checkHardState(HardState state, long lastIndexThen) {
        if (state.commit() > lastIndexThen) {
            throw new IllegalArgumentException(
                    "invalid WAL write for group " + group + ": cannot save commit index "
                            + state.commit() + ", because the log ends at index " + lastIndexThen);
        }
    }

    void checkMark(SnapshotMark next) {
        if (next.index() < markIndex) {
            throw new IllegalArgumentException("invalid WAL write for group " + group
                    + ": cannot record a"
                    + " snapshot at index " + next.index()
                    + ", because the log already records a later one at index " + markIndex);
        }
    }

    void marked(SnapshotMark next) {
        markIndex = next.index();
        lastIndex = Math.max(lastIndex, next.index());
    }

    /** Notes that the group's log starts from the beginning. */
    void reset() {
        markIndex = 0;
        lastIndex = 0;
    }
}
