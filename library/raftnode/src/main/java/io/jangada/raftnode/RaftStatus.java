// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;

/**
 * The status of a group on this member, after its latest task. Immutable.
 *
 * @param memberId this member's ID
 * @param leader the leader's ID; 0 if this member knows no leader
 * @param term the latest term that this member has seen
 * @param role this member's role
 * @param commit the highest index that this member knows to be committed
 * @param applied the highest index that the state machine has applied
 * @param last the last entry of the log
 * @param firstIndex the index of the first entry in the log; if the log is empty, the index of
 *     the next entry
 * @param confState the current membership
 * @param pendingProposals the number of this member's proposals without a result
 * @param pendingReads the number of this member's reads without a result
 * @param votes whether this member may vote, if it is a voter. After a start, it may vote once
 *     its peers have confirmed that it has not lost data; if it has, it may vote after its recovery
 * @param stopped whether the group has stopped on this member
 */
public record RaftStatus(long memberId, long leader, long term, RoleName role, long commit,
        long applied, EntryId last, long firstIndex, ConfState confState, int pendingProposals,
        int pendingReads, boolean votes, boolean stopped) {

    /** Whether this member leads. A member that has stopped does not. */
    public boolean isLeader() {
        return role == RoleName.LEADER && !stopped;
    }
}
