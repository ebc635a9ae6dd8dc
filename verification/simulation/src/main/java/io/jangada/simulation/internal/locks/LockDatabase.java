// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** A {@link LockTable} in a storage of its own, which also has the timers' rows. A crash loses all that the host has not had persisted. */
final class LockDatabase implements StagedStateMachine.WithContext<Long> {
    private static final HexFormat HEX = HexFormat.of();

    /** The content of the storage: a line for each row, and the table after a semicolon. */
    record Saved(AppliedState at, String text) {
        static final Saved EMPTY = new Saved(AppliedState.NONE, ";");
    }

    private final LockTable table;
    private final AtomicReference<Saved> storage;
    private final Map<String, String> rows = new TreeMap<>();
    private AppliedState at = AppliedState.NONE;

    LockDatabase(LockTable table, AtomicReference<Saved> storage) {
        this.table = table;
        this.storage = storage;
    }

    @Override
    public AppliedState recover() {
        Saved saved = requireNonNull(storage.get());
        String[] parts = saved.text().split(";", -1);
        rows.clear();
        parts[0].lines().map(line -> line.split("=", -1)).forEach(row -> rows.put(row[0], row[1]));
        table.load(Bytes.utf8(parts[1]));
        at = saved.at();
        return at;
    }

    @Override
    public void initialize(AppliedState first) {
        at = first;
    }

    @Override
    public Long stage(Command command, ApplyContext context) {
        return table.apply(command.data(), context);
    }

    @Override
    public void onTimer(String key, ApplyContext context) {
        table.onTimer(key, context);
    }

    @Override
    public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
        putRows.forEach((key, value) -> rows.put(hex(key), hex(value)));
        deletedRows.forEach(key -> rows.remove(hex(key)));
        at = new AppliedState(last, at.confState());
    }

    private static String hex(Bytes bytes) {
        return HEX.formatHex(bytes.toByteArray());
    }

    @Override
    public void readSessionRows(BiConsumer<Bytes, Bytes> reader) {
        rows.forEach((key, value) -> reader.accept(Bytes.wrap(HEX.parseHex(key)),
                Bytes.wrap(HEX.parseHex(value))));
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        at = new AppliedState(id, result);
    }

    @Override
    public boolean isComparable() {
        return true;
    }

    @Override
    public StateSnapshot snapshot() {
        Saved now = new Saved(at,
                rows.entrySet().stream().map(row -> row.getKey() + "=" + row.getValue())
                        .collect(Collectors.joining("\n", "", ";" + table.save().toUtf8())));
        return new StateSnapshot() {
            @Override
            public AppliedState at() {
                return now.at();
            }

            @Override
            public void persist() {
                storage.updateAndGet(old -> old.at().index() > now.at().index() ? old : now);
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
        recover();
    }
}
