// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.apply.OneByOne;
import io.jangada.raftnode.sessions.EntryContext;
import io.jangada.raftnode.sessions.SessionSearch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * A state machine for a {@link MemoryState}. It tracks the applied index, and writes and reads
 * snapshots. {@link MemoryState#save} runs on the apply loop between two batches, so it should take
 * milliseconds. For a larger state, implement {@link DirectoryState} or {@link StateMachine}.
 *
 * <p>Threads: see {@link StateMachine}.
 *
 * @param <R> the result of a command
 */
public final class MemoryStateMachine<R> implements StateMachine<R> {
    private final MemoryState<R> state;
    private final OneByOne<R> oneByOne = new OneByOne<>();
    private AppliedState at = AppliedState.NONE;

    /** A state machine for {@code state}, which must be the state before the first command. */
    public MemoryStateMachine(MemoryState<R> state) {
        this.state = requireNonNull(state, "state");
    }

    @Override
    public boolean isPersistent() {
        if (state instanceof MemoryState.WithContext) {
            SessionSearch.requireContext(state);
        }
        return false;
    }

    @Override
    public boolean isComparable() {
        return state.isComparable();
    }

    @Override
    public AppliedState recover() {
        return AppliedState.NONE;
    }

    @Override
    public void initialize(AppliedState first) {
        at = first;
    }

    @Override
    public List<R> apply(List<Command> batch) {
        List<R> results = oneByOne.apply(batch, command -> state.apply(command.data()));
        if (!results.isEmpty()) {
            at = new AppliedState(batch.get(results.size() - 1).id(), at.confState());
        }
        return results;
    }

    /** Applies one command for a {@link SessionStateMachine}. */
    R apply(Command command, ApplyContext context) {
        R result = state instanceof MemoryState.WithContext<R> own
                ? own.apply(command.data(), context)
                : state.apply(command.data());
        at = new AppliedState(command.id(), at.confState());
        return result;
    }

    void onTimer(String key, ApplyContext context) {
        if (!(state instanceof MemoryState.WithContext<R> own)) {
            throw EntryContext.unhandledTimer(state);
        }
        own.onTimer(key, context);
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
    }

    @Override
    public StateSnapshot snapshot() {
        try {
            return new Saved(at,
                    requireNonNull(state.save(), "MemoryState.save() must not return null"));
        } catch (Exception | StackOverflowError | LinkageError | AssertionError own) {
            return new Unsaved(at, own);
        }
    }

    @Override
    public void restore(AppliedState restored, InputStream in) throws IOException {
        state.load(Bytes.wrap(in.readAllBytes()));
        at = restored;
    }

    /** A state that could not be saved: the snapshot fails like one that finds no room on the disk. */
    private record Unsaved(AppliedState at, Throwable why) implements StateSnapshot {
        @Override
        public void persist() {}

        @Override
        public void writeTo(OutputStream out) throws IOException {
            throw new IOException("the state machine's save() has failed", why);
        }

        @Override
        public void close() {}
    }

    private record Saved(AppliedState at, Bytes bytes) implements StateSnapshot {
        private static final int PART_BYTES = 1 << 16;

        @Override
        public void persist() {}

        @Override
        public void writeTo(OutputStream out) throws IOException {
            for (int at = 0; at < bytes.size(); at += PART_BYTES) {
                out.write(bytes.slice(at, Math.min(bytes.size(), at + PART_BYTES)).toByteArray());
            }
        }

        @Override
        public void close() {}
    }
}
