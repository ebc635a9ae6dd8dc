// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.util.concurrent.Executor;

/** The snapshot files of all groups of a host: streams in a {@link SnapshotStore}, and {@link FileSets} beside them. Immutable. */
public record SnapshotDirectory(SnapshotStore store, Disk disk, long clusterId, Executor fileWork) {
    FileSets sets(long group, long firstNumber) {
        return new FileSets(disk, store.directory(), clusterId, group, fileWork, firstNumber);
    }

    /** Deletes all snapshots of a group that does not run, durably. Blocks. */
    public void deleteAll(long group) throws IOException {
        sets(group, 0).deleteAll();
        store.deleteGroup(group);
    }
}
