// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.CommandBatch;
import io.jangada.raftnode.loops.Interrupts;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The application's state machine, as shared threads call it. It {@linkplain Interrupts clears the interrupt flag} whenever the host's code
 * goes on: when the state machine or one of its snapshots returns, throws, or uses a stream. Immutable.
 *
 * <p>It also keeps the entries and snapshots of sessions that were added later away from a state machine that would take them for its own.
 * Such a member has joined with the program from before the sessions. And it refuses sessions that a wrapper hides.
 *
 * @param machine the application's state machine
 * @param sessions the sessions that may reach {@code machine}
 * @param <R> the result of a command
 */
public record GuardedMachine<R>(StateMachine<R> machine,
        Sessions sessions) implements StateMachine<R> {

    /** The sessions that a guard lets through. */
    public enum Sessions {
        /** The host has found no sessions in the state machine. */
        NONE,
        /** The group has begun with its sessions, so the state machine does not know {@link SessionSetup#MARK}. */
        UNMARKED,
        /** The guard does not check for sessions. */
        ANY
    }

    /** A guard that only clears the interrupt flag. */
    public GuardedMachine(StateMachine<R> machine) {
        this(machine, Sessions.ANY);
    }

    /** Guards {@code machine}, in which the host has {@code found} these sessions. */
    public static <R> StateMachine<R> of(StateMachine<R> machine, @Nullable SessionSetup found) {
        if (found == null) {
            return new GuardedMachine<>(machine, Sessions.NONE);
        }
        return new GuardedMachine<>(machine, found.isAdded() ? Sessions.ANY : Sessions.UNMARKED);
    }

    @Override
    public boolean isPersistent() {
        try {
            return machine.isPersistent();
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public boolean hasFileSnapshots() {
        try {
            return machine.hasFileSnapshots();
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public boolean isComparable() {
        try {
            return machine.isComparable();
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public AppliedState recover() throws IOException {
        List<AppliedState> recovered = new ArrayList<>(1);
        load(() -> recovered.add(machine.recover()));
        return recovered.getFirst();
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        load(() -> machine.initialize(first));
    }

    @Override
    public List<R> apply(List<Command> batch) {
        try {
            if (sessions != Sessions.ANY && isAnyMarked(batch)) {
                throw unknownSessions();
            }
            List<R> results = machine.apply(batch);
            if (sessions == Sessions.NONE && !results.isEmpty()
                    && results.getFirst() instanceof SessionAnswer) {
                throw SessionSearch.hidden(); // The wrapper calls them on another thread.
            }
            return results;
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        try {
            machine.applyConfChange(id, change, result);
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public StateSnapshot snapshot() {
        try {
            return new Snapshot(machine.snapshot());
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        load(() -> machine.restore(at, refuseMarked(new Input(in))));
    }

    @Override
    public void restoreFiles(AppliedState at, Path directory) throws IOException {
        try {
            machine.restoreFiles(at, directory);
        } finally {
            Interrupts.clear();
        }
    }

    /** Makes a call that gives the state machine its state. */
    private void load(SessionSearch.Call<IOException> call) throws IOException {
        try {
            if (sessions == Sessions.ANY) {
                call.make();
            } else {
                SessionSearch.refuseHidden(call);
            }
        } finally {
            Interrupts.clear();
        }
    }

    private InputStream refuseMarked(InputStream snapshot) throws IOException {
        return sessions == Sessions.ANY
                ? snapshot
                : SessionSetup.unlessMarked(snapshot).orElseThrow(GuardedMachine::unknownSessions);
    }

    private static boolean isAnyMarked(List<Command> batch) {
        return batch instanceof CommandBatch sealed
                ? sealed.anyBeginsWith(SessionCommand.MAGIC)
                : batch.stream().map(Command::data).anyMatch(SessionSetup::isMarked);
    }

    private static IllegalStateException unknownSessions() {
        return new IllegalStateException(
                "the group now uses sessions, but this member's state machine does not: upgrade this member to a"
                        + " version of your program that calls SessionStateMachine.addedInVersion");
    }

    private record Snapshot(StateSnapshot state) implements StateSnapshot {
        @Override
        public AppliedState at() {
            try {
                return state.at();
            } finally {
                Interrupts.clear();
            }
        }

        @Override
        public void persist() throws IOException {
            try {
                state.persist();
            } finally {
                Interrupts.clear();
            }
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            try {
                state.writeTo(new Output(out));
            } finally {
                Interrupts.clear();
            }
        }

        @Override
        public AppliedState writeFiles(Path directory) throws IOException {
            try {
                return state.writeFiles(directory);
            } finally {
                Interrupts.clear();
            }
        }

        @Override
        public void close() {
            try {
                state.close();
            } finally {
                Interrupts.clear();
            }
        }
    }

    private static final class Input extends FilterInputStream {
        Input(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            Interrupts.clear();
            return in.read();
        }

        @Override
        public int read(byte[] target, int from, int count) throws IOException {
            Interrupts.clear();
            return in.read(target, from, count);
        }

        @Override
        public long skip(long count) throws IOException {
            Interrupts.clear();
            return in.skip(count);
        }

        @Override
        public int available() throws IOException {
            Interrupts.clear();
            return in.available();
        }
    }

    private static final class Output extends OutputStream {
        private final OutputStream out;

        Output(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            Interrupts.clear();
            out.write(value);
        }

        @Override
        public void write(byte[] source, int from, int count) throws IOException {
            Interrupts.clear();
            out.write(source, from, count);
        }

        @Override
        public void flush() throws IOException {
            Interrupts.clear();
            out.flush();
        }

        @Override
        public void close() throws IOException {
            Interrupts.clear();
            out.close();
        }
    }
}
