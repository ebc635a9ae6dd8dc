// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** The state of a {@link RepairGroup}: the number of its commands, and a hash of them. Its size is constant, so steady writes are cheap. */
final class Tally implements StateMachine<Tally.Sum> {
    private static final long HASH_FACTOR = 1_000_003;

    record Sum(long count, long hash) {
        Sum plus(Bytes command) {
            return new Sum(count + 1, hash * HASH_FACTOR + Long.parseLong(command.toUtf8()));
        }
    }

    /** The content of a state's own storage. */
    record Saved(AppliedState at, Sum sum) {
        static final Saved EMPTY = new Saved(AppliedState.NONE, new Sum(0, 0));

        Saved newer(Saved other) {
            return at.index() > other.at.index() ? this : other;
        }
    }

    private final RepairGroup group;
    private final Map<Long, Saved> storage;
    private final Runnable opening;
    private Saved now = Saved.EMPTY;

    /**
     * @param storage by group; it outlives a crash
     * @param opening lets the time pass that {@link #recover} takes
     */
    Tally(RepairGroup group, Map<Long, Saved> storage, Runnable opening) {
        this.group = group;
        this.storage = storage;
        this.opening = opening;
    }

    Sum sum() {
        return now.sum();
    }

    @Override
    public boolean isPersistent() {
        return group.isPersistent;
    }

    @Override
    public AppliedState recover() {
        opening.run();
        now = isPersistent() ? storage.getOrDefault(group.number, Saved.EMPTY) : Saved.EMPTY;
        return now.at();
    }

    @Override
    public void initialize(AppliedState first) {
        now = new Saved(first, sum());
    }

    @Override
    public List<Sum> apply(List<Command> batch) {
        return batch.stream().map(this::add).toList();
    }

    private Sum add(Command command) {
        now = new Saved(new AppliedState(command.id(), now.at().confState()),
                sum().plus(command.data()));
        return sum();
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        now = new Saved(new AppliedState(id, result), sum());
    }

    @Override
    public StateSnapshot snapshot() {
        Saved taken = now;
        return new StateSnapshot() {
            @Override
            public AppliedState at() {
                return taken.at();
            }

            @Override
            public void persist() {
                storage.merge(group.number, taken, Saved::newer);
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(taken.sum().count());
                data.writeLong(taken.sum().hash());
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        now = new Saved(at, new Sum(data.readLong(), data.readLong()));
        storage.put(group.number, now);
    }
}
