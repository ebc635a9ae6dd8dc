// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a lease, in ascending order. The iterator reads them in pages, since they may not all
 * fit into memory. Use it only on a thread that may use its reader.
 */
final class LeaseKeys implements Iterator<ByteString> {
    private static final int PAGE_BYTES = 256 << 10;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final BackendReader reader;
    private final ByteString end;
    private final Deque<ByteString> page = new ArrayDeque<>();
    /** The row at which the next page begins; null after the last page. */
    private @Nullable ByteString from;

    LeaseKeys(BackendReader reader, long id) {
        this.reader = reader;
        this.from = Rows.number(id);
        this.end = ByteOrder.prefixEnd(from);
    }

    @Override
    public boolean hasNext() {
        if (page.isEmpty() && from != null) {
            from = readPage(from);
        }
        return !page.isEmpty();
    }

    private @Nullable ByteString readPage(ByteString first) {
        long bytes = 0;
        try (Cursor rows = reader.cursor(Table.LEASE_KEYS, first, end)) {
            for (; rows.isValid(); rows.next()) {
                ByteString row = rows.key();
                page.add(Rows.keyOfLeaseKey(row));
                bytes += row.size();
                if (bytes >= PAGE_BYTES) {
                    return row.concat(ZERO);
                }
            }
        }
        return null;
    }

    @Override
    public ByteString next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.remove();
    }
}
