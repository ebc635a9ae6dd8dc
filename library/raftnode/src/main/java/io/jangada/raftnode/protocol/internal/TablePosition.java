// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/**
 * A point in the history of a table of {@link Row}s. Immutable.
 *
 * @param table the table's ID; each run of a host has new tables
 * @param version the number of changes up to this point
 */
public record TablePosition(long table, long version) {
    public static final TablePosition NONE = new TablePosition(0, 0);

    void write(FieldWriter out) {
        out.int64(table).int64(version);
    }

    static TablePosition read(FieldReader in) {
        return new TablePosition(in.int64(), in.int64());
    }
}
