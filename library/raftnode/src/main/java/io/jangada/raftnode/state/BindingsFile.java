// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.files.TableFile;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Stores the {@link Bindings} of all groups. A host that has seen no repair has no file. Thread-safe, like its {@link TableFile}. */
public final class BindingsFile {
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

    private final TableFile<Table> file;

    /** Reads the file. Blocks. */
    public BindingsFile(Disk disk, Path directory, WalIdentity owner) throws IOException {
        file = new TableFile<>(HostFile.BINDINGS.file(disk, directory), owner, Table::read,
                Table::write);
    }

    Table get(long group) {
        return file.rows().getOrDefault(group, Table.EMPTY);
    }

    /** Returns the new table. */
    Table put(long group, EntryId own, Map<Long, Binding> byMember) {
        return update(group, before -> new Table(own, byMember, before.isStray()));
    }

    void clearStrayMark(long group) {
        update(group, before -> new Table(before.own(), before.byMember(), false));
    }

    private Table update(long group, UnaryOperator<Table> change) {
        file.rows().compute(group, (_, before) -> {
            Table next = change.apply(before == null ? Table.EMPTY : before);
            return next.equals(Table.EMPTY) ? null : next;
        });
        return get(group);
    }

    /** Drops the bindings of a destroyed group, durably. Blocks if it had some. */
    public void delete(long group) throws IOException {
        file.rows().remove(group);
        try {
            save(group);
        } catch (DiskFullException noRoom) {
            // An operator destroys groups to get room. The record of a move binds nobody, so it may wait for the next save.
            Table left = file.saved().getOrDefault(group, Table.EMPTY);
            if (left.own().index() != 0 || !left.byMember().isEmpty() || left.isStray()) {
                throw noRoom;
            }
        }
    }

    /** Makes the table of {@code group} durable. Blocks if it has changed. */
    public void save(long group) throws IOException {
        file.save(group);
    }

    public boolean isSaved(long group) {
        return file.isSaved(group);
    }
}
