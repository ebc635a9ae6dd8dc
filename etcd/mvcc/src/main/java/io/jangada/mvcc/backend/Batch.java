// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes of rows that a backend applies atomically. The last change of a row wins.
 *
 * <p>Belongs to one thread. It is a list of changes for each table, in their original order. It
 * builds a hash map and a sorted map of them only when a reader asks for a row or for sorted rows.
 * Most changes are written without being read before, so they only cost their place in the list.
 */
public final class Batch {
    /** One change of one row. */
    public record Row(ByteString key, Change change) {}

    private static final Change.Delete DELETE = new Change.Delete();

    /** The changes by the table's number; null for unchanged tables. */
    private final @Nullable Rows[] tables = new Rows[Table.ALL.size()];
    private long bytes;

    /** An empty batch. */
    public Batch() {}

    /** Sets {@code key} of {@code table} to {@code value}. */
    public void put(Table table, ByteString key, ByteString value) {
        of(table).log.add(new Row(key, new Change.Put(value)));
        bytes += key.size() + value.size();
    }

    /** Removes {@code key} from {@code table}, if it exists. */
    public void delete(Table table, ByteString key) {
        of(table).log.add(new Row(key, DELETE));
        bytes += key.size();
    }

    /** Appends the changes of {@code later}. */
    public void add(Batch later) {
        for (Table table : Table.ALL) {
            Rows rows = later.tables[table.number()];
            if (rows != null) {
                of(table).log.addAll(rows.log);
            }
        }
        bytes += later.bytes;
    }

    /**
     * All changes of {@code table} in their original order; a row that changes twice is listed
     * twice. A read-only view.
     */
    public List<Row> log(Table table) {
        Rows rows = tables[table.number()];
        return rows == null ? List.of() : Collections.unmodifiableList(rows.log);
    }

    /**
     * The last change of each row of {@code table}, by key; a read-only view of the current state.
     */
    public NavigableMap<ByteString, Change> changes(Table table) {
        Rows rows = tables[table.number()];
        return rows == null
                ? Collections.emptyNavigableMap()
                : Collections.unmodifiableNavigableMap(rows.sorted());
    }

    /** The last change of the row {@code key} in {@code table}, or null. */
    @Nullable
    Change change(Table table, ByteString key) {
        Rows rows = tables[table.number()];
        return rows == null ? null : rows.hashed().get(key);
    }

    /** The size of the keys and values in this batch. */
    public long bytes() {
        return bytes;
    }

    /** Whether this batch has no changes. */
    public boolean isEmpty() {
        for (Rows rows : tables) {
            if (rows != null) {
                return false;
            }
        }
        return true;
    }

    private Rows of(Table table) {
        Rows rows = tables[table.number()];
        if (rows == null) {
            rows = new Rows();
            tables[table.number()] = rows;
        }
        return rows;
    }

    /**
     * The changes of one table, at least one. The maps are updated on demand, so they may cover
     * only a prefix of the log.
     */
    private static final class Rows {
        private static final int ROWS_EXPECTED = 4;

        private final List<Row> log = new ArrayList<>(ROWS_EXPECTED);
        private @Nullable Map<ByteString, Change> hashed;
        private @Nullable NavigableMap<ByteString, Change> sorted;
        private int hashedCount;
        private int sortedCount;

        Map<ByteString, Change> hashed() {
            Map<ByteString, Change> map = hashed;
            if (map == null) {
                map = new HashMap<>();
                hashed = map;
            }
            for (; hashedCount < log.size(); hashedCount++) {
                Row row = log.get(hashedCount);
                map.put(row.key, row.change);
            }
            return map;
        }

        NavigableMap<ByteString, Change> sorted() {
            NavigableMap<ByteString, Change> map = sorted;
            if (map == null) {
                map = new TreeMap<>(ByteOrder.UNSIGNED);
                sorted = map;
            }
            for (; sortedCount < log.size(); sortedCount++) {
                Row row = log.get(sortedCount);
                map.put(row.key, row.change);
            }
            return map;
        }
    }
}
