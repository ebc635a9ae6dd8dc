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
     */
    record Table(EntryId own, Map<Long, Binding> byMember) {
        static final Table EMPTY = new Table(EntryId.ZERO, Map.of());

        Table {
            byMember = Map.copyOf(byMember);
        }

        void write(FieldWriter out) {
            out.entryId(own).map(byMember, one -> one.write(out));
        }

        static Table read(FieldReader in) {
            return new Table(in.entryId(), in.map(Binding.COUNT_MAX, () -> Binding.read(in)));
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

    void put(long group, Table table) {
        tables.compute(group, (id, before) -> table.equals(Table.EMPTY) ? null : table);
    }

    /** Drops the bindings of a destroyed group, durably. Blocks if it had some. */
    public void delete(long group) throws IOException {
        tables.remove(group);
        save(group);
    }

    /** Makes the table of {@code group} durable. Blocks if it has changed. Each attempt writes a new file, so none repeats a failed fsync. */
    void save(long group) throws IOException {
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

    boolean isSaved(long group) {
        return get(group).equals(saved.getOrDefault(group, Table.EMPTY));
    }
}
