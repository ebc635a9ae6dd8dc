// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the state that the {@link StartCheck} has chosen, and clears away the other snapshots. The methods block.
 *
 * @param unmatched the streams that do not belong to the log
 */
record StateLoader(long group, SnapshotDirectory directory, StateMachine<?> machine,
        @Nullable WorkingState<?> working, @Nullable FileSets transfers,
        List<SnapshotStore.Listed> unmatched) {

    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());

    /** Continues with the state machine's own state at {@code held}, or with the last save. */
    void keep(AppliedState held) throws IOException {
        setUnmatchedAside();
        if (working == null && held.index() > 0 && mayHaveEndedInRestore()) {
            try (StateSnapshot state = machine.snapshot()) {
                state.persist();
            }
        }
        if (transfers != null) {
            transfers.deleteAll(); // First, because the load needs the space.
        }
        if (working != null) {
            working.saves().open();
            working.saves().clearLeftovers(true);
            working.allowLoad();
        }
        recoverDirectoryState();
    }

    /* The new state may not be durable then, and this start deletes what a second restore would need. */
    private boolean mayHaveEndedInRestore() throws IOException {
        return directory.restoreMarks(group).exist()
                || (transfers != null && transfers.complete().findAny().isPresent());
    }

    /** A {@code DirectoryState} keeps such a snapshot only until it has a save of it. So a crash has interrupted this restore. */
    void restore(ReceivedSnapshot snapshot) throws IOException {
        setUnmatchedAside();
        if (working != null) {
            working.saves().open();
            working.saves().clearLeftovers(true);
        }
        recoverDirectoryState();
        snapshot.restoreInto(machine);
        if (transfers != null) {
            transfers.deleteAll();
        }
    }

    /** Begins with the empty state, or without a state if {@code first} is none. An incomplete save may have lost only its manifest. */
    void begin(AppliedState first) throws IOException {
        setUnmatchedAside();
        if (transfers != null) {
            transfers.deleteAll();
        }
        if (working != null) {
            working.saves().open();
            working.saves().clearLeftovers(false);
        }
        recoverDirectoryState();
        if (first.index() > 0) {
            machine.initialize(first);
        }
    }

    /** Leaves all files as they are, apart from unfinished transfers. The first new save will set the old ones aside. */
    void leave() throws IOException {
        if (transfers != null && transfers.complete().findAny().isEmpty()) {
            transfers.deleteAll();
        }
        if (working != null) {
            working.saves().openWithoutLast();
        }
        recoverDirectoryState();
    }

    /** Lets a state machine without data of its own show the last save, so that an export or a recovery can use it. */
    void showLastSave(WorkingState<?> state) throws IOException {
        state.saves().open();
        state.allowLoad();
        recoverDirectoryState();
    }

    /* The check has already called any other state machine. */
    private void recoverDirectoryState() throws IOException {
        if (working != null) {
            AppliedState _ = machine.recover();
        }
    }

    private void setUnmatchedAside() throws IOException {
        if (unmatched.isEmpty()) {
            return;
        }
        SetAside.Folder folder = directory.setAside().newFolder(group, SetAside.Reason.UNMATCHED);
        for (SnapshotStore.Listed file : unmatched) {
            directory.move(file, folder);
        }
        LOGGER.log(Level.WARNING, folder.announce("snapshots that the log does not continue"));
    }
}
