// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.BindingsFile.Doubt;
import io.jangada.wal.StoredGroup;
import java.util.List;

/**
 * Keeps the proof of a host's first loss for the groups that it spares. An only voter continues after a loss that outsiders prove, because
 * nobody could repair it. But the lost disk may have had other members in that group, which are away. When one returns that this log
 * does not name, the log becomes {@linkplain StrayLogs stray}, however often the member has restarted. Belongs to the node loop.
 */
record SparedLogs(StrayLogs strays, Witnesses witnesses) {

    /**
     * Marks the logs that the loss which is being recorded spares. A later loss marks none: its witness may be a former member that knows
     * an earlier disk.
     *
     * @return whether the marks are durable
     */
    boolean mark() {
        if (!strays.file().saved().lostRuns.isEmpty()) {
            return true;
        }
        return strays.mark(strays.stored().get().stream().filter(this::isSpared)
                .map(StoredGroup::group).toList(), Doubt.SPARED);
    }

    /* A stored group may have grown since its snapshot. It then gets a loss, and its repair clears the mark. */
    private boolean isSpared(StoredGroup log) {
        long id = log.group();
        ReportedGroup group = strays.groups().get(id);
        return strays.scope().covers(id) && !strays.file().has(id)
                && strays.bindings().doubt(id) != Doubt.STRAY
                && (group == null
                        ? log.mark().confState().voters()
                                .equals(List.of(strays.file().saved().identity.memberId()))
                        : group.votingRight().isAlone());
    }

    /** Takes the term and the commit index that {@code peer} has in {@code group}. */
    void peerHas(long peer, ReportedGroup group, EntryId log) {
        long id = group.id();
        if (strays.bindings().doubt(id) != Doubt.SPARED || !witnesses.knewLostRun(peer)) {
            return;
        }
        boolean hasCurrentMembers = group.votingRight().isAlone()
                || group.status().servedTerm() != 0;
        boolean mayHaveJoined = group.members().contains(peer)
                || group.repair().bindings().has(peer);
        if (hasCurrentMembers && !mayHaveJoined && Generations.isPastStart(log)
                && group.fence().isOwn(log)
                && !Generations.isRecoveredAfter(group.status().term(), log.index())) {
            strays.mark(List.of(id), Doubt.STRAY);
            group.votingRight()
                    .lost(("peer %x has log entries of the group, and reports that this member used to run on a"
                            + " different data directory").formatted(peer));
        }
    }
}
