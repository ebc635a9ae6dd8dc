// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.storage.MirroredFile;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Stores the {@link Bindings} of all groups, so that many repairs share an fsync. A host that has seen no repair has no file.
 * Thread-safe: a concurrent map, and a lock while it writes.
 */
public final class BindingsFile {
    /** The name of the file, in the log's directory. */
    public static final String NAME = "bindings";
    /** One bad sector must not damage both copies. */
    private static final int SECTOR_BYTES = 4_096;

    /**
     * The bindings of one group.
     *
     * @param own the term and the ID with which a leader has bound the log on this disk; zero if none has. Release 0.7.0 also
     *     records a move here, with the ID 0
     * @param isStray see {@link Bindings#isStray}
     */
    record Table(EntryId own, Map<Long, Binding> byMember, boolean isStray) {

        static final Table EMPTY = new Table(EntryId.ZERO, Map.of(), false);

        Table {
            byMember = Map.copyOf(byMember);
        }

        void write(FieldWriter out) {
            out.entryId(own).map(byMember, one -> one.write(out)).flag(isStray).flag(false);
        }

        static Table read(FieldReader in) {
            EntryId own = in.entryId();
            Map<Long, Binding> byMember = in.map(Binding.COUNT_MAX, () -> Binding.read(in));
            boolean isStray = in.flag();
            var _ = in.flag(); // Earlier releases marked the log of an only voter that had continued after a loss.
            return new Table(own, byMember, isStray);
        }
    }

    private final MirroredFile file;
    private final Map<Long, Table> tables;
    /** The content of the file. Written under the lock, read by any thread. */
    private volatile Map<Long, Table> saved;

    /** Reads the file. Blocks. */
    public BindingsFile(Disk disk, Path directory, WalIdentity owner) throws IOException {
        file = new MirroredFile(disk, directory, NAME, owner, SECTOR_BYTES);
        saved = file.read(Table::read,
                "this host cannot tell which of its peers were replaced. First make sure"
                        + " that the old process or disk of a replaced peer cannot come back into the cluster. Then move"
                        + " the file away, so that the host can start without it");
        tables = new ConcurrentHashMap<>(saved);
    }

    Table get(long group) {
        return tables.getOrDefault(group, Table.EMPTY);
    }

    /** Returns the new table. */
    Table put(long group, EntryId own, Map<Long, Binding> byMember) {
        return update(group, before -> new Table(own, byMember, before.isStray()));
    }

    void clearStrayMark(long group) {
        update(group, before -> new Table(before.own(), before.byMember(), false));
    }

    private Table update(long group, UnaryOperator<Table> change) {
        tables.compute(group, (_, before) -> {
            Table next = change.apply(before == null ? Table.EMPTY : before);
            return next.equals(Table.EMPTY) ? null : next;
        });
        return get(group);
    }

    /** Drops the bindings of a destroyed group, durably. Blocks if it had some. */
    public void delete(long group) throws IOException {
        tables.remove(group);
        try {
            save(group);
        } catch (DiskFullException noRoom) {
            // An operator destroys groups to get room. The record of a move binds nobody, so it may wait for the next save.
            Table left = saved.getOrDefault(group, Table.EMPTY);
            if (left.own().index() != 0 || !left.byMember().isEmpty() || left.isStray()) {
                throw noRoom;
            }
        }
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
