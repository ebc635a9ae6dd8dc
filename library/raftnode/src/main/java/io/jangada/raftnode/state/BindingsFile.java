// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.storage.MirroredFile;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Stores the {@link Bindings} of all groups, so that many repairs share an fsync. A host that has seen no repair has no file. Thread-safe:
 * a concurrent map, and a lock while it writes.
 */
public final class BindingsFile {
    /** The name of the file, in the log's directory. */
    public static final String NAME = "bindings";
    /** One bad sector must not damage both copies. */
    private static final int SECTOR_BYTES = 4_096;

    /**
     * The bindings of one group.
     *
     * @param own the entry that has bound this member to the log on this disk
     * @param isStray whether that log may stem from another history, so that no repair may bind it
     */
    record Table(EntryId own, Map<Long, Binding> byMember, boolean isStray) {

        static final Table EMPTY = new Table(EntryId.ZERO, Map.of(), false);

        Table {
            byMember = Map.copyOf(byMember);
        }

        void write(FieldWriter out) {
            out.entryId(own).map(byMember, one -> one.write(out)).flag(isStray);
        }

        static Table read(FieldReader in) {
            return new Table(in.entryId(), in.map(Binding.COUNT_MAX, () -> Binding.read(in)),
                    in.flag());
        }
    }

    private final MirroredFile file;
    private final Map<Long, Table> tables;
    /** The content of the file. Written under the lock, read by any thread. */
    private volatile Map<Long, Table> saved;

    /** Reads the file. Blocks. */
    public BindingsFile(Disk disk, Path directory, WalIdentity owner) throws IOException {
        file = new MirroredFile(disk, directory, NAME, owner, SECTOR_BYTES);
        saved = file.read(Table::read, "this host cannot tell which of its peers were replaced:"
                + " make sure that no replaced process or disk can return, and move the file away");
        tables = new ConcurrentHashMap<>(saved);
    }

    Table get(long group) {
        return tables.getOrDefault(group, Table.EMPTY);
    }

    /** Returns the new table. */
    Table put(long group, EntryId own, Map<Long, Binding> byMember) {
        return update(group, before -> new Table(own, byMember, before.isStray()));
    }

    /** See {@link Table#isStray}. */
    public boolean isStray(long group) {
        return get(group).isStray();
    }

    public void markStray(long group, boolean isStray) {
        update(group, before -> new Table(before.own(), before.byMember(), isStray));
    }

    private Table update(long group, UnaryOperator<Table> change) {
        tables.compute(group, (id, before) -> {
            Table next = change.apply(before == null ? Table.EMPTY : before);
            return next.equals(Table.EMPTY) ? null : next;
        });
        return get(group);
    }

    /** Drops the bindings of a destroyed group, durably. Blocks if it had some. */
    public void delete(long group) throws IOException {
        tables.remove(group);
        save(group);
    }

    /** Makes the table of {@code group} durable. Blocks if it has changed. Each attempt writes a new file, so none repeats a failed fsync. */
    public void save(long group) throws IOException {
        if (isSaved(group)) {
            return;
        }
        synchronized (this) {
            if (!isSaved(group)) {
                Map<Long, Table> all = new HashMap<>(tables);
                file.write(all, Table::write);
                saved = all;
            }
        }
    }

    public boolean isSaved(long group) {
        return get(group).equals(saved.getOrDefault(group, Table.EMPTY));
    }
}
