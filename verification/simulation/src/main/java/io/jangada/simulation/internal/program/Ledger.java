// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.program;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of a {@link ProgramHost}: its commands in their order. A command begins with the digit of the version that it needs. */
final class Ledger implements StateMachine<String> {
    static final ResultCodec<String> CODEC = new ResultCodec<>() {
        @Override
        public Bytes encode(String result) {
            return Bytes.utf8(result);
        }

        @Override
        public String decode(Bytes encoded) {
            return encoded.toUtf8();
        }
    };
    private static final HexFormat HEX = HexFormat.of();

    private final int version;
    private final ProgramHistory history;
    private final AtomicReference<Saved> storage;
    private final List<String> lines = new ArrayList<>();
    private final Map<String, String> rows = new TreeMap<>();
    private AppliedState at = AppliedState.NONE;

    /** The content of a state's own storage. */
    record Saved(AppliedState at, String text) {
        static final Saved EMPTY = new Saved(AppliedState.NONE, "");
    }

    /** @param storage outlives a crash; only {@link #staged} reads it */
    Ledger(int version, ProgramHistory history, AtomicReference<Saved> storage) {
        this.version = version;
        this.history = history;
        this.storage = storage;
    }

    List<String> lines() {
        return lines;
    }

    @Override
    public boolean isPersistent() {
        return false;
    }

    @Override
    public boolean isComparable() {
        return true;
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
    public List<String> apply(List<Command> batch) {
        return batch.stream().map(this::append).toList();
    }

    private String append(Command command) {
        String text = command.data().toUtf8();
        if (text.charAt(0) < '1' || text.charAt(0) - '0' > version) {
            throw new BrokenPromise("a member gets only commands that it knows",
                    "version " + version + " gets " + command);
        }
        lines.add(history.applied(text, command.id(), lines.size()));
        at = new AppliedState(command.id(), at.confState());
        return lines.getLast();
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
    }

    @Override
    public StateSnapshot snapshot() {
        Saved now = new Saved(
                at, Stream
                        .concat(lines.stream(),
                                rows.entrySet().stream()
                                        .map(row -> row.getKey() + "=" + row.getValue()))
                        .collect(Collectors.joining("\n")));
        return new StateSnapshot() {
            @Override
            public AppliedState at() {
                return now.at();
            }

            @Override
            public void persist() {
                storage.updateAndGet(
                        before -> before.at().index() > now.at().index() ? before : now);
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(Bytes.utf8(now.text()).toByteArray());
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(AppliedState state, InputStream in) throws IOException {
        storage.set(new Saved(state, Bytes.wrap(in.readAllBytes()).toUtf8()));
        load();
    }

    private void load() {
        Saved saved = requireNonNull(storage.get());
        at = saved.at();
        lines.clear();
        rows.clear();
        saved.text().lines().map(line -> line.split("=", -1)).forEach(parts -> {
            if (parts.length == 1) {
                lines.add(parts[0]);
            } else {
                rows.put(parts[0], parts[1]);
            }
        });
    }

    /** This state as one with its own storage. A crash loses all that it has not persisted. */
    StateMachine<String> staged() {
        return new Staged();
    }

    private final class Staged implements StagedStateMachine<String> {
        @Override
        public String stage(Command command) {
            return append(command);
        }

        @Override
        public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
            putRows.forEach((key, value) -> rows.put(HEX.formatHex(key.toByteArray()),
                    HEX.formatHex(value.toByteArray())));
            deletedRows.forEach(key -> rows.remove(HEX.formatHex(key.toByteArray())));
            at = new AppliedState(last, at.confState());
        }

        @Override
        public void readSessionRows(BiConsumer<Bytes, Bytes> reader) {
            rows.forEach((key, value) -> reader.accept(Bytes.wrap(HEX.parseHex(key)),
                    Bytes.wrap(HEX.parseHex(value))));
        }

        @Override
        public boolean isComparable() {
            return true;
        }

        @Override
        public AppliedState recover() {
            load();
            return at;
        }

        @Override
        public void initialize(AppliedState first) {
            Ledger.this.initialize(first);
        }

        @Override
        public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
            Ledger.this.applyConfChange(id, change, result);
        }

        @Override
        public StateSnapshot snapshot() {
            return Ledger.this.snapshot();
        }

        @Override
        public void restore(AppliedState state, InputStream in) throws IOException {
            Ledger.this.restore(state, in);
        }
    }
}
