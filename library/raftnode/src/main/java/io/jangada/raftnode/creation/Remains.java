// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The files of groups that have no log on this host. They may be the last copy, so only the application gives them up. Immutable. The
 * methods block.
 *
 * <p>An earlier release <em>dropped</em> a log that it could not read. It left the tombstone of a discarded group, the snapshots, and the
 * readable entries in {@code damaged/GROUP-INDEX.entries}.
 */
public record Remains(SnapshotDirectory snapshots) {
    private static final Logger LOGGER = System.getLogger(Remains.class.getName());

    public boolean isDropped(StoredGroup stored) throws IOException {
        return Tombstone.of(stored) == Tombstone.DISCARDED
                && (snapshots.store().hasBefore(stored.group(), Long.MAX_VALUE)
                        || snapshots.store().newestBroken(stored.group()).isPresent()
                        || !savedEntries(stored.group()).isEmpty());
    }

    /**
     * Whether a snapshot shows that {@code generation} or a later one has run here. An interrupted creation leaves only a first state.
     *
     * @throws IllegalArgumentException if an earlier generation has left data
     */
    boolean showRunOf(StoredGroup stored, int generation) throws IOException {
        return have(stored, generation, Generations::isPastStart);
    }

    /** As {@link #showRunOf}, but a recovery's first state counts too: it has all data of the generation before it. */
    boolean haveDataOf(StoredGroup stored, int generation) throws IOException {
        return have(stored, generation, Remains::hasData);
    }

    private boolean have(StoredGroup stored, int generation, Predicate<EntryId> counts)
            throws IOException {
        Optional<EntryId> saved = snapshots.lastSave(stored).filter(counts);
        Optional<EntryId> reached = snapshotIds(stored.group()).stream().filter(counts).findFirst()
                .or(() -> saved);
        if (isDropped(stored)
                || reached.filter(id -> Generations.of(id.term()) < generation).isPresent()) {
            throw inTheWay(stored.group());
        }
        return reached.isPresent();
    }

    /** The positions of the newest intact snapshot file, and of the newest corrupt one. Either shows how far the group has run. */
    public List<EntryId> snapshotIds(long group) throws IOException {
        Optional<EntryId> intact = snapshots.store().newest(group).map(SnapshotFile::id);
        return Stream.concat(intact.stream(), snapshots.store().newestBroken(group).stream())
                .toList();
    }

    /**
     * Whether the group has data here, but only in corrupt snapshots. An intact initial state makes up for a corrupt one, but not for
     * corrupt commands.
     */
    boolean areOnlyCorrupt(StoredGroup stored) throws IOException {
        long group = stored.group();
        Optional<EntryId> intact = snapshots.store().newest(group).map(SnapshotFile::id);
        Optional<EntryId> corrupt = snapshots.store().newestBroken(group);
        Predicate<EntryId> counts = corrupt.filter(Remains::hasData).isPresent()
                ? Remains::hasData
                : id -> !Generations.isEmptyStart(id);
        return corrupt.filter(counts).isPresent() && intact.filter(counts).isEmpty()
                && snapshots.lastSave(stored).filter(counts).isEmpty();
    }

    /* Whether a snapshot at this position holds commands that the group has committed. */
    private static boolean hasData(EntryId state) {
        return Generations.isPastStart(state) || Generations.isRecovered(state.term());
    }

    public static IllegalArgumentException inTheWay(long group) {
        return new IllegalArgumentException("this host has no log of group " + group
                + ", but still has its snapshots or other files, which may be the last copy of its data: use a"
                + " different group number,"
                + " or back up the host's directory and then destroy the group");
    }

    /** Sets all snapshots of {@code group} aside, durably. An interrupted call may have left them, but so may a log that is lost. */
    void setAside(long group) throws IOException {
        SetAside.Folder folder = snapshots.setAside().newFolder(group, SetAside.Reason.LEFTOVER);
        if (snapshots.moveAll(folder)) {
            LOGGER.log(Level.WARNING, folder.announce("the snapshots of a group without a log"));
        }
        snapshots.deleteAll(group); // Only unfinished streams are left.
    }

    /** Deletes the snapshots and the saved entries of {@code group}, durably. */
    void delete(long group) throws IOException {
        snapshots.deleteAll(group);
        for (Path file : savedEntries(group)) {
            snapshots.disk().delete(file);
            snapshots.disk().syncDirectory(directory());
        }
    }

    private List<Path> savedEntries(long group) throws IOException {
        return snapshots.disk().list(directory()).stream()
                .filter(name -> name.matches(group + "-\\d+\\" + HostFile.DROPPED_ENTRIES.suffix()))
                .map(directory()::resolve)
                .toList();
    }

    private Path directory() {
        return HostFile.DAMAGED.beside(snapshots.store().directory());
    }
}
