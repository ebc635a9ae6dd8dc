// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import java.util.List;
import java.util.Optional;

/**
 * The result of opening a log. Immutable, except the log itself.
 *
 * @param wal the open log; all data of {@code groups} is durable in it
 * @param groups the recovered groups, in ascending order
 * @param cutBytes the size of the incomplete tail that was cut, which was never acknowledged; 0
 *     after a clean stop
 * @param isNew whether a new log was begun. That is also so after a lost disk, and the member
 *     must then not run under its old ID
 */
public record WalRecovery(Wal wal, List<Group> groups, long cutBytes, boolean isNew) {

    /**
     * The recovered data of one group.
     *
     * @param group the group
     * @param hardState the last hard state; {@link HardState#EMPTY} if there is none
     * @param mark the last mark; {@link SnapshotMark#NONE} if there is none
     * @param entries the consecutive entries after the mark
     */
    public record Group(long group, HardState hardState, SnapshotMark mark, List<Entry> entries) {
        public Group {
            entries = List.copyOf(entries);
        }

        /** The index of the last entry; without entries, that of the mark. */
        public long lastIndex() {
            return mark.index() + entries.size();
        }
    }

    public WalRecovery {
        groups = List.copyOf(groups);
    }

    /** The data of {@code group}; empty if the log has none. */
    public Optional<Group> group(long group) {
        return groups.stream().filter(one -> one.group() == group).findFirst();
    }
}
