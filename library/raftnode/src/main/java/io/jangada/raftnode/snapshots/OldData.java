// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets the data of a group aside, before a repair or a repeated restore replaces it. The {@linkplain SetAside folder} is the directory of a host that has only
 * this group, so the usual tools read it:
 *
 * <pre>
 * wal/        a copy of the group's log, because the host's WAL has other groups too
 * snap/       the snapshots and saves; for a state machine with its own storage, a new snapshot of that storage
 * transfers/  the earlier snapshots of such a state machine
 * state/      a save of a DirectoryState that this start has not loaded; otherwise its last save and the log have all its data
 * </pre>
 *
 * The copies come first, in a draft that gets the folder's name when it is durable. So a full disk or a crash leaves no incomplete folder,
 * and no file moves before the copies are complete. Immutable.
 *
 * @param working null unless the state is a {@code DirectoryState}
 * @param isStopped whether to give up; thread-safe
 */
public record OldData(SnapshotDirectory directory, StoredGroup log, WalIdentity identity,
        WalConfig config, @Nullable WorkingState<?> working, BooleanSupplier isStopped) {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final long PAGE_BYTES = 4 << 20;
    private static final long SEGMENT_BYTES_MIN = 16 << 10;

    /** Writes copies into a draft. Returns false if the draft is not needed. */
    private interface Copies {
        boolean writeTo(Path draft) throws IOException;
    }

    /** Whether the application's data must stay in place, because it may never have belonged to a group. Any thread. */
    public boolean isHeld() {
        return working != null && working.hold()
                .filter(hold -> !hold.yieldsToLeader().getAsBoolean()).isPresent();
    }

    /**
     * Returns the new folder; empty if the member has nothing to keep. No snapshot may be in progress. With a {@code DirectoryState}, only
     * the state machine's thread may call this. Blocks.
     *
     * @param hasData false if the log and the snapshots are those of an empty group, or have only an initial state that a peer got too
     * @param state null unless the state machine has its own storage, with data
     * @throws DiskFullException if the copies would not leave room for the log of the other groups
     */
    public Optional<SetAside.Folder> setAside(boolean hasData, @Nullable StateSnapshot state)
            throws IOException {
        SetAside.Folder folder = directory.setAside().newFolder(log.group(),
                SetAside.Reason.REPAIR);
        boolean hasCopies = fill(folder, draft -> copyTo(draft, hasData, state));
        boolean hasMoved = hasData && moveSnapshots(folder, state == null ? "snap" : "transfers");
        return hasCopies || hasMoved ? Optional.of(folder) : Optional.empty();
    }

    /**
     * Copies only the state in the storage of {@code machine}, for a start that repeats a restore. If the restore keeps failing, one copy stays.
     * Blocks.
     *
     * @throws DiskFullException as {@link #setAside} does
     */
    void setAsideState(StateMachine<?> machine) throws IOException {
        SetAside aside = directory.setAside();
        Optional<SetAside.Folder> last = aside.list().reversed().stream()
                .filter(one -> one.group() == log.group()).findFirst();
        SetAside.Folder folder = aside.newFolder(log.group(), SetAside.Reason.REPLACED);
        try (StateSnapshot state = machine.snapshot()) {
            if (fill(folder, draft -> {
                SnapshotFile copy = copyState(state, draft.resolve("snap"));
                return last.isEmpty() || !hasEqual(last.get(), copy);
            })) {
                LOGGER.log(Level.WARNING,
                        folder.announce(
                                "the state machine's data, to repeat an interrupted restore"));
            }
        }
    }

    private boolean hasEqual(SetAside.Folder folder, SnapshotFile copy) throws IOException {
        Path snapshots = folder.path().resolve("snap");
        if (!disk().exists(snapshots.resolve(copy.path().getFileName()))) {
            return false;
        }
        try (SnapshotStore store = SnapshotStore.open(disk(), snapshots, identity, 1)) {
            return store.newest(log.group(), copy.id()::equals)
                    .filter(file -> file.contentId() == copy.contentId()).isPresent();
        }
    }

    /** Returns whether {@code folder} exists afterwards. */
    private boolean fill(SetAside.Folder folder, Copies copies) throws IOException {
        Path parent = directory.setAside().directory();
        Path draft = parent.resolve("draft-" + Long.toUnsignedString(log.group()));
        FileSets.deleteOrLog(disk(), draft); // Left by a crash.
        try {
            // A save may have no files, and a disk in memory has no empty directories.
            if (!copies.writeTo(draft) || disk().listDirectories(draft).isEmpty()) {
                return false;
            }
            disk().rename(draft, folder.path());
            disk().syncDirectory(parent);
            return true;
        } finally {
            FileSets.deleteOrLog(disk(), draft);
        }
    }

    private boolean copyTo(Path draft, boolean hasData, @Nullable StateSnapshot state)
            throws IOException {
        boolean hasLog = hasData && log.lastIndex() > 0;
        if (hasLog) {
            copyLog(draft.resolve("wal"));
        }
        if (state != null) {
            copyState(state, draft.resolve("snap"));
        }
        boolean hasFiles = working != null
                && working.maybeSaveUnloaded(save -> copySave(save, draft));
        return hasLog || state != null || hasFiles;
    }

    private void copyLog(Path target) throws IOException {
        long segmentBytes = Math.clamp(log.bytes() / 4, SEGMENT_BYTES_MIN,
                WalConfig.DEFAULT.segmentBytes());
        requireRoom(log.bytes() + 2 * segmentBytes);
        long last = LogMatching.lastIndex(log);
        try (Wal copy = Wal.openLazily(disk(), target, config.withSegmentBytes(segmentBytes),
                identity, Runnable::run)) {
            copy.mark(log.group(), log.mark());
            for (long next = log.mark().index() + 1; next <= last;) {
                checkRunning();
                List<Entry> page = log.read(next, PAGE_BYTES);
                copy.append(log.group(), HardState.EMPTY, page);
                copy.force();
                next = page.getLast().index() + 1;
            }
            copy.append(log.group(), log.hardState(), List.of());
            copy.force();
        }
    }

    private SnapshotFile copyState(StateSnapshot state, Path target) throws IOException {
        AppliedState at = state.at();
        try (SnapshotStore store = SnapshotStore.open(disk(), target, identity, 1);
                SnapshotWriter file = store.begin(log.group(), at.last(), at.confState(),
                        SnapshotStore.LOG_RESERVE_BYTES)) {
            state.writeTo(new FilterOutputStream(file) {
                @Override
                public void write(byte[] bytes, int from, int count) throws IOException {
                    checkRunning();
                    file.write(bytes, from, count);
                }
            });
            return file.commit();
        }
    }

    /* A copy, because the save may have links to files that the next load changes. */
    private void copySave(FileTree save, Path target) throws IOException {
        requireRoom(save.bytes(_ -> true));
        disk().createDirectories(target);
        save.copyTo(disk(), target, Set.of()).force();
        disk().syncDirectory(target);
    }

    private boolean moveSnapshots(SetAside.Folder folder, String name) throws IOException {
        checkRunning();
        if (working != null) {
            working.saves().giveUp();
        }
        return directory.moveAll(new SetAside.Folder(disk(), folder.path().resolve(name),
                folder.group(), folder.number(), folder.reason()));
    }

    private void requireRoom(long bytes) throws IOException {
        long neededBytes = bytes + SnapshotStore.LOG_RESERVE_BYTES;
        long freeBytes = directory.store().freeBytes();
        if (neededBytes > freeBytes) {
            throw new DiskFullException(SaveSpace.shortage("copy it", neededBytes, freeBytes));
        }
    }

    private void checkRunning() throws InterruptedIOException {
        if (isStopped.getAsBoolean()) {
            throw new InterruptedIOException("the group has stopped");
        }
    }

    private Disk disk() {
        return directory.disk();
    }
}
