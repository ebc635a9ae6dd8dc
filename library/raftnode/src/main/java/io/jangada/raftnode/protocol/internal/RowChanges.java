// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The changes of a table between two of its versions. Immutable.
 *
 * @param rows by group, the rows whose last change came after {@code from}, up to {@code toVersion}; at most {@link #ROWS_MAX}
 */
public record RowChanges(TablePosition from, long toVersion, Map<Long, Row> rows) {

    public static final int ROWS_MAX = 1_000;

    public RowChanges {
        rows = Collections.unmodifiableMap(new TreeMap<>(rows));
    }

    void write(FieldWriter out) {
        from.write(out);
        out.int64(toVersion).map(rows, row -> row.write(out));
    }

    static RowChanges read(FieldReader in) {
        return new RowChanges(TablePosition.read(in), in.int64(),
                in.map(ROWS_MAX, () -> Row.read(in)));
    }
}
