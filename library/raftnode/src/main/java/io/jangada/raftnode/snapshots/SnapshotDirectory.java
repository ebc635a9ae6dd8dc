// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.files.GenerationFile;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The snapshot files of all groups of a host: streams in a {@link SnapshotStore}, and {@link FileSets} and {@link Saves} beside them. Immutable. */
public record SnapshotDirectory(SnapshotStore store, Disk disk, long clusterId, Executor fileWork) {

    private FileSets sets(long group, HostFile kind, long firstNumber, @Nullable Saves saves) {
        return new FileSets(disk, root(group, kind), clusterId, group, fileWork, firstNumber,
                saves);
    }

    private Path root(long group, HostFile kind) {
        return store.directory().resolve(HexFormat.of().toHexDigits(group) + kind.suffix());
    }

    /** Gives the {@code DirectoryStateMachine} in {@code machine} its saves, before it recovers. Returns null if there is none. */
    public @Nullable WorkingState<?> maybeAttach(StoredGroup log, StateMachine<?> machine,
            RandomGenerator random) {
        WorkingState<?> state = WorkingState.in(machine).orElse(null);
        if (state == null) {
            return null;
        }
        Saves saves = new Saves(
                sets(log.group(), HostFile.SAVES, random.nextInt(Integer.MAX_VALUE), null), log,
                setAside());
        state.attach(saves);
        return state;
    }

    /** The record of a group's first state. It lies among the saves, so each release deletes it with the group. */
    public FirstStateFile firstState(long group) {
        return new FirstStateFile(
                GenerationFile.firstState(disk, root(group, HostFile.SAVES), group));
    }

    /** The marks of unfinished restores. Like the {@link #firstState}, they lie among the saves. */
    public RestoreMarks restoreMarks(long group) {
        return new RestoreMarks(disk, root(group, HostFile.SAVES), fileWork);
    }

    /** The position of the last save of a group that does not run. Blocks. */
    public Optional<EntryId> lastSave(StoredGroup log) throws IOException {
        return new Saves(sets(log.group(), HostFile.SAVES, 0, null), log, setAside())
                .storedPosition()
                .map(AppliedState::last);
    }

    /**
     * The file sets of a group that starts; null if its state machine has only streams.
     *
     * @throws IllegalArgumentException if the state machine has file snapshots, but no storage
     */
    public @Nullable FileSets setsFor(long group, StateMachine<?> machine, @Nullable Saves saves,
            RandomGenerator random) {
        if (!machine.hasFileSnapshots()) {
            return null;
        }
        if (!machine.isPersistent()) {
            throw new IllegalArgumentException("the state machine of group " + group
                    + " returns true from hasFileSnapshots, so isPersistent must return true too");
        }
        return sets(group, HostFile.TRANSFERS, random.nextLong(), saves);
    }

    /** The place for files that may be the last copy of some data. */
    public SetAside setAside() {
        return SetAside.in(disk, store.directory());
    }

    /**
     * Moves all snapshots of a group into {@code folder}, also corrupt and unfinished ones, durably. After a crash, some may have stayed.
     * Nothing may use or write them meanwhile. Returns whether there were any. Blocks.
     */
    public boolean moveAll(SetAside.Folder folder) throws IOException {
        long group = folder.group();
        boolean hasMoved = false;
        for (HostFile kind : List.of(HostFile.SAVES, HostFile.TRANSFERS)) {
            FileSets sets = sets(group, kind, 0, null);
            if (!sets.isEmpty()) {
                folder.move(sets.root);
                hasMoved = true;
            }
        }
        for (SnapshotStore.Listed file : store.list(group)) {
            move(file, folder);
            hasMoved = true;
        }
        return hasMoved;
    }

    /** Moves one stream into {@code folder}, durably. Blocks. */
    public void move(SnapshotStore.Listed file, SetAside.Folder folder) throws IOException {
        if (disk.exists(file.path())) {
            folder.move(file.path());
        }
        store.forget(file);
    }

    /** Deletes all snapshots of a group that does not run, durably. Blocks. */
    public void deleteAll(long group) throws IOException {
        sets(group, HostFile.SAVES, 0, null).deleteAll();
        sets(group, HostFile.TRANSFERS, 0, null).deleteAll();
        store.deleteGroup(group);
    }
}
