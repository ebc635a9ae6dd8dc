// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import java.time.Duration;
import java.util.Optional;

/**
 * Receives events of a group on this member. Each method names the loop that calls it, and must not
 * block it. By default, every method does nothing. An exception stops the group on this member,
 * like one of the state machine; the host only logs an exception of {@link #stopped}.
 */
public interface RaftObserver {

    /**
     * The leader has changed. Node loop.
     *
     * @param leader its ID; 0 if this member knows no leader
     */
    default void leaderChanged(long leader, long term) {}

    /** This member's role has changed. Node loop. */
    default void roleChanged(RoleName role, long term) {}

    /**
     * This member leads in {@code term}, and its state machine has applied all entries of earlier terms. Begin the work of a leader now, and
     * propose its commands with {@link RaftNode#proposeAsLeader(Bytes, long)}. Node loop.
     */
    default void leadershipBegan(long term) {}

    /**
     * The leadership of {@link #leadershipBegan} has ended, also by a stop or a failure. A member that is cut off or paused learns this late,
     * so another member may already lead. Node loop.
     */
    default void leadershipEnded(long term) {}

    /** A {@linkplain RaftNode#compareMembers comparison} that this member has made has found different states. Node loop. */
    default void membersDiffer(StateComparison comparison) {}

    /**
     * The membership has changed. Called by the apply loop, after the state machine has received
     * the change. The network already has the peers that {@link Membership} added and those of a
     * snapshot. If you change the membership in another way, add the peers to the network here.
     *
     * @param change the applied change, with the proposer's context; empty if a snapshot
     *     brought the new membership
     */
    default void membershipChanged(ConfState confState, Optional<ConfChange> change) {}

    /**
     * A peer reports that this member was removed; this member may not have received that entry.
     * The peers repeat this report. It counts only after an election timeout without a message from a leader. Node loop.
     */
    default void removedBy(long peer) {}

    /** A snapshot from the leader has replaced the state. Apply loop. */
    default void restored(AppliedState at) {}

    /**
     * The state up to {@code at} is durable, and the member has removed old log entries. Node loop.
     */
    default void snapshotTaken(AppliedState at) {}

    /**
     * The member could not write its state to a snapshot file. The group continues and tries again
     * after 10 s or later. Until a snapshot succeeds, the log grows. Node loop.
     *
     * @param failure the exception of the disk or of the state's own code
     */
    default void snapshotFailed(Throwable failure) {}

    /**
     * The member begins or ends refusing proposals because a disk is full. Node loop.
     *
     * @param full whether the member refuses proposals
     */
    default void diskFull(boolean full) {}

    /**
     * The log's disk is slow: a force has taken much longer than usual. Node loop.
     *
     * @param took the duration of the force
     */
    default void diskSlow(Duration took) {}

    /**
     * The group has stopped on this member. Any thread.
     *
     * @param failure the reason; empty if the application stopped the group
     */
    default void stopped(Optional<Throwable> failure) {}
}
