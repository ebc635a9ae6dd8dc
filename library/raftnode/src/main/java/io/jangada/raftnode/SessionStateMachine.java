// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.apply.OneByOne;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.sessions.ChangedRows;
import io.jangada.raftnode.sessions.EntryContext;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionRows;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.sessions.SessionSetup;
import io.jangada.raftnode.sessions.SessionTable;
import io.jangada.raftnode.sessions.TimerTable;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that applies each call of a {@link Session} exactly once, however often a client
 * proposes it. For repetitions, it returns the first result (Raft thesis 6.3). It wraps another
 * state machine, which needs no knowledge of sessions. The table of sessions is part of the
 * replicated state: snapshots include it, and {@link SessionLimits} bounds it.
 *
 * <p>The wrapped state machine gets one command at a time. This class also supplies the {@link ApplyContext}, and keeps the group's time and
 * timers beside the table. If the wrapped state machine has its own storage, it must be a {@link StagedStateMachine}, which stores all of
 * that in one atomic write. A {@link DirectoryStateMachine} is one.
 *
 * <p>If the group has run without sessions, call {@link #addedInVersion}. A state machine around this one must forward each call of
 * {@link #isPersistent} on the caller's thread: the host finds the sessions by that call.
 *
 * <p>Threads: see {@link StateMachine}.
 *
 * @param <R> the result of the wrapped state machine
 */
public final class SessionStateMachine<R> implements StateMachine<SessionAnswer<R>> {
    private final StateMachine<R> machine;
    private final ResultCodec<R> codec;
    private final SessionTable table;
    private final TimerTable timers;
    private final EntryContext context;
    private final SessionSetup setup;
    private final OneByOne<SessionAnswer<R>> oneByOne = new OneByOne<>();
    /** The position of a state machine in memory, which does not see every entry. */
    private AppliedState at = AppliedState.NONE;
    /** Whether the table equals the rows of a staged state machine. */
    private boolean isLoaded;

    /**
     * Wraps {@code machine}.
     *
     * @param limits become those of the group when a session opens through this member
     * @throws IllegalArgumentException if {@code machine} keeps its state in a storage of its
     *     own and is not a {@link StagedStateMachine}
     */
    public SessionStateMachine(StateMachine<R> machine, ResultCodec<R> codec,
            SessionLimits limits) {
        this(machine, codec, new SessionSetup(limits, 0, null));
    }

    /**
     * Like {@link #SessionStateMachine(StateMachine, ResultCodec, SessionLimits)}, for a {@link TypedGroup}. However a command reaches this
     * member, the member proposes it only if {@code schema} can decode it, and stamps it with the version that the schema names.
     */
    public SessionStateMachine(StateMachine<R> machine, Schema<?, R, ?, ?> schema,
            SessionLimits limits) {
        this(machine, schema.results(), new SessionSetup(limits, 0, schema));
    }

    private SessionStateMachine(StateMachine<R> machine, ResultCodec<R> codec, SessionSetup setup) {
        if (machine.isPersistent() && !(machine instanceof StagedStateMachine)) {
            throw new IllegalArgumentException(
                    "SessionStateMachine cannot wrap a persistent state machine unless"
                            + " it implements StagedStateMachine: implement that interface, or keep the state in memory");
        }
        this.machine = machine;
        this.codec = codec;
        this.setup = setup;
        table = new SessionTable(setup.limits());
        timers = new TimerTable(table::addTimers);
        context = new EntryContext(timers, setup.signals());
    }

    /**
     * Returns a state machine like this one, for a group that has run without sessions. It keeps that group's commands and snapshots, and
     * works beside members that have no sessions yet. Commands outside sessions go on during the upgrade; sessions open once all
     * members know {@code version}. Keep this call for the life of the group.
     *
     * @param version the first {@linkplain RaftHostBuilder#version version} of the program that has the sessions
     * @throws IllegalArgumentException if it is below 2
     */
    public SessionStateMachine<R> addedInVersion(int version) {
        if (version < 2) {
            throw new IllegalArgumentException("version is " + version
                    + ", must be at least 2: pass the version of your application that introduces sessions. It"
                    + " must be higher than the last version without sessions");
        }
        return new SessionStateMachine<>(machine, codec, setup.addedIn(version));
    }

    /**
     * Encodes a command that belongs to no session, for a direct call of {@link #apply}. {@link RaftNode#propose} takes such a command with or
     * without this encoding, and each proposal of it is applied.
     */
    public static Bytes plain(Bytes command) {
        return SessionSetup.MARK.concat(new SessionCommand.Plain(command).encode());
    }

    @Override
    public boolean isPersistent() {
        SessionSearch.reached(setup);
        if (machine instanceof MemoryStateMachine
                || machine instanceof StagedStateMachine.WithContext) {
            SessionSearch.givesContext();
        }
        boolean _ = machine.isPersistent(); // The host finds a DirectoryStateMachine by this call.
        return machine instanceof StagedStateMachine;
    }

    @Override
    public boolean hasFileSnapshots() {
        return machine.hasFileSnapshots();
    }

    @Override
    public boolean isComparable() {
        return machine.isComparable();
    }

    @Override
    public AppliedState recover() throws IOException {
        SessionSearch.reached(setup);
        if (setup.isAdded() && !setup.isHosted()) {
            throw SessionSearch.hidden();
        }
        isLoaded = false;
        AppliedState recovered = machine.recover();
        if (recovered.index() > 0) {
            loadRows();
        }
        setup.signals().jumpTo(recovered.index());
        return recovered;
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        SessionSearch.reached(setup);
        at = first;
        machine.initialize(first);
        setup.signals().jumpTo(first.index());
    }

    @Override
    public List<SessionAnswer<R>> apply(List<Command> batch) {
        List<SessionAnswer<R>> answers = machine instanceof StagedStateMachine<R> staged
                ? stageAndCommit(staged, batch)
                : oneByOne.apply(batch, this::applyOne);
        setup.publish(table, timers);
        return answers;
    }

    /* A command that fails may have staged half of its effects, so the whole batch fails with it. */
    private List<SessionAnswer<R>> stageAndCommit(StagedStateMachine<R> staged,
            List<Command> batch) {
        ChangedRows changes = new ChangedRows();
        List<SessionAnswer<R>> answers = new ArrayList<>(batch.size());
        try {
            maybeLoad(staged);
            table.recordIn(changes);
            timers.recordIn(changes);
            for (Command command : batch) {
                answers.add(applyOne(command));
                Interrupts.clear();
            }
            staged.commit(batch.getLast().id(), changes.putRows(), changes.deletedRows());
            return answers;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            table.recordIn(null);
            timers.recordIn(null);
        }
    }

    private void maybeLoad(StagedStateMachine<R> staged) throws IOException {
        if (!isLoaded) {
            SessionRows rows = new SessionRows();
            timers.clear();
            staged.readSessionRows((key, value) -> {
                if (!timers.maybeLoad(key, value)) {
                    rows.add(key, value);
                }
            });
            rows.loadInto(table);
            if (table.hasTimers() != timers.isStarted()) {
                throw new IOException("the stored timers are incomplete: readSessionRows must"
                        + " return every record that was passed to commit");
            }
            isLoaded = true;
        }
    }

    private SessionAnswer<R> applyOne(Command command) {
        SessionAnswer<R> answer = setup.fromLog(command.data())
                .map(decoded -> answer(command.id(), decoded))
                .orElseGet(SessionAnswer.Malformed::new);
        at = new AppliedState(command.id(), at.confState());
        return answer;
    }

    private SessionAnswer<R> answer(EntryId id, SessionCommand command) {
        if (!table.hasRules() && (command instanceof SessionCommand.Open
                || command instanceof SessionCommand.Renew
                || command instanceof SessionCommand.Call)) {
            table.adoptLimits(); // Release 0.3.0 has proposed this entry.
            setup.configuredTo(id.index());
        }
        return switch (command) {
            case SessionCommand.Plain(Bytes body) -> new SessionAnswer.Answered<>(
                    applyNow(id, body));
            case SessionCommand.Open(long millis) -> {
                table.open(id.index(), millis);
                yield new SessionAnswer.Alive<>(id.index());
            }
            case SessionCommand.Renew(long session, long millis) ->
                table.use(session, millis) == null
                        ? new SessionAnswer.Expired<>()
                        : new SessionAnswer.Alive<>(session);
            case SessionCommand.Close(long session) -> {
                table.close(session);
                yield new SessionAnswer.Expired<>();
            }
            case SessionCommand.Call call -> answer(id, call);
            case SessionCommand.WithLimits(SessionCommand next, SessionLimits limits) -> {
                if (table.isUsed() && !table.hasRules()) {
                    setup.configuredTo(id.index());
                }
                table.limit(limits);
                yield answer(id, next);
            }
            case SessionCommand.Skipped call -> {
                table.skip(call);
                yield new SessionAnswer.Forgotten<>();
            }
            // Nobody waits for the answers to these entries.
            case SessionCommand.Elapsed(long millis) -> {
                timers.advance(millis);
                yield new SessionAnswer.Forgotten<>();
            }
            case SessionCommand.Fire() -> {
                timers.takeDue().ifPresent(key -> fire(id, key));
                yield new SessionAnswer.Forgotten<>();
            }
            case SessionCommand.SkippedFire() -> {
                var _ = timers.takeDue();
                yield new SessionAnswer.Forgotten<>();
            }
        };
    }

    private SessionAnswer<R> answer(EntryId id, SessionCommand.Call call) {
        SessionTable.Entry session = table.use(call.session(), call.millis());
        if (session == null || session.isAnothers(call.number())) {
            setup.expiredIn(table);
            return new SessionAnswer.Expired<>();
        }
        table.forget(session, call.firstOpen());
        if (session.isForgotten(call.number()) || table.skips(call)) {
            return new SessionAnswer.Forgotten<>();
        }
        Bytes kept = session.answer(call.number());
        if (kept != null) {
            return new SessionAnswer.Answered<>(codec.decode(kept));
        }
        R result = applyNow(id, call.body());
        Interrupts.clear();
        table.keep(session, call.number(), codec.encode(result));
        return new SessionAnswer.Answered<>(result);
    }

    private R applyNow(EntryId id, Bytes body) {
        Command command = new Command(id, body);
        context.open(id);
        try {
            return switch (machine) {
                case MemoryStateMachine<R> memory -> memory.apply(command, context);
                case StagedStateMachine.WithContext<R> staged -> staged.stage(command, context);
                case StagedStateMachine<R> staged -> staged.stage(command);
                default -> machine.apply(List.of(command)).getFirst();
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            context.close();
        }
    }

    private void fire(EntryId id, String key) {
        context.open(id);
        try {
            switch (machine) {
                case MemoryStateMachine<R> memory -> memory.onTimer(key, context);
                case StagedStateMachine.WithContext<R> staged -> staged.onTimer(key, context);
                default -> throw EntryContext.unhandledTimer(machine);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            context.close();
        }
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
        machine.applyConfChange(id, change, result);
    }

    @Override
    public StateSnapshot snapshot() {
        if (isPersistent()) {
            return machine.snapshot();
        }
        if (setup.isAdded() && !table.isUsed() && !table.hasTimers()) {
            return new WithTables(at, Bytes.EMPTY, null, machine.snapshot()); // A member without sessions may need it.
        }
        ByteArrayOutputStream sessions = new ByteArrayOutputStream();
        if (setup.isAdded()) {
            sessions.writeBytes(SessionSetup.MARK.toByteArray());
        }
        try {
            table.writeTo(new DataOutputStream(sessions));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "internal error: writing the session table to a byte array failed; please report this error",
                    e);
        }
        return new WithTables(at, Bytes.wrap(sessions.toByteArray()),
                table.hasTimers() ? timers.copy() : null, machine.snapshot());
    }

    @Override
    public void restore(AppliedState state, InputStream in) throws IOException {
        SessionSearch.reached(setup);
        at = state;
        unload();
        machine.restore(state, isPersistent() ? in : restoreTable(in));
        loadRows();
        setup.signals().jumpTo(state.index());
    }

    /** Returns the rest of the snapshot. */
    private InputStream restoreTable(InputStream in) throws IOException {
        Optional<InputStream> bare = setup.isAdded()
                ? SessionSetup.unlessMarked(in)
                : Optional.empty();
        if (bare.isPresent()) {
            return bare.get();
        }
        var tables = new DataInputStream(in);
        table.readFrom(tables);
        if (table.hasTimers()) {
            timers.readFrom(tables);
        }
        setup.publish(table, timers);
        return in;
    }

    /* The host must know at once whether the sessions have begun, and whether the table lacks its limits. */
    private void loadRows() throws IOException {
        if (machine instanceof StagedStateMachine<R> staged) {
            maybeLoad(staged);
            setup.publish(table, timers);
        }
    }

    private void unload() throws IOException {
        isLoaded = false;
        new SessionRows().loadInto(table);
        timers.clear();
        setup.publish(table, timers);
    }

    @Override
    public void restoreFiles(AppliedState state, Path directory) throws IOException {
        unload();
        machine.restoreFiles(state, directory);
        loadRows();
        setup.signals().jumpTo(state.index());
    }

    /** The sessions and the timers, followed by the state of the wrapped machine. */
    private record WithTables(AppliedState at, Bytes sessions, TimerTable.@Nullable Copy timers,
            StateSnapshot state) implements StateSnapshot {
        @Override
        public void persist() {}

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(sessions.toByteArray());
            if (timers != null) {
                timers.writeTo(out);
            }
            state.writeTo(out);
        }

        @Override
        public void close() {
            state.close();
        }
    }
}
