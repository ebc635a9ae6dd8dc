// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.export;

import io.jangada.raft.model.Entry;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** Exports a group that a failure has stopped, from its files. The caller holds the group's lock. The methods block. */
public record FailedExport(ExportTarget target, GroupData data, StateMachine<?> unguarded,
        long commit) {

    private static final long PAGE_BYTES = 4 << 20;

    /** A state in memory may have half of a command, so the last snapshot file takes its place. */
    public GroupExport write() throws IOException {
        StoredGroup stored = data.stored(target.group().id());
        StateMachine<?> machine = new GuardedMachine<>(unguarded);
        SnapshotMark mark = stored.mark();
        if (machine.isPersistent() && machine.recover().index() >= Math.max(1, mark.index())) {
            try (StateSnapshot state = machine.snapshot()) {
                return writeStored(stored, state.at(), state);
            }
        }
        SnapshotFile newest = data.snapshots().store().newest(stored.group()).orElse(null);
        if (newest != null && newest.id().index() >= mark.index()) {
            try (InputStream in = newest.open()) {
                return writeStored(stored, new AppliedState(newest.id(), newest.confState()),
                        in::transferTo);
            }
        }
        if (machine.isPersistent() || !Generations.isEmptyStart(mark.id())) {
            throw target.refusal(
                    "the member has no stored state; export on a member that has the group's data");
        }
        return writeStored(stored, new AppliedState(mark.id(), mark.confState()), _ -> {});
    }

    private GroupExport writeStored(StoredGroup stored, AppliedState base, StateWriter state)
            throws IOException {
        List<Entry> entries = new ArrayList<>();
        long first = Math.max(base.index(), stored.mark().index() + 1);
        while (first + entries.size() <= stored.lastIndex()) {
            entries.addAll(stored.read(first + entries.size(), PAGE_BYTES));
        }
        // Entries of an earlier term belong to a log that a snapshot has replaced.
        boolean isReplaced = !entries.isEmpty() && entries.getFirst().term() < base.last().term();
        return target.summary(target.write(LogTail.after(base, isReplaced ? List.of() : entries),
                state, data.closing()), commit);
    }
}
