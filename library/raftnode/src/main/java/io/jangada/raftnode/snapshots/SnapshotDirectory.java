// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.StateMachine;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The snapshot files of all groups of a host: streams in a {@link SnapshotStore}, and {@link FileSets} beside them. Immutable. */
public record SnapshotDirectory(SnapshotStore store, Disk disk, long clusterId, Executor fileWork) {
    FileSets sets(long group, long firstNumber) {
        return new FileSets(disk, store.directory(), clusterId, group, fileWork, firstNumber);
    }

    /**
     * The file sets of a group that starts; null if its state machine has only streams.
     *
     * @throws IllegalArgumentException if the state machine has file snapshots, but no storage
     */
    public @Nullable FileSets setsFor(long group, StateMachine<?> machine, RandomGenerator random) {
        if (!machine.hasFileSnapshots()) {
            return null;
        }
        if (!machine.isPersistent()) {
            throw new IllegalArgumentException("the state machine of group " + group
                    + " has file snapshots, so isPersistent must return true");
        }
        return sets(group, random.nextLong());
    }

    /** Deletes all snapshots of a group that does not run, durably. Blocks. */
    public void deleteAll(long group) throws IOException {
        sets(group, 0).deleteAll();
        store.deleteGroup(group);
    }
}
