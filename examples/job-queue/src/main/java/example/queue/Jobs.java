// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.NewerVersionException;
import java.util.List;

/** The rules of the queue. A lease is the number of a job's attempt, so a worker whose job was given to another one cannot finish it. */
record Jobs(Sql sql) {
    static final List<String> SCHEMA = List.of("""
            CREATE TABLE IF NOT EXISTS jobs (id INTEGER PRIMARY KEY, text TEXT NOT NULL,
                state TEXT NOT NULL DEFAULT 'ready', lease INTEGER NOT NULL DEFAULT 0, expires INTEGER NOT NULL DEFAULT 0)""",
            "CREATE INDEX IF NOT EXISTS jobs_by_state ON jobs (state, id)");

    /** Applies a command that {@link Commands} has admitted. The result is empty if no job fits. */
    String apply(String stamped) {
        String[] words = stamped.split(" ", 3);
        long nowMillis = Long.parseLong(words[0]);
        if (words[1].equals("cancel") && Commands.VERSION >= 2) {
            return sql.value("UPDATE jobs SET state = 'cancelled' WHERE id = ? AND state <> 'done' RETURNING state", words[2]);
        }
        return switch (words[1]) {
            case "add" -> sql.value("INSERT INTO jobs (text) VALUES (?) RETURNING id", words[2]);
            case "take" -> take(nowMillis, Long.parseLong(words[2]));
            case "finish" -> sql.value(
                    "UPDATE jobs SET state = 'done' WHERE id = ? AND lease = ? AND state = 'leased' RETURNING state",
                    (Object[]) words[2].split(" ", 2));
            default -> throw new NewerVersionException("command " + words[1], Commands.VERSION + 1, Commands.VERSION);
        };
    }

    private String take(long nowMillis, long leaseMillis) {
        sql.run("UPDATE jobs SET state = 'ready' WHERE state = 'leased' AND expires <= ?", nowMillis);
        return sql.value("""
                UPDATE jobs SET state = 'leased', lease = lease + 1, expires = ?
                WHERE id = (SELECT min(id) FROM jobs WHERE state = 'ready')
                RETURNING id || ' ' || lease || ' ' || text""", nowMillis + leaseMillis);
    }

    /** The number of jobs in a state: ready, leased, done or cancelled. */
    Bytes count(Bytes state) {
        return Bytes.utf8(sql.value("SELECT count(*) FROM jobs WHERE state = ?", state.toUtf8()));
    }
}
