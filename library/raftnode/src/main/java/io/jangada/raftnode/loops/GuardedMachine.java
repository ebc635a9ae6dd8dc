// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The application's state machine, as shared threads call it. It {@linkplain Interrupts clears the interrupt flag} whenever the host's code
 * goes on: when the state machine or one of its snapshots returns, throws, or uses a stream. Immutable.
 *
 * @param machine the application's state machine
 * @param <R> the result of a command
 */
public record GuardedMachine<R>(StateMachine<R> machine) implements StateMachine<R> {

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
        try {
            return machine.recover();
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        try {
            machine.initialize(first);
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public List<R> apply(List<Command> batch) {
        try {
            return machine.apply(batch);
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
        try {
            machine.restore(at, new Input(in));
        } finally {
            Interrupts.clear();
        }
    }

    @Override
    public void restoreFiles(AppliedState at, Path directory) throws IOException {
        try {
            machine.restoreFiles(at, directory);
        } finally {
            Interrupts.clear();
        }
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
