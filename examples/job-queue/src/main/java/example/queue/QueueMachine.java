// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Keeps the {@link Jobs}, the rows of the sessions and timers, and the position in one SQLite file. Each batch is one transaction. */
final class QueueMachine implements StagedStateMachine.WithContext<Optional<Job>>, AutoCloseable {
    private static final List<String> TABLES = List.of("jobs", "sessions");
    private static final int SNAPSHOT_VERSION = 1;
    private static final HexFormat HEX = HexFormat.of();

    private final Path file;
    private final Sql sql;
    private final Jobs jobs;
    private AppliedState at = AppliedState.NONE;

    QueueMachine(Path file) {
        this.file = file;
        sql = new Sql(file);
        jobs = new Jobs(sql);
        sql.run("PRAGMA journal_mode = WAL"); // A snapshot reads while commands write.
        sql.run("PRAGMA synchronous = FULL"); // Each commit is durable.
        Jobs.DEFINITIONS.forEach(sql::run);
        sql.run("CREATE TABLE IF NOT EXISTS sessions (id TEXT PRIMARY KEY, value TEXT NOT NULL)");
        sql.run("CREATE TABLE IF NOT EXISTS position (id INTEGER PRIMARY KEY, value TEXT NOT NULL)");
        sql.run("BEGIN");
    }

    Jobs jobs() {
        return jobs;
    }

    SessionStateMachine<Optional<Job>> withSessions() {
        return new SessionStateMachine<>(this, Protocol.SCHEMA, SessionLimits.DEFAULT.withCountMax(1_000));
    }

    @Override
    public AppliedState recover() throws IOException {
        sql.run("ROLLBACK");
        sql.run("BEGIN");
        String stored = sql.value("SELECT value FROM position");
        at = stored.isEmpty() ? AppliedState.NONE : AppliedState.decode(bytes(stored));
        return at;
    }

    @Override
    public void initialize(AppliedState first) {
        commitAt(first);
    }

    @Override
    public Optional<Job> stage(Command command, ApplyContext context) {
        return jobs.apply(Protocol.SCHEMA.commands().decode(command.data()), context);
    }

    @Override
    public void onTimer(String key, ApplyContext context) {
        jobs.expire(key, context);
    }

    @Override
    public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
        putRows.forEach((key, value) -> sql.run("REPLACE INTO sessions VALUES (?, ?)", hex(key), hex(value)));
        deletedRows.forEach(key -> sql.run("DELETE FROM sessions WHERE id = ?", hex(key)));
        commitAt(new AppliedState(last, at.confState()));
    }

    @Override
    public void readSessionRows(BiConsumer<Bytes, Bytes> rows) {
        sql.query("SELECT id, value FROM sessions", row -> rows.accept(bytes(row.get(0)), bytes(row.get(1))));
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        commitAt(new AppliedState(id, result));
    }

    private void commitAt(AppliedState next) {
        sql.run("REPLACE INTO position VALUES (1, ?)", hex(next.encode()));
        sql.run("COMMIT");
        sql.run("BEGIN");
        at = next;
    }

    /** A snapshot has the rows in the order of their keys. */
    @Override
    public boolean isComparable() {
        return true;
    }

    @Override
    public StateSnapshot snapshot() {
        Sql reader = new Sql(file);
        reader.run("BEGIN");
        reader.run("SELECT * FROM position"); // The first read fixes what the transaction sees.
        return new Snapshot(at, reader);
    }

    private record Snapshot(AppliedState at, Sql reader) implements StateSnapshot {
        @Override
        public void persist() {}

        @Override
        public void writeTo(OutputStream stream) throws IOException {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(SNAPSHOT_VERSION);
            for (String table : TABLES) {
                reader.query("SELECT * FROM " + table + " ORDER BY id", row -> {
                    out.writeInt(row.size());
                    for (String value : row) {
                        out.writeUTF(value);
                    }
                });
                out.writeInt(0);
            }
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    @Override
    public void restore(AppliedState state, InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int version = in.readInt();
        if (version > SNAPSHOT_VERSION) {
            throw new NewerVersionException("snapshot", version, SNAPSHOT_VERSION);
        }
        for (String table : TABLES) {
            sql.run("DELETE FROM " + table);
            for (int count = in.readInt(); count > 0; count = in.readInt()) {
                Object[] row = new Object[count];
                for (int column = 0; column < count; column++) {
                    row[column] = in.readUTF();
                }
                sql.run("INSERT INTO " + table + " VALUES (?" + ", ?".repeat(count - 1) + ")", row);
            }
        }
        commitAt(state);
    }

    @Override
    public void close() {
        sql.close();
    }

    private static String hex(Bytes bytes) {
        return HEX.formatHex(bytes.toByteArray());
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HEX.parseHex(hex));
    }
}
