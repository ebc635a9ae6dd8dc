// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.DropReason;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Electorate;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * The state of a {@link Group} after its latest event. Immutable.
 *
 * @param leader 0 if this member knows none
 * @param servedTerm the term in which this member leads, once it has applied all earlier entries; otherwise 0
 * @param membership the one that the core uses
 * @param isRemoved whether this member was removed, as far as it has heard
 * @param votes whether recovery lets this member vote
 * @param lacksRoom whether the log or the state waits for room on the disk
 * @param isBacklogFull whether entries that wait for the state machine have used up the log's share of the disk
 * @param refusal why this member refuses commands while disks are full
 * @param apply how well the state machine works; a stopped group has nothing to apply, and so keeps up
 * @param unreadableNanos when this member last failed to read old entries
 * @param requestTick the clock for the timeouts of proposals and reads; it stands still while the group sleeps or is throttled
 * @param firstIndex the first index that the log still has
 * @param isUnelectable whether too many voters have lost data for an election
 * @param difference the last difference between the members' states, unless all have agreed since
 * @param failure what has stopped the group
 */
public record GroupStatus(long term, RoleName role, long leader, long servedTerm,
        AppliedMembership membership, Map<Long, Integer> priorities, boolean isRemoved,
        boolean votes, boolean lacksRoom, boolean isBacklogFull, Optional<DropReason> refusal,
        ApplyState apply, boolean isAsleep, boolean hasHeardRival, OptionalLong unreadableNanos,
        long requestTick, long firstIndex, boolean isUnelectable,
        Optional<StateComparison> difference, boolean isStopped, Optional<Throwable> failure) {
    public ConfState confState() {
        return membership.confState();
    }

    public Electorate electorate() {
        return membership.electorate();
    }

    /** See {@link AppliedMembership#isMajority}. */
    public boolean isMajority(LongPredicate test) {
        return membership.isMajority(test);
    }

    public boolean keepsUp() {
        return apply == ApplyState.KEEPS_UP;
    }

    public boolean hangs() {
        return apply == ApplyState.HANGS;
    }

    /** Whether this member counts as one with a full disk. */
    public boolean isOwnDiskFull() {
        return lacksRoom || isBacklogFull;
    }
}
