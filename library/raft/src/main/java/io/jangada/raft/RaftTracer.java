// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.TrackerConfig;

/**
 * Receives the events of one core when they happen. The core itself logs nothing: log lines,
 * counters and the text of the conformance tests come from these calls. By default, every method
 * does nothing.
 *
 * <p>The thread that steps the core calls it. A {@link Progress} changes later, so read it during
 * the call and do not keep it. Unless a method says otherwise, {@code term} is this member's own
 * term, and {@code last} the last entry of its log.
 */
public interface RaftTracer {
    /** Ignores all events. */
    RaftTracer NONE = new RaftTracer() {};

    /** The core has started; {@code config} has the voters. */
    default void started(TrackerConfig config, long term, long commit, long applied,
            EntryId last) {}

    /** A new configuration is in force. */
    default void switchedConfiguration(TrackerConfig config) {}

    /** This member has become a follower; it may have been one before. */
    default void becameFollower(long term) {}

    /** This member campaigns in a new term. */
    default void becameCandidate(long term) {}

    /** This member asks for pre-votes; its term has not changed. */
    default void becamePreCandidate(long term) {}

    /** This member has become the leader. */
    default void becameLeader(long term) {}

    /** An election, a pre-vote or a transfer begins; {@code term} is the old term. */
    default void electionStarted(long term) {}

    /**
     * The core is about to queue a vote request with this term; for a pre-vote, the request has the
     * next term.
     */
    default void voteRequested(VoteKind kind, EntryId last, long to, long term) {}

    /** This member grants a vote; {@code vote} is its vote before. */
    default void voteGranted(VoteKind kind, EntryId last, long vote, long from, EntryId candidate,
            long term) {}

    /** This member refuses a vote; {@code vote} is its vote before. */
    default void voteRefused(VoteKind kind, EntryId last, long vote, long from, EntryId candidate,
            long term) {}

    /**
     * This member ignores a vote request, because it has heard from a leader recently. This lasts
     * for {@code remainingTicks} more ticks.
     */
    default void voteIgnoredInLease(VoteKind kind, EntryId last, long vote, long from,
            EntryId candidate, long term, int remainingTicks) {}

    /** This member ignores a vote request, because it has promised its leader not to vote. */
    default void voteIgnoredInPromise(VoteKind kind, long from, EntryId candidate, long term) {}

    /** This member has received a vote. */
    default void voteReceived(VoteKind kind, long from, long term) {}

    /** This member has received a refusal of its vote request. */
    default void refusalReceived(VoteKind kind, long from, long term) {}

    /** The numbers of votes so far. */
    default void votesCounted(VoteKind kind, int granted, int refused) {}

    /** The member should campaign, but already leads. */
    default void campaignIgnoredAsLeader() {}

    /** The member should campaign, but is not a voter or has an unsaved snapshot. */
    default void campaignIgnoredAsUnpromotable() {}

    /** The member should campaign, but has not applied all committed changes of membership. */
    default void campaignIgnoredForPendingConfChange(long term) {}

    /** The member should campaign, but has promised its leader not to. */
    default void campaignIgnoredInPromise(long term) {}

    /** The leader has not heard from a quorum for an election timeout. */
    default void quorumLost() {}

    /**
     * The leader's own log writer has made no progress for an election timeout, so it steps down.
     */
    default void storageStalled(long term) {}

    /** The application asked this member to forget the leader, and it did. */
    default void leaderForgotten(long leader, long term) {}

    /** The application asked this member to forget the leader, but lease reads forbid that. */
    default void forgetLeaderIgnored() {}

    /**
     * {@code message} has a higher term, and this member adopts it; {@code term} is the old term.
     */
    default void higherTermReceived(long term, Message message) {}

    /** {@code message} has a lower term, so this member drops it. */
    default void lowerTermIgnored(long term, Message message) {}

    /**
     * Storage has acknowledged an append of the earlier term {@code appendTerm}. This says nothing
     * about the current log.
     */
    default void staleAppendIgnored(long term, long appendTerm) {}

    /**
     * A message has arrived from {@code from}, but the leader's configuration does not have this
     * member.
     */
    default void progressMissing(long from) {}

    /** This member drops {@code message}, because no correct member sends it in this state. */
    default void malformedDropped(Message message, String flaw) {}

    /** The core drops a proposal; {@code leader} is 0 if this member knows no leader. */
    default void proposalDropped(DropReason reason, long leader, long term) {}

    /** The core drops a proposal, because it would exceed the limit on uncommitted bytes. */
    default void uncommittedLimitReached() {}

    /** The core drops a proposal, because it is transferring leadership to {@code target}. */
    default void proposalDroppedInTransfer(long target, long term) {}

    /** The leader appends an empty entry in place of a change of membership. */
    default void confChangeRefused(ConfChange change, TrackerConfig config,
            ConfChangeRefusal refusal) {}

    /** The leader has proposed to leave the joint configuration. */
    default void leavingJoint(TrackerConfig config) {}

    /** The leader wanted to leave the joint configuration, but its proposal was dropped. */
    default void leavingJointDropped(TrackerConfig config) {}

    /** The leader has heard that {@code from}, which may be this member, has stored the log up to {@code index}. */
    default void acknowledged(long from, long index) {}

    /**
     * This member refuses an append, because the logs do not match at {@code previous};
     * {@code ownTerm} is this log's term there, 0 if unknown.
     */
    default void appendRefused(long ownTerm, EntryId previous, long from) {}

    /** This member refuses an append, because {@code unstableBytes} already wait for storage. */
    default void appendRefusedForRoom(long unstableBytes, EntryId previous, long from) {}

    /** The leader has received a refusal of an append. */
    default void appendRefusalReceived(EntryId hint, long from, long index) {}

    /** The leader has lowered the next index of {@code from}. */
    default void progressDecreased(long from, Progress progress) {}

    /** The leader is about to send a snapshot; {@code progress} has not changed yet. */
    default void snapshotSent(long firstIndex, long commit, EntryId snapshot, long to,
            Progress progress) {}

    /** The leader sends {@code to} no entries until it has received the snapshot. */
    default void replicationPausedForSnapshot(long to, Progress progress) {}

    /** {@code from} no longer needs the snapshot; {@code progress} has not changed yet. */
    default void snapshotNoLongerNeeded(long from, Progress progress) {}

    /** {@code to} needs a snapshot, but is not active. */
    default void snapshotNotSentToInactive(long to) {}

    /** {@code to} needs a snapshot, but the application is still making it. */
    default void snapshotNotAvailable(long to) {}

    /** {@code from} has received the snapshot. */
    default void snapshotDelivered(long from, Progress progress) {}

    /** {@code from} has not received the snapshot. */
    default void snapshotFailed(long from, Progress progress) {}

    /** Messages do not reach {@code from}. */
    default void peerUnreachable(long from, Progress progress) {}

    /** {@code from} has lost part of its log, so the leader probes it from the beginning. */
    default void peerForgot(long from, Progress progress) {}

    /** The log begins to restore a snapshot; {@code before} has the old watermarks. */
    default void restoringSnapshot(LogPositions before, EntryId snapshot) {}

    /** The snapshot has replaced the log and the configuration. */
    default void restoredSnapshot(long commit, EntryId last, EntryId snapshot) {}

    /** This member has accepted the snapshot, and will now respond. */
    default void acceptedSnapshot(long commit, EntryId snapshot) {}

    /** This member ignores the snapshot, because it is not newer than the log. */
    default void ignoredSnapshot(long commit, EntryId snapshot) {}

    /**
     * The log already has the snapshot's last entry, so this member only raises its commit index.
     */
    default void fastForwardedToSnapshot(long commit, EntryId last, EntryId snapshot) {}

    /** The snapshot's configuration does not have this member. */
    default void snapshotWithoutMember(EntryId snapshot) {}

    /** This member has put entries into its log, the last one {@code last}. They are not durable yet. */
    default void appended(EntryId last) {}

    /** This member knows that all entries up to {@code index} are committed. */
    default void committed(long index) {}

    /** A received entry replaces the one at its index, which has the term {@code existingTerm}. */
    default void conflictFound(EntryId received, long existingTerm) {}

    /** The entries from {@code index} on replace the whole unstable log. */
    default void unstableReplaced(long index) {}

    /** Other entries replace the unstable log from {@code index} on. */
    default void unstableTruncated(long index) {}

    /** Storage has acknowledged an entry that is not in the unstable log. */
    default void stableEntryMissing(long index) {}

    /** Storage has acknowledged an entry at the index of the unstable snapshot. */
    default void stableEntryMatchedSnapshot(long index) {}

    /** Storage has acknowledged an entry that {@code present} has replaced since. */
    default void stableEntryMismatched(EntryId acknowledged, EntryId present) {}

    /** The leader begins to transfer leadership to {@code to}. */
    default void transferStarted(long to, long term) {}

    /** The leader has told {@code to} to campaign; that member was already up to date. */
    default void timeoutNowSent(long to) {}

    /** The leader has told {@code to} to campaign, after that member has caught up. */
    default void timeoutNowSentAfterCatchUp(long to) {}

    /** The leader ignores a transfer, because the target is a learner. */
    default void transferToLearnerIgnored() {}

    /** The leader ignores a transfer, because one to the same target is in progress. */
    default void transferRepeated(long to, long term) {}

    /** The leader gives up the earlier transfer to {@code to} for a new one. */
    default void transferReplaced(long to, long term) {}

    /** The leader ignores a transfer to itself. */
    default void transferToSelfIgnored() {}

    /** The leader has told this member to campaign at once. */
    default void timeoutNowReceived(long from, long term) {}

    /** This member was told to campaign at once, but is not a follower. */
    default void timeoutNowIgnored(long from, RoleName role, long term) {}

    /** The member drops a request for a transfer, because it knows no leader. */
    default void transferDropped(long term) {}

    /** The leader has taken a read of {@code from}, and waits until a quorum confirms {@code position} reads. */
    default void readTaken(long from, Bytes context, long position) {}

    /** {@code from}, which may be this member, has confirmed the first {@code position} reads. */
    default void readsConfirmed(long from, long position) {}

    /** The member drops a read. */
    default void readDropped(DropReason reason, long term) {}
}
