// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/** The reason why {@link Membership} refused or gave up a change. */
public enum ChangeRefusal {
    /** The call has not reached a leader, or that member no longer leads. Only the leader can tell whether the change is safe. */
    NOT_LEADER(true),
    /** The group does not have this member, or the member is not at the given address. */
    UNKNOWN_MEMBER(false),
    /** The member already has the role that the change would give it. */
    ALREADY_THERE(false),
    /**
     * The member is the leader; or it should hand over leadership, and no other member took over.
     */
    LEADS(true),
    /**
     * After the change, too few voters would be active and connected to form a quorum. A voter that
     * lost data does not count until it has recovered.
     */
    WOULD_LOSE_QUORUM(true),
    /** The member did not catch up with the leader's log in time. */
    NOT_CAUGHT_UP(true),
    /** Another change is in progress. */
    CHANGE_IN_PROGRESS(true),
    /**
     * The proposal was refused: there is no leader, too many proposals are waiting, or a disk is
     * full.
     */
    NOT_TAKEN(true),
    /** The group has stopped on this member. */
    STOPPED(false);

    private final boolean passing;

    ChangeRefusal(boolean passing) {
        this.passing = passing;
    }

    /** Whether the same call may succeed later, or on the leader. */
    public boolean mayRetry() {
        return passing;
    }
}
