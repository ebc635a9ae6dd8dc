// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Some consecutive revisions from history.
 *
 * @param fromRevision the first revision of the slice
 * @param changes the revisions that changed keys, in ascending order
 * @param nextRevision the first revision after the slice
 * @param bytes the size of the rows that were read
 */
record HistorySlice(long fromRevision, List<RevisionEvents> changes, long nextRevision,
        long bytes) {
    HistorySlice {
        changes = List.copyOf(changes);
    }

    /** An empty slice that begins and ends at {@code revision}. */
    static HistorySlice empty(long revision) {
        return new HistorySlice(revision, List.of(), revision, 0);
    }

    /** This slice followed by {@code next}, which must begin where this one ends. */
    HistorySlice with(HistorySlice next) {
        List<RevisionEvents> all = new ArrayList<>(changes);
        all.addAll(next.changes);
        return new HistorySlice(fromRevision, all, next.nextRevision, bytes + next.bytes);
    }

    static HistorySlice read(Reads reads, long fromRevision, HistoryLimits limits) {
        List<RevisionEvents> changes = new ArrayList<>();
        List<Event> events = new ArrayList<>();
        long main = fromRevision;
        long bytes = 0;
        try (Cursor rows = reads.reader().cursor(Table.HISTORY, Rows.historyFrom(fromRevision),
                Rows.historyFrom(reads.revision() + 1))) {
            for (; rows.isValid(); rows.next()) {
                long here = Rows.historyMain(rows.key());
                if (here != main) {
                    flush(changes, events, main);
                    if (changes.size() >= limits.revisionsMax() || bytes >= limits.bytesMax()) {
                        return new HistorySlice(fromRevision, changes, here, bytes);
                    }
                    main = here;
                }
                ByteString value = rows.value();
                bytes += value.size();
                events.add(event(rows.key(), value, here));
            }
        }
        flush(changes, events, main);
        return new HistorySlice(fromRevision, changes,
                Math.max(fromRevision, reads.revision() + 1), bytes);
    }

    private static void flush(List<RevisionEvents> changes, List<Event> events, long main) {
        if (!events.isEmpty()) {
            changes.add(new RevisionEvents(main, events));
            events.clear();
        }
    }

    private static Event event(ByteString row, ByteString value, long main) {
        Version version = Version.decode(value);
        ChangeId change = version.link().id();
        if (!change.row().equals(row)) {
            throw new CorruptStoreException("the history record at revision " + main
                    + " contains a misplaced event: " + change);
        }
        return new Event(change.type(), version.keyValue(), version.link().previous());
    }
}
