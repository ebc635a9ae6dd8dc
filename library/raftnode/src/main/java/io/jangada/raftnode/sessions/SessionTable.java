// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.SessionLimits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group, with the results that clients may ask for again. It is the same on every
 * member after the same entries (Raft thesis 6.3). Belongs to the apply loop.
 *
 * <p>The current time is the latest one in any entry. The table drops sessions and results entry by
 * entry, so the batches in which entries are applied make no difference.
 */
public final class SessionTable {
    private static final int VERSION = 1;
    private static final long OVERHEAD_BYTES = 64;

    /** A session with its results by command number. */
    public static final class Entry {
        private final TreeMap<Long, Bytes> answers = new TreeMap<>();
        private long firstOpen = 1;
        private long lastMillis;
        private long bytes = OVERHEAD_BYTES;

        /**
         * Whether the client has received the result of {@code number}, so that the table has
         * dropped it.
         */
        public boolean isForgotten(long number) {
            return number < firstOpen;
        }

        /** The result of {@code number}; null if the command was not applied. */
        @Nullable
        public Bytes answer(long number) {
            return answers.get(number);
        }
    }

    private final SessionLimits limits;
    /** In the order of their last use; the session that was idle longest comes first. */
    private final LinkedHashMap<Long, Entry> sessions = new LinkedHashMap<>();
    private long nowMillis;
    private long bytes;

    public SessionTable(SessionLimits limits) {
        this.limits = limits;
    }

    int count() {
        return sessions.size();
    }

    long bytes() {
        return bytes;
    }

    /** Opens {@code session}. */
    public void open(long session, long millis) {
        timeIs(millis);
        Entry opened = new Entry();
        opened.lastMillis = nowMillis;
        bytes += opened.bytes;
        sessions.put(session, opened);
        evict();
    }

    public void close(long session) {
        Entry closed = sessions.remove(session);
        if (closed != null) {
            bytes -= closed.bytes;
        }
    }

    /**
     * Returns {@code session} and records its use at {@code millis}; null if there is no such
     * session.
     */
    @Nullable
    public Entry use(long session, long millis) {
        timeIs(millis);
        Entry used = sessions.remove(session);
        if (used != null) {
            used.lastMillis = nowMillis;
            sessions.put(session, used);
        }
        return used;
    }

    /** Drops the results below {@code firstOpen}. */
    public void forget(Entry session, long firstOpen) {
        if (firstOpen > session.firstOpen) {
            session.firstOpen = firstOpen;
            Map<Long, Bytes> old = session.answers.headMap(firstOpen);
            old.values().forEach(answer -> account(session, -size(answer)));
            old.clear();
        }
    }

    /** Stores the result of {@code number}. */
    public void keep(Entry session, long number, Bytes answer) {
        session.answers.put(number, answer);
        account(session, size(answer));
        evict();
    }

    private static long size(Bytes answer) {
        return OVERHEAD_BYTES + answer.size();
    }

    private void account(Entry session, long more) {
        session.bytes += more;
        bytes += more;
    }

    private void timeIs(long millis) {
        nowMillis = Math.max(nowMillis, millis);
        Iterator<Entry> oldest = sessions.values().iterator();
        while (oldest.hasNext()) {
            Entry next = oldest.next();
            if (nowMillis - next.lastMillis <= limits.idleMax().toMillis()) {
                return;
            }
            bytes -= next.bytes;
            oldest.remove();
        }
    }

    private void evict() {
        Iterator<Entry> oldest = sessions.values().iterator();
        while ((sessions.size() > limits.countMax() || bytes > limits.bytesMax())
                && oldest.hasNext()) {
            bytes -= oldest.next().bytes;
            oldest.remove();
        }
    }

    // Writes the table into a snapshot.

    public void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(VERSION);
        out.writeLong(nowMillis);
        out.writeInt(sessions.size());
        for (Map.Entry<Long, Entry> session : sessions.entrySet()) {
            out.writeLong(session.getKey());
            out.writeLong(session.getValue().firstOpen);
            out.writeLong(session.getValue().lastMillis);
            out.writeInt(session.getValue().answers.size());
            for (Map.Entry<Long, Bytes> answer : session.getValue().answers.entrySet()) {
                out.writeLong(answer.getKey());
                out.writeInt(answer.getValue().size());
                out.write(answer.getValue().toByteArray());
            }
        }
    }

    /** Replaces the table with one from {@link #writeTo}. */
    public void readFrom(DataInputStream in) throws IOException {
        int version = in.readInt();
        if (version != VERSION) {
            throw new IOException("the session table has version " + version + ", not " + VERSION);
        }
        sessions.clear();
        bytes = 0;
        nowMillis = in.readLong();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            long id = in.readLong();
            Entry session = new Entry();
            session.firstOpen = in.readLong();
            session.lastMillis = in.readLong();
            int answers = in.readInt();
            for (int n = 0; n < answers; n++) {
                long number = in.readLong();
                int size = in.readInt();
                Bytes answer = Bytes.wrap(in.readNBytes(size));
                if (answer.size() != size) {
                    throw new IOException("the session table ends in session " + id);
                }
                session.answers.put(number, answer);
                session.bytes += size(answer);
            }
            bytes += session.bytes;
            sessions.put(id, session);
        }
    }
}
