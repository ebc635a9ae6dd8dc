// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.apply.OneByOne;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.sessions.ChangedRows;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionRows;
import io.jangada.raftnode.sessions.SessionTable;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A state machine that applies each call of a {@link Session} exactly once, however often a client
 * proposes it. For repetitions, it returns the first result (Raft thesis 6.3). It wraps another
 * state machine, which needs no knowledge of sessions. The table of sessions is part of the
 * replicated state: snapshots include it, and {@link SessionLimits} bounds it.
 *
 * <p>The wrapped state machine gets one command at a time. If it has its own storage, it must be a {@link StagedStateMachine}, which stores
 * its state and the table in one atomic write.
 *
 * <p>Threads: see {@link StateMachine}.
 *
 * @param <R> the result of the wrapped state machine
 */
public final class SessionStateMachine<R> implements StateMachine<SessionAnswer<R>> {
    private final StateMachine<R> machine;
    private final ResultCodec<R> codec;
    private final SessionTable table;
    private final Duration idleMax;
    private final OneByOne<SessionAnswer<R>> oneByOne = new OneByOne<>();
    /** The position of a state machine in memory, which does not see every entry. */
    private AppliedState at = AppliedState.NONE;
    /** Whether the table equals the rows of a staged state machine. An idle group never reads them. */
    private boolean isLoaded;

    /**
     * Wraps {@code machine}.
     *
     * @param limits the same on all members
     * @throws IllegalArgumentException if {@code machine} keeps its state in a storage of its
     *     own and is not a {@link StagedStateMachine}
     */
    public SessionStateMachine(StateMachine<R> machine, ResultCodec<R> codec,
            SessionLimits limits) {
        if (machine.isPersistent() && !(machine instanceof StagedStateMachine)) {
            throw new IllegalArgumentException("the state machine behind the sessions has a storage"
                    + " of its own; sessions need one in memory, or a StagedStateMachine");
        }
        this.machine = machine;
        this.codec = codec;
        table = new SessionTable(limits);
        idleMax = limits.idleMax();
    }

    Duration idleMax() {
        return idleMax;
    }

    /** Encodes a command that belongs to no session. Each proposal of it is applied. */
    public static Bytes plain(Bytes command) {
        return new SessionCommand.Plain(command).encode();
    }

    @Override
    public boolean isPersistent() {
        return machine instanceof StagedStateMachine;
    }

    @Override
    public boolean hasFileSnapshots() {
        return machine.hasFileSnapshots();
    }

    @Override
    public AppliedState recover() throws IOException {
        isLoaded = false;
        return machine.recover();
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        at = first;
        machine.initialize(first);
    }

    @Override
    public List<SessionAnswer<R>> apply(List<Command> batch) {
        return machine instanceof StagedStateMachine<R> staged
                ? stageAndCommit(staged, batch)
                : oneByOne.apply(batch, this::applyOne);
    }

    /* A command that fails may have staged half of its effects, so the whole batch fails with it. */
    private List<SessionAnswer<R>> stageAndCommit(StagedStateMachine<R> staged,
            List<Command> batch) {
        ChangedRows changes = new ChangedRows();
        List<SessionAnswer<R>> answers = new ArrayList<>(batch.size());
        try {
            maybeLoad(staged);
            table.recordIn(changes);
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
        }
    }

    private void maybeLoad(StagedStateMachine<R> staged) throws IOException {
        if (!isLoaded) {
            SessionRows rows = new SessionRows();
            staged.readSessionRows(rows::add);
            rows.loadInto(table);
            isLoaded = true;
        }
    }

    private SessionAnswer<R> applyOne(Command command) {
        SessionAnswer<R> answer = SessionCommand.decode(command.data())
                .map(decoded -> answer(command.id(), decoded))
                .orElseGet(SessionAnswer.Malformed::new);
        at = new AppliedState(command.id(), at.confState());
        return answer;
    }

    private SessionAnswer<R> answer(EntryId id, SessionCommand command) {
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
        };
    }

    private SessionAnswer<R> answer(EntryId id, SessionCommand.Call call) {
        SessionTable.Entry session = table.use(call.session(), call.millis());
        if (session == null) {
            return new SessionAnswer.Expired<>();
        }
        table.forget(session, call.firstOpen());
        if (session.isForgotten(call.number())) {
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
        try {
            return machine instanceof StagedStateMachine<R> staged
                    ? staged.stage(command)
                    : machine.apply(List.of(command)).getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
        ByteArrayOutputStream sessions = new ByteArrayOutputStream();
        try {
            table.writeTo(new DataOutputStream(sessions));
        } catch (IOException e) {
            throw new UncheckedIOException("memory does not fail", e);
        }
        return new Both(at, Bytes.wrap(sessions.toByteArray()), machine.snapshot());
    }

    @Override
    public void restore(AppliedState state, InputStream in) throws IOException {
        at = state;
        isLoaded = false;
        if (!isPersistent()) {
            table.readFrom(new DataInputStream(in));
        }
        machine.restore(state, in);
    }

    @Override
    public void restoreFiles(AppliedState state, Path directory) throws IOException {
        isLoaded = false;
        machine.restoreFiles(state, directory);
    }

    /** The table, followed by the state of the wrapped machine. */
    private record Both(AppliedState at, Bytes sessions,
            StateSnapshot state) implements StateSnapshot {
        @Override
        public void persist() {}

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(sessions.toByteArray());
            state.writeTo(out);
        }

        @Override
        public void close() {
            state.close();
        }
    }
}
