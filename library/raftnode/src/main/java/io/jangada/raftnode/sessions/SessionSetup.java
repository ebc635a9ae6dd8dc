// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code SessionStateMachine} shares with its host: its options, the form of its commands in the log, facts about its tables, and its signals.
 *
 * <p>A group that has added its sessions later keeps its other commands bare. The commands of sessions, and snapshots with a table, then
 * begin with {@link #MARK}. So each entry tells by itself how to apply it.
 *
 * <p>Thread-safe: the thread that calls the state machine publishes the facts, and any thread reads them.
 */
public final class SessionSetup {
    public static final Bytes MARK = new FieldWriter().int64(SessionCommand.MAGIC).toBytes();

    private final SessionLimits limits;
    private final int addedVersion;
    private final @Nullable Schema<?, ?, ?, ?> schema;
    private final KeySignals signals = new KeySignals();
    /** Set by the thread that starts the group, before it passes the state machine to another thread. */
    private boolean isHosted;
    private volatile Facts facts = new Facts(false, false, 0, false);
    /** Null until the state has used the time or a timer. */
    private volatile TimerTable.@Nullable Outlook outlook;

    private record Facts(boolean isUsed, boolean hasLoggedLimits, long configuredToIndex,
            boolean hasExpiredByConfiguration) {}

    /** @param addedVersion the version of the program that has added the sessions; 0 if the group has begun with them */
    public SessionSetup(SessionLimits limits, int addedVersion,
            @Nullable Schema<?, ?, ?, ?> schema) {
        this.limits = limits;
        this.addedVersion = addedVersion;
        this.schema = schema;
    }

    /** A new setup with these options, for sessions that {@code version} has added. */
    public SessionSetup addedIn(int version) {
        return new SessionSetup(limits, version, schema);
    }

    public boolean hasSchema(Schema<?, ?, ?, ?> other) {
        return other.equals(schema);
    }

    /** The version that {@code command} needs by the schema; 1 without one. Throws if the schema cannot decode the command. */
    public int versionOf(Bytes command) {
        return schema == null ? 1 : versionOf(schema, command);
    }

    private static <C> int versionOf(Schema<C, ?, ?, ?> schema, Bytes command) {
        try {
            return schema.versionOf(schema.commands().decode(command));
        } catch (RuntimeException invalid) {
            throw new IllegalArgumentException(
                    "the group's schema cannot decode the command: " + invalid, invalid);
        }
    }

    public KeySignals signals() {
        return signals;
    }

    /** The timers after the last applied batch; null if the state has used neither them nor the time. */
    public TimerTable.@Nullable Outlook outlook() {
        return outlook;
    }

    public SessionLimits limits() {
        return limits;
    }

    public int addedVersion() {
        return addedVersion;
    }

    public boolean isAdded() {
        return addedVersion > 0;
    }

    /** Records that a host has found this object. */
    SessionSetup hosted() {
        isHosted = true;
        return this;
    }

    public boolean isHosted() {
        return isHosted;
    }

    /** Publishes the facts about both tables. */
    public void publish(SessionTable table, TimerTable timers) {
        if (timers.isStarted() || outlook != null) {
            outlook = timers.isStarted() ? timers.outlook() : null;
        }
        if (table.isUsed() != isUsed() || table.hasLoggedLimits() != hasLoggedLimits()) {
            facts = new Facts(table.isUsed(), table.hasLoggedLimits(), configuredToIndex(),
                    hasExpiredByConfiguration());
        }
    }

    public boolean isUsed() {
        return facts.isUsed();
    }

    public boolean hasLoggedLimits() {
        return facts.hasLoggedLimits();
    }

    /** Whether the table has sessions, but has applied no entry with limits. Its stored form may then differ from the other members'. */
    public boolean lacksLoggedLimits() {
        return isUsed() && !hasLoggedLimits();
    }

    /** Records that a replay of the entries up to {@code index} would depend on the configured limits. */
    public void configuredTo(long index) {
        facts = new Facts(isUsed(), hasLoggedLimits(), index, hasExpiredByConfiguration());
    }

    public long configuredToIndex() {
        return facts.configuredToIndex();
    }

    /** Records that {@code table} has found the session of a call expired. */
    public void expiredIn(SessionTable table) {
        if (!table.hasLoggedLimits() && configuredToIndex() > 0) {
            facts = new Facts(isUsed(), hasLoggedLimits(), configuredToIndex(), true);
        }
    }

    public boolean hasExpiredByConfiguration() {
        return facts.hasExpiredByConfiguration();
    }

    public static boolean isMarked(Bytes logged) {
        return logged.size() >= Long.BYTES && logged.longAt(0) == SessionCommand.MAGIC;
    }

    /** Throws if an application's {@code command} begins with {@link #MARK}. */
    public static void requireUnmarked(Bytes command) {
        if (isMarked(command)) {
            throw new IllegalArgumentException("a command must not start with the bytes "
                    + Long.toHexString(SessionCommand.MAGIC) + ", which are reserved for sessions");
        }
    }

    /** The entry for a command that an application proposes outside a session, with or without {@code SessionStateMachine.plain}. */
    public static SessionCommand.Plain plain(Bytes command) {
        if (isMarked(command)
                && afterMark(command).orElse(null) instanceof SessionCommand.Plain wrapped) {
            return wrapped;
        }
        requireUnmarked(command);
        return new SessionCommand.Plain(command);
    }

    private static Optional<SessionCommand> afterMark(Bytes marked) {
        return SessionCommand.decode(marked.slice(MARK.size(), marked.size()));
    }

    /** The whole of {@code snapshot}; empty if it begins with {@link #MARK}, which is then read. */
    public static Optional<InputStream> unlessMarked(InputStream snapshot) throws IOException {
        byte[] first = snapshot.readNBytes(MARK.size());
        var whole = new PushbackInputStream(snapshot, MARK.size());
        whole.unread(first);
        return isMarked(Bytes.wrap(first)) ? Optional.empty() : Optional.of(whole);
    }

    /** The bytes in the log for an encoded {@link SessionCommand}. */
    public Bytes toLog(Bytes command) {
        if (!isAdded()) {
            return command;
        }
        return SessionCommand.decode(command)
                .orElse(null) instanceof SessionCommand.Plain(Bytes body) && !isMarked(body)
                        ? body
                        : MARK.concat(command);
    }

    /** The inverse of {@link #toLog}; empty for a malformed command. */
    public Optional<SessionCommand> fromLog(Bytes logged) {
        if (isMarked(logged)) {
            return afterMark(logged);
        }
        return isAdded()
                ? Optional.of(new SessionCommand.Plain(logged))
                : SessionCommand.decode(logged);
    }

    /** The entry that takes the place of one that the operator skips. It is empty, unless that one is the call of a session, or a timer. */
    public static Entry standIn(@Nullable SessionSetup sessions, Entry skipped) {
        Bytes data = sessions == null
                ? Bytes.EMPTY
                : Envelope.open(skipped.data()).flatMap(sealed -> sessions.fromLog(sealed.body()))
                        .flatMap(SessionSetup::standIn)
                        .map(command -> Envelope.seal(0, 0, sessions.toLog(command.encode())))
                        .orElse(Bytes.EMPTY);
        return new Entry(skipped.term(), skipped.index(), EntryType.NORMAL, data);
    }

    private static Optional<SessionCommand> standIn(SessionCommand skipped) {
        if (skipped instanceof SessionCommand.Call call) {
            return Optional.of(new SessionCommand.Skipped(call.session(), call.number()));
        }
        return skipped instanceof SessionCommand.Fire
                ? Optional.of(new SessionCommand.SkippedFire())
                : Optional.empty();
    }
}
