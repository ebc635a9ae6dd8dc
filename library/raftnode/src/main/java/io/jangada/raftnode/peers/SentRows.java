// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.protocol.internal.Row;
import io.jangada.raftnode.protocol.internal.RowChanges;
import io.jangada.raftnode.protocol.internal.TablePosition;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The rows that this host tells one peer. Each change has a version. The peer confirms the version of its {@link ReceivedRows}, and gets
 * the changes after that. So messages may be lost, repeated or reordered. Belongs to the node loop.
 */
final class SentRows {
    /** The table starts over once it has this many more rows of absent groups than of running ones. */
    static final int SURPLUS_ABSENT_MAX = 1_000;

    private record Change(long group, Row row, Long version) {}

    private final LongSupplier ids;
    private final Map<Long, Change> byGroup = new HashMap<>();
    private final NavigableMap<Long, Change> byVersion = new TreeMap<>();
    private long id;
    private long version;
    private long confirmed;
    private int runningCount;

    /** @param ids returns an ID that no table of this member has had */
    SentRows(LongSupplier ids) {
        this.ids = ids;
        id = ids.getAsLong();
    }

    /** Sets the row of {@code group}, and returns whether that is a change. */
    boolean put(long group, Row row) {
        Change last = byGroup.get(group);
        Row before = last == null ? Row.ABSENT : last.row();
        if (row.equals(before)) {
            return false;
        }
        if (last != null) {
            byVersion.remove(last.version());
        }
        Change change = new Change(group, row, ++version);
        byGroup.put(group, change);
        byVersion.put(change.version(), change);
        runningCount += (row.isAbsent() ? 0 : 1) - (before.isAbsent() ? 0 : 1);
        if (byGroup.size() - runningCount > runningCount + SURPLUS_ABSENT_MAX) {
            startOver();
        }
        return true;
    }

    /* The ID must change. Otherwise a delayed message could bring back a row whose removal this table has dropped. */
    private void startOver() {
        id = ids.getAsLong();
        confirmed = 0;
        byGroup.values().removeIf(change -> change.row().isAbsent());
        byVersion.values().removeIf(change -> change.row().isAbsent());
    }

    /** Records how far the peer's copy reaches, and returns whether that is news. After the peer's restart, it reaches less far. */
    boolean confirm(TablePosition copy) {
        long before = confirmed;
        confirmed = copy.table() == id ? Math.min(copy.version(), version) : 0;
        return confirmed != before;
    }

    boolean isConfirmed() {
        return confirmed == version;
    }

    boolean hasRunningGroups() {
        return runningCount > 0;
    }

    /** The oldest changes that the peer has not confirmed; at most {@code countMax}. */
    RowChanges unconfirmed(int countMax) {
        Map<Long, Row> rows = new TreeMap<>();
        long toVersion = version;
        for (Change change : byVersion.tailMap(confirmed, false).values()) {
            if (rows.size() == countMax) {
                toVersion = rows.isEmpty() ? confirmed : change.version() - 1;
                break;
            }
            rows.put(change.group(), change.row());
        }
        return new RowChanges(new TablePosition(id, confirmed), toVersion, rows);
    }
}
