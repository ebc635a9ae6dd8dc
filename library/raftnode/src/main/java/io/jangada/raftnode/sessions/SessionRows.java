// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A {@link SessionTable} as rows in a state machine's storage. A call changes a few rows, however large the table is. All numbers have 64
 * bits, and no session has the ID 0.
 *
 * <pre>
 * key                  value
 * 0                    version, the table's time, the count of uses
 * session              first open call, time of the last use, number of that use
 * session, call        the result
 * </pre>
 *
 * An instance collects the stored rows, for one thread.
 */
public final class SessionRows {
    static final Bytes HEAD_KEY = numbers(0);
    private static final int VALUE_BYTES = 3 * Long.BYTES;

    private final Map<Bytes, Bytes> rows = new LinkedHashMap<>();

    static Bytes head(int version, long nowMillis, long useCount) {
        return numbers(version, nowMillis, useCount);
    }

    static Bytes key(SessionTable.Entry session) {
        return numbers(session.id);
    }

    static Bytes key(SessionTable.Entry session, long call) {
        return numbers(session.id, call);
    }

    static Bytes value(SessionTable.Entry session) {
        return numbers(session.firstOpen, session.lastMillis, session.lastUse);
    }

    static Bytes numbers(long... numbers) {
        byte[] encoded = new byte[numbers.length * Long.BYTES];
        ByteBuffer.wrap(encoded).asLongBuffer().put(numbers);
        return Bytes.wrap(encoded);
    }

    /** Adds a stored row. */
    public void add(Bytes key, Bytes value) {
        rows.put(key, value);
    }

    /**
     * Replaces the content of {@code table} with the added rows.
     *
     * @throws IOException if the rows are not a table of this version
     */
    public void loadInto(SessionTable table) throws IOException {
        Bytes head = rows.isEmpty() ? head(SessionTable.VERSION, 0, 0) : rows.remove(HEAD_KEY);
        if (head == null || head.size() < Long.BYTES) {
            throw new IOException(
                    "the stored session table is missing its header record: readSessionRows must"
                            + " return every record that was passed to commit");
        }
        table.versionIs(head.longAt(0));
        ByteBuffer fields = fields(HEAD_KEY, head);
        table.replace(fields.getLong(Long.BYTES), fields.getLong(2 * Long.BYTES), sessions());
    }

    private List<SessionTable.Entry> sessions() throws IOException {
        Map<Long, SessionTable.Entry> sessions = new TreeMap<>();
        for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
            ByteBuffer key = row.getKey().asByteBuffer();
            if (key.remaining() != Long.BYTES && key.remaining() != 2 * Long.BYTES) {
                throw foreign(row.getKey(), row.getValue());
            }
            SessionTable.Entry session = sessions.computeIfAbsent(key.getLong(),
                    SessionTable.Entry::new);
            if (!rows.containsKey(key(session))) {
                throw new IOException(
                        "the stored session table is missing the record of session " + session.id
                                + ": readSessionRows must return every record that was passed to commit");
            }
            if (key.hasRemaining()) {
                session.answers.put(key.getLong(), row.getValue());
            } else {
                ByteBuffer fields = fields(row.getKey(), row.getValue());
                session.firstOpen = fields.getLong();
                session.lastMillis = fields.getLong();
                session.lastUse = fields.getLong();
            }
        }
        return sessions.values().stream()
                .sorted(Comparator.comparingLong(session -> session.lastUse)).toList();
    }

    private static ByteBuffer fields(Bytes key, Bytes value) throws IOException {
        if (value.size() != VALUE_BYTES) {
            throw foreign(key, value);
        }
        return value.asByteBuffer().slice();
    }

    private static IOException foreign(Bytes key, Bytes value) {
        return new IOException(
                "the stored session table has an invalid record, with a key of " + key.size()
                        + " bytes and a value of " + value.size()
                        + " bytes: readSessionRows must return the records exactly"
                        + " as they were passed to commit");
    }
}
