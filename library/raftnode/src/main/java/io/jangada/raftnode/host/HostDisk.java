// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.Network;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raft.storage.SnapshotSource;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.snapshots.SaveWatch;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.raftnode.snapshots.SnapshotSlots;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.HistoryFile;
import io.jangada.raftnode.storage.FairScheduler;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.raftnode.storage.LogMemory;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.Wal;
import java.io.IOException;

/** The log, its memory and the files that all groups of a host share. Thread-safe. */
record HostDisk(WalWriter writer, FairScheduler scheduler, SlabPool slabs, LogMemory logMemory,
        Snapshots.Shared snapshots, BindingsFile bindings, HistoryFile histories) {

    /** The memory that the host keeps from compacted logs, to reuse it for growing ones. */
    private static final long SLAB_BYTES_MAX = Math.min(64 << 20,
            Runtime.getRuntime().maxMemory() / 16);

    /** The memory for the logs of all groups. */
    private static final long LOGS_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    static HostDisk open(HostSettings from, HostLoops loops, Network network, Wal wal,
            SnapshotStore store) throws IOException {
        var directory = new SnapshotDirectory(store, from.disk(), from.clusterId(),
                loops.fileWork());
        return new HostDisk(
                new WalWriter(wal, loops.wal(), loops.instruments(), from.logDiskBytesMax()),
                new FairScheduler(loops.node(), loops.fileWork(), network::isCongested,
                        from.applyThreads()),
                new SlabPool(SLAB_BYTES_MAX), new LogMemory(LOGS_BYTES_MAX),
                new Snapshots.Shared(directory, new SnapshotSlots(loops.node(), loops.clock()),
                        new SaveWatch(directory), network, loops.node(), from.loops().background()),
                new BindingsFile(from.disk(), from.walDirectory(), from.identity()),
                new HistoryFile(from.disk(), from.walDirectory(), from.identity()));
    }

    /** The storage from which the core of a group reads. */
    GroupStorage newStorage(GroupConfig config, SnapshotSource source) {
        return new GroupStorage(source, slabs, config.limits().logBytesMax(), logMemory,
                scheduler.newFlow());
    }
}
