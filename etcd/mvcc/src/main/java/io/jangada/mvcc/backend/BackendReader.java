// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/** Reads one consistent state of all tables. */
public interface BackendReader {
    /** The value of {@code key} in {@code table}, or empty. */
    Optional<ByteString> get(Table table, ByteString key);

    /** The result of {@link #get} for each of {@code keys}, in their order. This may be cheaper than single calls. */
    default List<Optional<ByteString>> getAll(Table table, List<ByteString> keys) {
        return keys.stream().map(key -> get(table, key)).toList();
    }

    /**
     * A cursor at the first row of {@code table} in [from, to). An empty {@code to} means no upper
     * bound. Close it before this reader.
     */
    Cursor cursor(Table table, ByteString from, ByteString to);

    /** Like {@link #cursor}, for a caller that reads many rows in order. It may read ahead, which makes a short read more expensive. */
    default Cursor scan(Table table, ByteString from, ByteString to) {
        return cursor(table, from, to);
    }
}
