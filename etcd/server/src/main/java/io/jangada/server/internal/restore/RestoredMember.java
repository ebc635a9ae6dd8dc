// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.HistoryImport;
import io.jangada.mvcc.MvccStore;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.internal.apply.RestoredCluster;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import java.io.IOException;
import java.util.List;

/**
 * The state and the log with which each member of a restored cluster begins. Immutable.
 *
 * @param members of the new cluster; all are voters
 */
public record RestoredMember(List<Member> members) {
    /** The entry before the first one in the log. */
    public static final EntryId BEGINNING = new EntryId(1, 1_000);

    /** Copies the list. */
    public RestoredMember {
        members = List.copyOf(members);
    }

    /** Fills the empty {@code store} from {@code file}. */
    public void writeState(MvccStore store, SnapshotFile file, RevisionBump bump)
            throws IOException {
        HistoryImport into = store.importHistory();
        RestoredCluster.write(into, new AppliedState(BEGINNING, voters()), members);
        file.restore(into, bump);
    }

    /** Begins the empty log of {@code group}, and forces it. */
    public void writeLog(Wal wal, long group) throws IOException {
        wal.mark(group, new SnapshotMark(BEGINNING, voters()));
        wal.append(group, new HardState(BEGINNING.term(), 0, BEGINNING.index()), List.of());
        wal.force();
    }

    private ConfState voters() {
        return ConfState.ofVoters(members.stream().map(Member::getID).sorted().toList());
    }
}
