// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Finds the first change after a revision for many keys at once, with one scan of the history. That change links to the key's version at
 * the revision, so {@link Lookback} need not walk back through the later ones.
 *
 * <p>The scan is only cheaper than those walks if the keys make up much of the history, as with keys that clients renew in turn. So it
 * starts with a small credit of rows, earns more for each key that it finds, and gives up when the credit is spent.
 */
final class NextChanges {
    /** For fewer keys, a new cursor costs more than it is likely to save. */
    static final int KEYS_MIN = 8;
    static final int FIRST_ROWS = 48;
    /** A scan reads about this many rows in the time of a short walk. */
    static final int ROWS_PER_WALK = 8;
    /** So many bytes cost as much as a further row. */
    private static final int BYTES_PER_ROW = 1_024;

    private NextChanges() {}

    /** The first changes after {@code revision}, for as many of {@code keys} as are cheap to find. */
    static Map<ByteString, Link> of(BackendReader reader, Set<ByteString> keys, long revision) {
        Map<ByteString, Link> found = HashMap.newHashMap(keys.size());
        if (keys.size() < KEYS_MIN) {
            return found;
        }
        long credit = Math.min(FIRST_ROWS, keys.size());
        try (Cursor rows = reader.cursor(Table.HISTORY, Rows.historyFrom(revision + 1),
                ByteString.EMPTY)) {
            for (; rows.isValid() && credit > 0 && found.size() < keys.size(); rows.next()) {
                Version change = Version.decode(rows.value());
                long cost = 1L + change.content().size() / BYTES_PER_ROW;
                credit -= cost;
                if (isFirstAfter(change.link(), revision)) {
                    ByteString key = change.keyValue().key();
                    if (keys.contains(key) && found.putIfAbsent(key, change.link()) == null) {
                        credit += ROWS_PER_WALK * cost;
                    }
                }
            }
        }
        return found;
    }

    private static boolean isFirstAfter(Link link, long revision) {
        return link.previous().main() <= revision && revision < link.id().main();
    }
}
