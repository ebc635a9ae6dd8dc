// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.apply.OneByOne;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionTable;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/**
 * A state machine that applies each call of a {@link Session} exactly once, however often a client
 * proposes it. For repetitions, it returns the first result (Raft thesis 6.3). It wraps another
 * state machine, which needs no knowledge of sessions. The table of sessions is part of the
 * replicated state: snapshots include it, and {@link SessionLimits} bounds it.
 *
 * <p>The wrapped state machine must keep its state in memory: with a storage of its own, it could
 * not change its state and the table in one atomic write. It gets one command at a time.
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
    private AppliedState at = AppliedState.NONE;

    /**
     * Wraps {@code machine}.
     *
     * @param limits the same on all members
     * @throws IllegalArgumentException if {@code machine} keeps its state in a storage of its
     *     own
     */
    public SessionStateMachine(StateMachine<R> machine, ResultCodec<R> codec,
            SessionLimits limits) {
        if (machine.isPersistent()) {
            throw new IllegalArgumentException("the state machine behind the sessions has a storage"
                    + " of its own; sessions need one in memory");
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
        return false;
    }

    @Override
    public AppliedState recover() throws IOException {
        return machine.recover();
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        at = first;
        machine.initialize(first);
    }

    @Override
    public List<SessionAnswer<R>> apply(List<Command> batch) {
        return oneByOne.apply(batch, this::applyOne);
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
        return machine.apply(List.of(new Command(id, body))).getFirst();
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
        machine.applyConfChange(id, change, result);
    }

    @Override
    public StateSnapshot snapshot() {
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
        table.readFrom(new DataInputStream(in));
        machine.restore(state, in);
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
