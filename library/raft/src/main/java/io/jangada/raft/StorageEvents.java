// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Entry;
import io.jangada.raft.tracker.Progress;
import java.util.List;

/**
 * Handles the events of this member's log writer and state machine, and detects a stalled log
 * writer. Belongs to the core's thread.
 */
final class StorageEvents {
    private final Raft raft;
    private long ownMatchAtLastCheck;
    private boolean owedAtLastCheck;
    private boolean stalled;

    StorageEvents(Raft raft) {
        this.raft = raft;
    }

    /**
     * Marks entries and snapshots as stable. An acknowledgement of an earlier term marks no
     * entries: its last entry may have been overwritten and written again since, and that write may
     * be unfinished. An acknowledgement of this term will follow. For a snapshot, the index
     * suffices, because committed entries do not change.
     */
    void handleAppended(LocalEvent.StorageAppended appended) {
        stalled = false;
        RaftLog log = raft.log();
        if (appended.last().index() != 0) {
            if (appended.term() < raft.term()) {
                raft.tracer().staleAppendIgnored(raft.term(), appended.term());
            } else {
                log.unstable().stableTo(appended.last());
            }
        }
        if (appended.snapshot().index() != 0) {
            log.unstable().stableSnapshotTo(appended.snapshot().index());
            log.appliedTo(Math.max(appended.snapshot().index(), log.applied()), 0);
            raft.membership().maybeLeaveJoint(log.applied());
        }
    }

    void handleApplied(List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        raft.log().entriesAppliedTo(entries.getLast().index(), Entry.encodedBytes(entries));
        raft.membership().maybeLeaveJoint(raft.log().applied());
        if (raft.role() instanceof Leader leading) {
            leading.proposals().release(entries);
        }
    }

    /**
     * Checks the log writer of a leader, once per election timeout. It is stalled if the other
     * members have committed entries that it still has to write, and it has acknowledged nothing
     * since the last check. Such a leader seems alive, but can neither apply nor answer, so a
     * member with a working disk should lead.
     */
    boolean checkStalled() {
        Progress own = raft.progress(raft.id());
        boolean owes = own != null && own.match() < raft.log().committed();
        long match = own == null ? 0 : own.match();
        stalled = owes && owedAtLastCheck && match == ownMatchAtLastCheck;
        owedAtLastCheck = owes;
        ownMatchAtLastCheck = match;
        return stalled;
    }

    /** Whether the log writer is stalled. While it is, this member does not campaign. */
    boolean isStalled() {
        return stalled;
    }
}
