// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/**
 * The reason why the core did not accept a proposal, a read or a transfer, or cannot answer a read.
 */
public enum DropReason {
    /** This member knows no leader. */
    NO_LEADER(true),
    /** This member is not a member of the group, or no longer. */
    NOT_A_MEMBER(false),
    /** The leader is transferring its leadership. */
    TRANSFER_IN_PROGRESS(true),
    /** This member is a follower, and its configuration forbids forwarding. */
    FORWARDING_DISABLED(false),
    /** The leader's log has too many uncommitted bytes. */
    UNCOMMITTED_LIMIT(true),
    /** The queue in front of the core, or the queue of reads or transfers, is full. */
    OVERLOADED(true),
    /**
     * The member that should answer the read is no longer the leader; or the log of a new leader
     * lacks the proposal.
     */
    LEADER_CHANGED(true),
    /**
     * The leader has not answered the read in time; the network may have lost the request or the
     * answer.
     */
    NO_ANSWER(true),
    /**
     * The leader's commit index is lower than this member's, so the two logs belong to different
     * clusters.
     */
    ANOTHER_LOG(false),
    /** This member has not applied the entries for the read in time. */
    LAGGING(true),
    /** The disk is full or nearly full. */
    DISK_FULL(true),
    /** The target of the transfer is not a voter, or already leads. */
    BAD_TRANSFER_TARGET(false),
    /** A member of the group does not know the version that the command needs. */
    OLDER_VERSION(true),
    /** This member's clock is far ahead of the others'. */
    CLOCK_AHEAD(true),
    /** The change of membership is unreadable. */
    MALFORMED(false),
    /** The member is stopping or stopped. */
    STOPPED(false);

    private final boolean passing;

    DropReason(boolean passing) {
        this.passing = passing;
    }

    /** Whether the same request to the same member may succeed a little later. */
    public boolean mayRetry() {
        return passing;
    }
}
