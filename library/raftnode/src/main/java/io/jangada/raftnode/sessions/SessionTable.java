// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.SessionLimits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    static final int VERSION = 1;
    /** The version of a table that a {@link TimerTable} accompanies. Release 0.7.0 refuses it, and so never drops the timers. */
    private static final int VERSION_WITH_TIMERS = 2;
    private static final long OVERHEAD_BYTES = 64;
    /** The ID under which the table stores its rules: see {@link #asSession}. */
    private static final long RULES_ID = -1;
    /** No client has open calls whose numbers are so far apart. */
    private static final long DISTANCE_MAX = 1L << 32;

    /** A session with its results by command number. */
    public static final class Entry {
        final long id;
        final TreeMap<Long, Bytes> answers = new TreeMap<>();
        long firstOpen = 1;
        long lastMillis;
        /** The number of its last use. Stored rows need it to keep the order of the sessions. */
        long lastUse;
        private long bytes = OVERHEAD_BYTES;

        Entry(long id) {
            this.id = id;
        }

        /**
         * Whether the client has received the result of {@code number}, so that the table has
         * dropped it.
         */
        public boolean isForgotten(long number) {
            return number < firstOpen;
        }

        /** Whether another client than the one with the call {@code number} has used this session: see {@link OpenCalls#firstNumber}. */
        public boolean isAnothers(long number) {
            return (firstOpen > 1 || !answers.isEmpty())
                    && Math.abs(number - firstOpen) > DISTANCE_MAX;
        }

        /** The result of {@code number}; null if the command was not applied. */
        @Nullable
        public Bytes answer(long number) {
            return answers.get(number);
        }
    }

    private final SessionLimits configured;
    /** Null until the first entry that needs limits, and in a table of release 0.3.0. */
    private @Nullable SessionRules rules;
    /** In the order of their last use; the session that was idle longest comes first. */
    private final LinkedHashMap<Long, Entry> sessions = new LinkedHashMap<>();
    private int version = VERSION;
    private long nowMillis;
    private long useCount;
    private long bytes;
    /** Null unless a state machine stores the table and is applying a batch. */
    private @Nullable ChangedRows changes;

    /** @param configured the limits for entries that come before the first one with limits */
    public SessionTable(SessionLimits configured) {
        this.configured = configured;
    }

    private SessionLimits limits() {
        return rules == null ? configured : rules.limits();
    }

    public boolean hasRules() {
        return rules != null;
    }

    boolean hasLoggedLimits() {
        return rules != null && rules.isLogged();
    }

    /** Whether the table has applied any command of a session. */
    public boolean isUsed() {
        return rules != null || nowMillis > 0 || !sessions.isEmpty();
    }

    /** Makes the configured limits a part of the state, so that another configuration changes nothing. */
    public void adoptLimits() {
        change(new SessionRules(configured, false, List.of()));
    }

    /** Takes the limits that an entry names. */
    public void limit(SessionLimits logged) {
        change(new SessionRules(logged, true, rules == null ? List.of() : rules.skipped()));
    }

    /** Skips the repetitions of {@code call}, unless release 0.3.0 has written the log so far. That release applied them. */
    public void skip(SessionCommand.Skipped call) {
        if (rules != null && rules.isLogged()) {
            change(rules.skipping(call));
        }
    }

    public boolean skips(SessionCommand.Call call) {
        return rules != null && !rules.skipped().isEmpty() && rules.skipped()
                .contains(new SessionCommand.Skipped(call.session(), call.number()));
    }

    private void change(SessionRules next) {
        if (changes != null && !next.equals(rules)) {
            Entry stored = asSession(next);
            changes.put(SessionRows.key(stored, stored.firstOpen), next.encode());
            recordSession(stored);
        }
        rules = next;
    }

    /* The rules are stored as the oldest session, which has long expired. So release 0.3.0 reads the table, and drops the rules before
     * they could count for its limits. */
    private static Entry asSession(SessionRules rules) {
        Entry stored = new Entry(RULES_ID);
        stored.lastMillis = Long.MIN_VALUE / 2;
        stored.answers.put(stored.firstOpen, rules.encode());
        return stored;
    }

    /** Records the changes of the {@linkplain SessionRows rows} in {@code target} from now on; null ends the recording. */
    public void recordIn(@Nullable ChangedRows target) {
        changes = target;
    }

    /** Records that timers are stored with this table from now on. */
    public void addTimers() {
        version = VERSION_WITH_TIMERS;
        recordHead();
    }

    public boolean hasTimers() {
        return version == VERSION_WITH_TIMERS;
    }

    void versionIs(long stored) throws IOException {
        if (stored != VERSION && stored != VERSION_WITH_TIMERS) {
            throw new IOException("the stored session table has version " + stored
                    + ", but this release reads versions up to " + VERSION_WITH_TIMERS
                    + ": run the Jangada release that wrote the table");
        }
        version = (int) stored;
    }

    /** Opens {@code session}. */
    public void open(long session, long millis) {
        timeIs(millis);
        close(session); // A table that was copied from another group may have this ID.
        Entry opened = new Entry(session);
        bytes += opened.bytes;
        putLast(opened);
        evict();
    }

    public void close(long session) {
        Entry closed = sessions.remove(session);
        if (closed != null) {
            removed(closed);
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
            putLast(used);
        }
        return used;
    }

    private void putLast(Entry session) {
        session.lastMillis = nowMillis;
        session.lastUse = useCount;
        sessions.put(session.id, session);
        recordSession(session);
    }

    /** Drops the results below {@code firstOpen}. */
    public void forget(Entry session, long firstOpen) {
        if (firstOpen > session.firstOpen) {
            session.firstOpen = firstOpen;
            Map<Long, Bytes> old = session.answers.headMap(firstOpen);
            old.values().forEach(answer -> account(session, -size(answer)));
            recordSession(session);
            recordDropped(session, old.keySet());
            old.clear();
        }
    }

    /** Stores the result of {@code number}. */
    public void keep(Entry session, long number, Bytes answer) {
        session.answers.put(number, answer);
        if (changes != null) {
            changes.put(SessionRows.key(session, number), answer);
        }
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
        useCount++;
        recordHead();
        Iterator<Entry> oldest = sessions.values().iterator();
        while (oldest.hasNext()) {
            Entry next = oldest.next();
            if (nowMillis - next.lastMillis <= limits().idleMax().toMillis()) {
                return;
            }
            removed(next);
            oldest.remove();
        }
    }

    private void evict() {
        Iterator<Entry> oldest = sessions.values().iterator();
        while ((sessions.size() > limits().countMax() || bytes > limits().bytesMax())
                && oldest.hasNext()) {
            removed(oldest.next());
            oldest.remove();
        }
    }

    private void removed(Entry session) {
        bytes -= session.bytes;
        recordDropped(session, session.answers.keySet());
        if (changes != null) {
            changes.delete(SessionRows.key(session));
        }
    }

    private void recordHead() {
        if (changes != null) {
            changes.put(SessionRows.HEAD_KEY, SessionRows.head(version, nowMillis, useCount));
        }
    }

    private void recordSession(Entry session) {
        if (changes != null) {
            changes.put(SessionRows.key(session), SessionRows.value(session));
        }
    }

    private void recordDropped(Entry session, Set<Long> calls) {
        if (changes != null) {
            for (long call : calls) {
                changes.delete(SessionRows.key(session, call));
            }
        }
    }

    /** Replaces the table with a stored one, whose sessions come in the order of their last use. */
    void replace(long storedMillis, long storedUseCount, List<Entry> stored) throws IOException {
        rules = null;
        sessions.clear();
        bytes = 0;
        nowMillis = storedMillis;
        useCount = storedUseCount;
        for (Entry session : stored) {
            if (session.id == RULES_ID) {
                rules = SessionRules
                        .decode(session.answers.getOrDefault(session.firstOpen, Bytes.EMPTY));
                continue;
            }
            bytes += session.bytes;
            session.answers.values().forEach(answer -> account(session, size(answer)));
            sessions.put(session.id, session);
        }
    }

    /** Writes the table into a snapshot. */
    public void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(version);
        out.writeLong(nowMillis);
        List<Entry> stored = new ArrayList<>(sessions.values());
        if (rules != null) {
            stored.add(0, asSession(rules));
        }
        out.writeInt(stored.size());
        for (Entry session : stored) {
            out.writeLong(session.id);
            out.writeLong(session.firstOpen);
            out.writeLong(session.lastMillis);
            out.writeInt(session.answers.size());
            for (Map.Entry<Long, Bytes> answer : session.answers.entrySet()) {
                out.writeLong(answer.getKey());
                out.writeInt(answer.getValue().size());
                out.write(answer.getValue().toByteArray());
            }
        }
    }

    /** Replaces the table with one from {@link #writeTo}. */
    public void readFrom(DataInputStream in) throws IOException {
        versionIs(in.readInt());
        long storedMillis = in.readLong();
        List<Entry> stored = new ArrayList<>();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            long id = in.readLong();
            Entry session = new Entry(id);
            session.firstOpen = in.readLong();
            session.lastMillis = in.readLong();
            int answers = in.readInt();
            for (int n = 0; n < answers; n++) {
                long number = in.readLong();
                int size = in.readInt();
                Bytes answer = Bytes.wrap(in.readNBytes(size));
                if (answer.size() != size) {
                    throw new IOException(
                            "corrupt snapshot: the session table is truncated in the middle of session "
                                    + id);
                }
                session.answers.put(number, answer);
            }
            stored.add(session);
        }
        replace(storedMillis, useCount, stored);
    }
}
