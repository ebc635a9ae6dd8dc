// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.BindingsFile.Doubt;
import io.jangada.wal.StoredGroup;
import java.util.List;

/**
 * Keeps the proof of a host's first loss for the groups that it spares. An only voter continues after a loss that outsiders prove, because
 * nobody could repair it. A group whose voters have all met this directory gets an ordinary repair. But the lost disk may have had other
 * members in such a group, which are away. When one returns that this log does not name, the log becomes {@linkplain StrayLogs stray},
 * however often the member has restarted or been repaired. Belongs to the node loop, unless a method says otherwise.
 */
record SparedLogs(StrayLogs strays, Witnesses witnesses) {

    /**
     * Marks the only voter's logs for the loss that is being recorded. A later loss marks none: its witness may be a former member that knows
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

    /* A stored group may have grown since its snapshot. It then gets a loss too. */
    private boolean isSpared(StoredGroup log) {
        long id = log.group();
        Recovery group = strays.groups().get(id);
        return strays.scope().covers(id) && !strays.file().has(id)
                && strays.bindings().doubt(id) != Doubt.STRAY
                && (group == null
                        ? log.mark().confState().voters()
                                .equals(List.of(strays.file().saved().identity.memberId()))
                        : group.votingRight().isAlone());
    }

    /** Takes the term and the commit index that {@code peer} has in {@code group}. A follower's list may lack a peer that has just joined. */
    void peerHas(long peer, Recovery group, EntryId log) {
        if (group.votingRight().isAlone() || group.status().servedTerm() != 0) {
            peerWasMember(peer, group, log);
        }
    }

    /** Whether {@code peer} knew the lost disk, and the spared log of {@code group} does not name it. Any thread. */
    boolean isOutsider(long peer, Recovery group) {
        return strays.bindings().doubt(group.id()) == Doubt.SPARED && witnesses.knewLostRun(peer)
                && !group.members().contains(peer) && !group.bindings().has(peer);
    }

    /** Takes a position in {@code group} from a peer that has not just joined: it remembers an earlier run's promise, or it leads or campaigns. */
    void peerWasMember(long peer, Recovery group, EntryId log) {
        if (isOutsider(peer, group) && Generations.isPastStart(log) && group.isOwn(log)
                && !Generations.isRecoveredAfter(group.status().term(), log.index())) {
            strays.mark(List.of(group.id()), Doubt.STRAY);
            group.votingRight().superseded(); // The other history may have repaired this member.
            group.votingRight()
                    .lost(("peer %x has log entries of the group, and reports that this member used to run on a"
                            + " different data directory").formatted(peer));
        }
    }
}
