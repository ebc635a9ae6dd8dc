// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/** A reason why a group, or one of its members, does not serve as it should. Immutable. Only Jangada implements this interface. */
public interface GroupProblem {
    /** An exception has stopped the group on this member. */
    String FAILED = "failed";
    /** The application has stopped the group on this member. */
    String STOPPED = "stopped";
    /** The group has removed this member. */
    String REMOVED = "removed";
    /**
     * This member joins, and has not received a snapshot yet. Or it is a founder whose member list differs from its leader's, or that keeps
     * the {@linkplain DirectoryState#hasData data of its state}.
     */
    String NO_STATE = "no-state";
    /** This member knows no leader. */
    String NO_LEADER = "no-leader";
    /** This member hears its leader, but has been stuck behind it for ten seconds. The leader may ignore it, or fail to save a snapshot. */
    String NO_PROGRESS = "no-progress";
    /** This founder has no entries, and waits because at least half of the founders run another generation of the group. */
    String OUTNUMBERED = "outnumbered";
    /** This member's directory is new, and some voter has never answered it. It does not vote meanwhile: see {@link RaftHost#declareNew}. */
    String FOUNDER_MISSING = "founder-missing";
    /** This member has lost data, or a peer claims that. It does not vote meanwhile. With a loss, it refuses stale reads too. */
    String LOST_DATA = "lost-data";
    /** A peer has another history of the group, so the two ignore each other (split brain). The explanation has their history IDs. */
    String OTHER_HISTORY = "other-history";
    /** This member refuses commands, because its disk or those of too many others are full. */
    String DISK_FULL = "disk-full";
    /** This member lacks the free space to restart, to save, to take its leader's snapshot, or to set its old data aside for a repair. */
    String DISK_LOW = "disk-low";
    /**
     * The state machine has failed to write a snapshot, so the log grows, or another member waits. Or the last save of a
     * {@link DirectoryState} is unusable, so the member could not restart.
     */
    String SAVE_FAILED = "save-failed";
    /** This host's log waits for its disk. */
    String DISK_HANGS = "disk-hangs";
    /** This host cannot read entries of the group. It deletes nothing, so its log grows beyond the limit. */
    String LOG_UNREADABLE = "log-unreadable";
    /** A call of this group's state machine has not returned for ten seconds. */
    String APPLY_HANGS = "apply-hangs";
    /** Committed entries wait, because all apply threads of this host are busy. */
    String APPLY_BLOCKED = "apply-blocked";
    /** A comparison by this member has found different states, and no later one has cleared those members. Or the founders got different first states. */
    String MEMBERS_DIFFER = "members-differ";
    /** This member ignores another member, which runs a release older than 0.7.0. */
    String OLDER_PEER = "older-peer";
    /** A quorum cannot rely on a voter. Only a client's survey of the hosts reports this. */
    String VOTER_MISSING = "voter-missing";
    /** Too many voters are missing for a quorum. Only a client's survey of the hosts reports this. */
    String NO_MAJORITY = "no-majority";
    /** Members have different generations of the group, and ignore each other. Only a client's survey of the hosts reports this. */
    String GENERATIONS_DIFFER = "generations-differ";

    /** One of the constants, or a kind of a later release. */
    String kind();

    /** The details, for people. */
    String explanation();
}
