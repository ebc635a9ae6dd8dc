// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.OptionalLong;

/**
 * Counts the keys of a range at an older revision. A client that reads a range in pages needs this
 * for each page but the first.
 *
 * <p>If the history since that revision is shorter than the range, this class starts from the
 * current count and undoes the creations and deletions since then. Otherwise, it looks at each key.
 */
final class OlderCount {
    /** Reading this many bytes of history costs about as much as looking at one key. */
    private static final int BYTES_PER_KEY = 1_024;

    private OlderCount() {}

    /** The number of keys in {@code range} at the revision {@code at}, which must be readable. */
    static long of(Reads state, KeyRange range, long at) {
        long costMax = state.counts().knownKeys(range.key(), range.end());
        OptionalLong added = state.revision() - at < costMax
                ? addedSince(state, range, at, costMax)
                : OptionalLong.empty();
        return added.isPresent()
                ? state.counts().count(state.reader(), range.key(), range.end()) - added.getAsLong()
                : keyByKey(state, range, at);
    }

    /**
     * The number of keys created after {@code at}, minus the number deleted; empty if looking at
     * each key is cheaper.
     */
    private static OptionalLong addedSince(Reads state, KeyRange range, long at, long costMax) {
        long added = 0;
        long cost = 0;
        try (Cursor changes = state.reader().cursor(Table.HISTORY, Rows.historyFrom(at + 1),
                ByteString.EMPTY)) {
            for (; changes.isValid(); changes.next()) {
                cost += 1 + changes.valueBytes() / BYTES_PER_KEY;
                if (cost > costMax) {
                    return OptionalLong.empty();
                }
                Link link = Reads.link(changes);
                if (link.id().isPut() != link.previous().isPut() && isIn(range, changes)) {
                    added += link.id().isPut() ? 1 : -1;
                }
            }
        }
        return OptionalLong.of(added);
    }

    private static boolean isIn(KeyRange range, Cursor changes) {
        ByteString key = Version.decode(changes.value()).keyValue().key();
        return ByteOrder.isWithin(key, range.key(), range.end());
    }

    private static long keyByKey(Reads state, KeyRange range, long at) {
        long count = 0;
        try (Cursor rows = state.reader().cursor(Table.CURRENT, range.key(), range.end());
                Lookback lookback = new Lookback(state.reader(), range)) {
            for (; rows.isValid(); rows.next()) {
                count += lookback.find(rows.key(), Reads.link(rows), at).isPut() ? 1 : 0;
            }
        }
        return count;
    }
}
