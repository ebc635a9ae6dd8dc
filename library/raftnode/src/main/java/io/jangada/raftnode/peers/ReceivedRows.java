// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.protocol.internal.Row;
import io.jangada.raftnode.protocol.internal.RowChanges;
import io.jangada.raftnode.protocol.internal.TablePosition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** This host's copy of a peer's {@link SentRows}. Belongs to the node loop. */
final class ReceivedRows {
    private final LongConsumer changed;
    private final Map<Long, Row> rows = new HashMap<>();
    private TablePosition position = TablePosition.NONE;

    /** @param changed receives each group whose row has changed */
    ReceivedRows(LongConsumer changed) {
        this.changed = changed;
    }

    /** Applies {@code changes}, unless they are old or would leave a gap. Changes of another table first empty this copy. */
    void apply(RowChanges changes) {
        long table = changes.from().table();
        if (table != position.table()) {
            List<Long> dropped = groups();
            rows.clear();
            position = new TablePosition(table, 0);
            dropped.forEach(changed::accept);
        }
        if (changes.from().version() <= position.version()
                && position.version() < changes.toVersion()) {
            position = new TablePosition(table, changes.toVersion());
            changes.rows().forEach(this::put);
        }
    }

    private void put(Long group, Row row) {
        Row before = row.isAbsent() ? rows.remove(group) : rows.put(group, row);
        if (!row.equals(before == null ? Row.ABSENT : before)) {
            changed.accept(group);
        }
    }

    TablePosition position() {
        return position;
    }

    Row row(long group) {
        return rows.getOrDefault(group, Row.ABSENT);
    }

    /** The groups that run on the peer, in a new list. */
    List<Long> groups() {
        return List.copyOf(rows.keySet());
    }
}
