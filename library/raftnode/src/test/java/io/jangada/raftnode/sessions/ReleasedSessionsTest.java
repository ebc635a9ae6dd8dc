// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.SessionLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Version 1 of the session table, as rows and in a snapshot. Release 11432c9b has written these bytes, so they never change. */
class ReleasedSessionsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final Map<String, String> ROWS = Map.of(
            "0000000000000000", "00000000000000010000000000000bb80000000000000003",
            "0000000000000007", "00000000000000020000000000000bb80000000000000003",
            "00000000000000070000000000000002", "6b657074",
            "0000000000000009", "000000000000000100000000000007d00000000000000002");
    private static final String SNAPSHOT = "000000010000000000000bb8000000020000000000000009000000000000000100000000000007d00000000000000000"
            + "0000000700000000000000020000000000000bb8000000010000000000000002000000046b657074";

    private final SessionTable table = new SessionTable(SessionLimits.DEFAULT);

    @Test
    void writesTheReleasedBytes() throws IOException {
        var changes = new ChangedRows();
        table.recordIn(changes);
        table.open(7, 1_000);
        table.open(9, 2_000);
        SessionTable.Entry used = requireNonNull(table.use(7, 3_000));
        table.keep(used, 1, Bytes.utf8("dropped"));
        table.keep(used, 2, Bytes.utf8("kept"));
        table.forget(used, 2);

        Map<String, String> rows = new TreeMap<>();
        changes.putRows().forEach((key, value) -> rows.put(HEX.formatHex(key.toByteArray()),
                HEX.formatHex(value.toByteArray())));
        assertThat(rows).isEqualTo(ROWS);
        assertThat(snapshot()).isEqualTo(SNAPSHOT);
    }

    @Test
    void readsTheReleasedRows() throws IOException {
        var rows = new SessionRows();
        ROWS.forEach((key, value) -> rows.add(Bytes.wrap(HEX.parseHex(key)),
                Bytes.wrap(HEX.parseHex(value))));

        rows.loadInto(table);

        assertThat(snapshot()).isEqualTo(SNAPSHOT);
    }

    @Test
    void readsTheReleasedSnapshot() throws IOException {
        table.readFrom(new DataInputStream(new ByteArrayInputStream(HEX.parseHex(SNAPSHOT))));

        assertThat(snapshot()).isEqualTo(SNAPSHOT);
    }

    private String snapshot() throws IOException {
        var bytes = new ByteArrayOutputStream();
        table.writeTo(new DataOutputStream(bytes));
        return HEX.formatHex(bytes.toByteArray());
    }
}
