// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.log.GroupRecovery;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.log.TailEnd;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The files of a host that does not run. Immutable.
 *
 * @param walDirectory only read; the caller keeps the host from starting
 * @param snapshotDirectory opened as at a start, which deletes incomplete files and renames damaged ones
 */
public record StoppedHost(Disk disk, WalIdentity identity, Path walDirectory,
        Path snapshotDirectory) {

    /** Whether this member was the only voter of one of its groups. Then no peer can replace a damaged log. Changes nothing. */
    public boolean isOnlyVoter() throws IOException {
        return AddressFile.anyOfOnlyVoter(disk, AddressFile.directoryBeside(snapshotDirectory));
    }

    /**
     * Reads the whole log, and changes nothing.
     *
     * @return whether it has an entry of {@code group}
     * @throws IOException as {@link Wal#open}
     */
    public boolean hasLog(long group) throws IOException {
        return !disk.list(walDirectory).isEmpty() && Wal
                .readLazily(disk, walDirectory, WalConfig.DEFAULT, identity, group).lastIndex() > 0;
    }

    /**
     * Recovers {@code machine} as a start would, and then applies the rest of the group's log, {@linkplain LogTail committed or not}. Works
     * on the caller's thread. Afterwards the machine's state must never run in the old group again, which may replace those entries.
     *
     * @return its last entry has index 0 if the member has nothing of the group
     * @throws IOException if the disk fails, the log is damaged, or state and log do not fit together
     */
    public GroupExport applyWholeLog(long group, StateMachine<?> machine) throws IOException {
        GroupConfig config = GroupConfig.builder(group, GroupStart.JOIN,
                List.of(new Member(identity.memberId(), List.of()))).build();
        StoredGroup stored = Wal.readLazily(disk, walDirectory, WalConfig.DEFAULT, identity, group);
        GroupRecovery.Recovered recovered;
        try (SnapshotStore snapshots = SnapshotStore.open(disk, snapshotDirectory, identity, 1)) {
            recovered = GroupRecovery.stopped(config, machine, snapshots,
                    (resets, mark, hardState) -> {}, stored);
        }
        TailEnd end = TailEnd.read(recovered, stored, page -> page.applyTo(machine, config));
        return new GroupExport(end.state().last(), end.uncommittedCount());
    }
}
