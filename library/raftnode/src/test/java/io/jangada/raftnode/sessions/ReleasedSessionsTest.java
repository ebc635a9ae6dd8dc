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
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Version 1 of the session table, as rows and in a snapshot, and the commands of sessions. Release 0.3.0 has written the table without
 * rules, and 0.4.0 the other bytes. So they never change.
 */
class ReleasedSessionsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final Map<String, String> ROWS = Map.of(
            "0000000000000000", "00000000000000010000000000000bb80000000000000003",
            "0000000000000007", "00000000000000020000000000000bb80000000000000003",
            "00000000000000070000000000000002", "6b657074",
            "0000000000000009", "000000000000000100000000000007d00000000000000002");
    private static final String SNAPSHOT = "000000010000000000000bb8000000020000000000000009000000000000000100000000000007d00000000000000000"
            + "0000000700000000000000020000000000000bb8000000010000000000000002000000046b657074";
    private static final Map<String, String> ROWS_WITH_RULES = Map.of(
            "0000000000000000", "000000000000000100000000000003e80000000000000001",
            "0000000000000007", "000000000000000100000000000003e80000000000000001",
            "ffffffffffffffff", "0000000000000001c0000000000000000000000000000000",
            "ffffffffffffffff0000000000000001",
            "000000050000000000001000000000000000ea60010000000100000000000000070000000000000003");
    private static final String SNAPSHOT_WITH_RULES = "0000000100000000000003e800000002ffffffffffffffff0000000000000001c000000000000000"
            + "00000001000000000000000100000029000000050000000000001000000000000000ea6001000000"
            + "01000000000000000700000000000000030000000000000007000000000000000100000000000003"
            + "e800000000";
    private static final SessionLimits LIMITS = new SessionLimits(5, 4_096, Duration.ofMinutes(1));
    private static final Map<SessionCommand, String> COMMANDS = Map.of(
            new SessionCommand.Plain(Bytes.utf8("body")), "01626f6479",
            new SessionCommand.Open(1_000), "0200000000000003e8",
            new SessionCommand.Renew(7, 1_000), "03000000000000000700000000000003e8",
            new SessionCommand.Close(7), "040000000000000007",
            new SessionCommand.Call(7, 3, 2, 1_000, Bytes.utf8("body")),
            "0500000000000000070000000000000003000000000000000200000000000003e8626f6479",
            new SessionCommand.Skipped(7, 3), "06f74a4e475345535300000000000000070000000000000003",
            new SessionCommand.WithLimits(new SessionCommand.Open(1_000), LIMITS),
            "0200000000000003e8f74a4e4753455353000000050000000000001000000000000000ea60");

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

        assertThat(inHex(changes)).isEqualTo(ROWS);
        assertThat(snapshot()).isEqualTo(SNAPSHOT);
    }

    @Test
    void readsTheReleasedRows() throws IOException {
        load(ROWS);

        assertThat(snapshot()).isEqualTo(SNAPSHOT);
    }

    @Test
    void readsTheReleasedSnapshot() throws IOException {
        restore(SNAPSHOT);

        assertThat(snapshot()).isEqualTo(SNAPSHOT);
    }

    @Test
    void writesTheReleasedRules() throws IOException {
        var changes = new ChangedRows();
        table.recordIn(changes);
        table.limit(LIMITS);
        table.open(7, 1_000);
        table.skip(new SessionCommand.Skipped(7, 3));

        assertThat(inHex(changes)).isEqualTo(ROWS_WITH_RULES);
        assertThat(snapshot()).isEqualTo(SNAPSHOT_WITH_RULES);
    }

    @Test
    void readsTheRulesInTheReleasedRows() throws IOException {
        load(ROWS_WITH_RULES);

        assertHasTheRules();
    }

    @Test
    void readsTheRulesInTheReleasedSnapshot() throws IOException {
        restore(SNAPSHOT_WITH_RULES);

        assertHasTheRules();
    }

    @Test
    void eachCommandKeepsItsBytes() {
        COMMANDS.forEach((command, released) -> {
            assertThat(HEX.formatHex(command.encode().toByteArray())).isEqualTo(released);
            assertThat(SessionCommand.decode(Bytes.wrap(HEX.parseHex(released)))).contains(command);
        });
    }

    private void assertHasTheRules() throws IOException {
        assertThat(table.skips(new SessionCommand.Call(7, 3, 1, 0, Bytes.EMPTY))).isTrue();
        assertThat(snapshot()).isEqualTo(SNAPSHOT_WITH_RULES);
    }

    private static Map<String, String> inHex(ChangedRows changes) {
        Map<String, String> rows = new TreeMap<>();
        changes.putRows().forEach((key, value) -> rows.put(HEX.formatHex(key.toByteArray()),
                HEX.formatHex(value.toByteArray())));
        return rows;
    }

    private void load(Map<String, String> released) throws IOException {
        var rows = new SessionRows();
        released.forEach((key, value) -> rows.add(Bytes.wrap(HEX.parseHex(key)),
                Bytes.wrap(HEX.parseHex(value))));
        rows.loadInto(table);
    }

    private void restore(String snapshot) throws IOException {
        table.readFrom(new DataInputStream(new ByteArrayInputStream(HEX.parseHex(snapshot))));
    }

    private String snapshot() throws IOException {
        var bytes = new ByteArrayOutputStream();
        table.writeTo(new DataOutputStream(bytes));
        return HEX.formatHex(bytes.toByteArray());
    }
}
