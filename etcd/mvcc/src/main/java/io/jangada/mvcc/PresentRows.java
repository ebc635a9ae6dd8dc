// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;

/**
 * A cursor over the rows of existing keys in CURRENT. Deleted keys have rows too, until they are
 * compacted. If many of them follow each other, the cursor uses the counts to skip them. Belongs to
 * one thread.
 */
final class PresentRows implements AutoCloseable {
    /**
     * After this many deleted keys in a row, the cursor tries to skip ahead. Shorter runs are
     * cheaper to read.
     */
    private static final int WALKED = 16;

    private final KeyCounts counts;
    private final Cursor rows;
    private ByteString row = ByteString.EMPTY;

    /** Starts at the first row of {@code range} in {@code state}. */
    PresentRows(Reads state, KeyRange range) {
        this(state, range.key(), range.end());
    }

    /** Starts at the first row in [from, to). */
    PresentRows(Reads state, ByteString from, ByteString to) {
        this.counts = state.counts();
        this.rows = state.reader().cursor(Table.CURRENT, from, to);
        boolean settled = false;
        try {
            settle();
            settled = true;
        } finally {
            if (!settled) {
                rows.close();
            }
        }
    }

    boolean isValid() {
        return rows.isValid();
    }

    void next() {
        rows.next();
        settle();
    }

    ByteString key() {
        return rows.key();
    }

    ByteString row() {
        return row;
    }

    private void settle() {
        int deleted = 0;
        while (rows.isValid()) {
            row = rows.value();
            if (Version.isPut(row)) {
                return;
            }
            deleted++;
            if (deleted % WALKED == 0) {
                counts.pass(rows);
            } else {
                rows.next();
            }
        }
    }

    @Override
    public void close() {
        rows.close();
    }
}
