// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.Entry;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.loops.GuardedMachine;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Exports a group that a failure has stopped. A state in memory may have half of a command, so the last snapshot file takes its place. The
 * caller holds the group's lock, and the group is at rest. Blocks.
 */
record FailedExport(OpenHost host, RunningNode<?> node, ExportFile file,
        BooleanSupplier isClosing) {

    private static final long PAGE_BYTES = 4 << 20;

    GroupExport write() throws IOException {
        StoredGroup stored = host.writer.stored(node.group().id());
        StateMachine<?> machine = new GuardedMachine<>(node.machine());
        SnapshotMark mark = stored.mark();
        if (machine.isPersistent() && machine.recover().index() >= Math.max(1, mark.index())) {
            try (StateSnapshot state = machine.snapshot()) {
                return write(stored, state.at(), state);
            }
        }
        SnapshotFile newest = host.snapshots.store().newest(stored.group()).orElse(null);
        if (newest != null && newest.id().index() >= mark.index()) {
            try (InputStream in = newest.open()) {
                return write(stored, new AppliedState(newest.id(), newest.confState()),
                        in::transferTo);
            }
        }
        if (machine.isPersistent() || !Generations.isEmptyStart(mark.id())) {
            throw new IllegalStateException("member " + Long.toHexString(host.settings.memberId())
                    + " cannot export group " + stored.group() + ": it has no state");
        }
        return write(stored, new AppliedState(mark.id(), mark.confState()), ignored -> {});
    }

    private GroupExport write(StoredGroup stored, AppliedState base, StateWriter state)
            throws IOException {
        List<Entry> entries = new ArrayList<>();
        long first = Math.max(base.index(), stored.mark().index() + 1);
        while (first + entries.size() <= stored.lastIndex()) {
            entries.addAll(stored.read(first + entries.size(), PAGE_BYTES));
        }
        // Entries of an earlier term belong to a log that a snapshot has replaced.
        boolean isReplaced = !entries.isEmpty() && entries.getFirst().term() < base.last().term();
        LogTail tail = LogTail.after(base, isReplaced ? List.of() : entries)
                .skipping(node.group().config(), node.gossip().skipped()::standIn);
        file.write(new ExportFile.Head(host.settings.clusterId(), stored.group(), tail), state,
                isClosing);
        return tail.summary(node.status().commit());
    }
}
