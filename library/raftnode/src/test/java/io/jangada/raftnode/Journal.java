// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A state machine in memory that remembers all commands in order; the result is their count. */
final class Journal implements StateMachine<Integer> {
    private final List<String> lines = new ArrayList<>();
    private AppliedState at = AppliedState.NONE;
    private int batches;
    private int restoreCount;
    private int commandsMax = Integer.MAX_VALUE;
    private boolean keepsState;
    private int paddingBytes;
    /** Runs while the next snapshot is written. */
    private Runnable meanwhile = () -> {};
    private Consumer<List<Command>> beforeBatch = _ -> {};
    private Step recovering = () -> {};

    /** An action that may fail with an I/O error. */
    interface Step {
        void run() throws IOException;
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized int batches() {
        return batches;
    }

    synchronized int restoreCount() {
        return restoreCount;
    }

    synchronized AppliedState at() {
        return at;
    }

    /** Takes no more than {@code count} commands of a batch from now on. */
    synchronized void takeAtMost(int count) {
        commandsMax = count;
    }

    /**
     * Makes this journal persistent: from its next start on, it recovers the lines that it holds at
     * that time.
     */
    synchronized Journal keepState() {
        keepsState = true;
        return this;
    }

    /** Appends this many bytes to each later snapshot. */
    void padSnapshots(int bytes) {
        paddingBytes = bytes;
    }

    void whenNextWritten(Runnable happens) {
        meanwhile = happens;
    }

    /** Runs {@code happens} while the next batch is applied. */
    void whenNextApplied(Runnable happens) {
        beforeBatch = _ -> happens.run();
    }

    /** Shows {@code reader} the next batch, before it is applied. */
    void readNextBatch(Consumer<List<Command>> reader) {
        beforeBatch = reader;
    }

    /** Runs {@code happens} when the host calls {@link #recover}. */
    void whenRecovering(Step happens) {
        recovering = happens;
    }

    @Override
    public synchronized boolean isPersistent() {
        return keepsState;
    }

    @Override
    public synchronized AppliedState recover() throws IOException {
        recovering.run();
        return keepsState ? at : AppliedState.NONE;
    }

    @Override
    public synchronized void initialize(AppliedState first) {
        at = first;
    }

    @Override
    public synchronized List<Integer> apply(List<Command> batch) {
        Consumer<List<Command>> reader = beforeBatch;
        beforeBatch = _ -> {};
        reader.accept(batch);
        batches++;
        List<Integer> results = new ArrayList<>();
        for (Command command : batch.subList(0, Math.min(batch.size(), commandsMax))) {
            lines.add(command.data().toUtf8());
            at = new AppliedState(command.id(), at.confState());
            results.add(lines.size());
        }
        return results;
    }

    @Override
    public synchronized void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
    }

    @Override
    public synchronized StateSnapshot snapshot() {
        List<String> copy = List.copyOf(lines);
        AppliedState then = at;
        return new StateSnapshot() {
            @Override
            public AppliedState at() {
                return then;
            }

            @Override
            public void persist() {}

            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(copy.size());
                for (String line : copy) {
                    data.writeUTF(line);
                }
                data.write(new byte[paddingBytes]);
                data.flush();
                Runnable happens = meanwhile;
                meanwhile = () -> {};
                happens.run();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public synchronized void restore(AppliedState state, InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        restoreCount++;
        lines.clear();
        int count = data.readInt();
        for (int i = 0; i < count; i++) {
            lines.add(data.readUTF());
        }
        at = state;
    }

    static Bytes line(String text) {
        return Bytes.utf8(text);
    }
}
