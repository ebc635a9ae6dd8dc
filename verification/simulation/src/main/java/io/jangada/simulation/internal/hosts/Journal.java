// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/** The state of a {@link SimGroup}: the number of its commands, and a hash of them. Its size is constant, so steady writes are cheap. */
public final class Journal implements StateMachine<Journal.Sum> {
    private static final long HASH_FACTOR = 1_000_003;

    /** Two sums with equal counts are equal if, and only if, they belong to one history. */
    public record Sum(long count, long hash) {
        public static final Sum EMPTY = new Sum(0, 0);

        Sum plus(Bytes command) {
            return new Sum(count + 1, hash * HASH_FACTOR + command.hashCode());
        }

        static Sum readFrom(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            return new Sum(data.readLong(), data.readLong());
        }

        /** Writes the content of a snapshot. */
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(count);
            data.writeLong(hash);
        }
    }

    /** The content of a database. */
    public record Saved(AppliedState at, Sum sum) {
        static final Saved EMPTY = new Saved(AppliedState.NONE, Sum.EMPTY);

        public Saved newer(Saved other) {
            return at.index() > other.at.index() ? this : other;
        }
    }

    private final SimGroup group;
    private final Machine machine;
    private final BiFunction<Sum, Bytes, Sum> step;
    private Saved now = Saved.EMPTY;

    /** @param step applies a command to a sum */
    Journal(SimGroup group, Machine machine, BiFunction<Sum, Bytes, Sum> step) {
        this.group = group;
        this.machine = machine;
        this.step = step;
    }

    Sum sum() {
        return now.sum();
    }

    @Override
    public boolean isPersistent() {
        return group.settings.storage().hasPosition();
    }

    /* Only the thread that starts the group waits. The host's loops keep running, and talk to the peers. */
    @Override
    public AppliedState recover() {
        Testbed bed = machine.bed();
        if (group.settings.openingMillisMax() > 0) {
            int millis = bed.chance.between(0, group.settings.openingMillisMax());
            bed.tell("  " + group + " on " + machine + " opens its state for " + millis + " ms");
            bed.time.runFor(Duration.ofMillis(millis));
        }
        now = isPersistent()
                ? machine.databases.getOrDefault(group.number, Saved.EMPTY)
                : Saved.EMPTY;
        return now.at();
    }

    @Override
    public void initialize(AppliedState first) {
        advance(new Saved(first, sum()));
    }

    @Override
    public List<Sum> apply(List<Command> batch) {
        return batch.stream().map(this::add).toList();
    }

    private Sum add(Command command) {
        advance(new Saved(new AppliedState(command.id(), now.at().confState()),
                step.apply(sum(), command.data())));
        return sum();
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        advance(new Saved(new AppliedState(id, result), sum()));
    }

    private void advance(Saved next) {
        now = next;
        if (group.settings.storage() == SimGroup.Storage.SYNCED_DATABASE) {
            machine.databases.put(group.number, next);
        }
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
                if (isPersistent()) {
                    machine.databases.merge(group.number, taken, Saved::newer);
                }
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                taken.sum().writeTo(out);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        now = new Saved(at, Sum.readFrom(in));
        if (isPersistent()) {
            machine.databases.put(group.number, now);
        }
    }
}
