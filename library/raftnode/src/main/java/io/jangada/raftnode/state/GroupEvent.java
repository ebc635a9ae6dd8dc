// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.DropReason;
import io.jangada.raft.Status;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.NodeStoppedException;
import io.jangada.raft.node.Proposal;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.loops.ApplyWaits;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * All that can happen to a group. Any thread posts an event to the group's {@link Inbox}, and {@code GroupEngine.step} takes it on the node
 * loop. An event wakes a sleeping group, unless it is {@link Quiet}. A stopped group drops it, unless it is {@link EvenIfStopped}.
 */
public sealed interface GroupEvent {
    /** Marks an event that lets the group sleep on. */
    interface Quiet {}

    /** Marks an event that a stopped group still takes. */
    interface EvenIfStopped {}

    /** The first event of a group. */
    record Start() implements GroupEvent {}

    record Tick() implements GroupEvent {}

    /** Stops the group for good; its data stays. Without a failure, the application has asked for it. */
    record Stop(@Nullable Throwable failure) implements GroupEvent {}

    /** Waits in a bounded queue in front of the core, which takes all of them in one batch (etcd raft: propc, recvc). */
    sealed interface CoreInput extends GroupEvent {}

    /** A proposal of this member. It is its own event, which saves an allocation for each write. */
    abstract non-sealed class Propose extends Proposal implements CoreInput {
        protected Propose(Bytes command) {
            super(command);
        }

        protected Propose(ConfChange change) {
            super(change);
        }

        /** Whether more proposals may follow, and then a {@link FlushProposals}. */
        public abstract boolean waitsForFlush();
    }

    record FlushProposals() implements CoreInput {}

    /** A peer's Raft message that has passed all checks. */
    record Received(Message message) implements CoreInput {}

    /** A call whose caller waits for a result. It wakes the group only if it leaves work in progress. */
    sealed interface Call extends GroupEvent, Quiet {
        /** Gives the caller the result of a stopped group, unless it has one. Any thread. */
        void refuse();
    }

    /** A command for the member's own session. */
    record CallOnce(Bytes command, int version, long deadlineNanos,
            CompletableFuture<ProposalResult<?>> result) implements Call {
        @Override
        public void refuse() { // The group may have proposed the command just before it stopped.
            result.complete(new ProposalResult.Unknown<>(UnknownCause.STOPPED, 0));
        }
    }

    /** A stale read of an index that is not applied yet. {@code leader} is the one that its caller knew. */
    record ReadAtIndex(long index, long leader, CompletableFuture<ReadResult> result)
            implements
                Call {
        @Override
        public void refuse() {
            result.complete(new ReadResult.Refused(DropReason.STOPPED, leader));
        }
    }

    /** A call of {@code Membership}. It {@code isOwn} if it comes from this member's application, and not from a peer. */
    record ChangeMembers(List<MembershipStep> steps, boolean isOwn,
            CompletableFuture<ChangeResult> result)
            implements
                Call {
        @Override
        public void refuse() {
            result.complete(
                    new ChangeResult.Refused(ChangeRefusal.STOPPED, 0, DropReason.STOPPED.name()));
        }
    }

    record TransferLeadership(long to, CompletableFuture<TransferResult> result) implements Call {
        @Override
        public void refuse() {
            result.complete(new TransferResult.Refused(DropReason.STOPPED, 0));
        }
    }

    /** A transfer to the best member. The result is false if this member still leads, and no other member could. */
    record StepDown(CompletableFuture<Boolean> result) implements Call {
        @Override
        public void refuse() {
            result.complete(true);
        }
    }

    record AwaitVersion(int version, CompletableFuture<Boolean> result) implements Call {
        @Override
        public void refuse() {
            result.complete(false);
        }
    }

    record TakeSnapshot(CompletableFuture<AppliedState> result) implements Call {
        @Override
        public void refuse() {
            result.completeExceptionally(
                    new IllegalStateException("cannot take a snapshot: the group has stopped"));
        }
    }

    record CompareMembers(Duration within, CompletableFuture<StateComparison> result)
            implements
                Call {
        @Override
        public void refuse() {
            result.completeExceptionally(
                    new IllegalStateException(
                            "cannot compare the members' states: the group has stopped"));
        }
    }

    record AskCoreStatus(CompletableFuture<Status> result) implements Call {
        @Override
        public void refuse() {
            result.completeExceptionally(new NodeStoppedException());
        }
    }

    /** The application's other inputs. */
    sealed interface FromApplication extends GroupEvent {}

    /** Linearizable reads wait for a round. One event stands for all of them. */
    record ReadsQueued() implements FromApplication {}

    /** A stale read waits for the apply loop, and no timer runs for it yet. */
    record StaleReadQueued() implements FromApplication, Quiet {}

    record Export(Path file, CompletableFuture<GroupExport> result) implements FromApplication {}

    /** For the console. The caller reads the {@code channels}, because the node loop would see them empty. */
    record Inspect(Channels channels, CompletableFuture<Inside> result)
            implements
                FromApplication,
                EvenIfStopped {}

    record AddObserver(RaftObserver observer) implements FromApplication, EvenIfStopped {}

    record AddLogListener(LogListener listener) implements FromApplication {}

    record PrioritiesSet(Map<Long, Integer> byMember) implements FromApplication, Quiet {}

    /** An operator lets a new directory vote without the answers of all voters. */
    record AdmissionWaived() implements FromApplication {}

    record LazinessChanged() implements FromApplication {}

    /** The state's disk has become full, or has free space again. */
    record StateFull(boolean isFull) implements FromApplication {}

    /** News of the other members, beside Raft's own messages. */
    sealed interface FromPeers extends GroupEvent {}

    record Unreachable(long peer) implements FromPeers {}

    /** The process of {@code peer} has exited. */
    record PeerGone(long peer) implements FromPeers, Quiet {}

    /** The state of a peer's disk has changed. */
    record PeerChanged() implements FromPeers {}

    /** The host of {@code peer} reports another row, on which this group's sleep depends. */
    record RowChanged(long peer) implements FromPeers {}

    /** The host of {@code leader} has stopped reporting the group. */
    record LeaderSilent(long leader) implements FromPeers {}

    /** The leader has refused proposals that this member forwarded. */
    record ForwardRefused(PeerMessage.ProposalsRefused refusal) implements FromPeers {}

    /** The network has certainly not sent these proposals. */
    record ForwardNotSent(Message.Propose unsent) implements FromPeers {}

    /** According to {@code peer}, the group lacked this member at {@code index}, which is 0 if unknown. It may have added the member since. */
    record RemovalReported(long peer, long index) implements FromPeers {}

    /** According to {@code peer}, this member was removed for good. */
    record RemovedBy(long peer) implements FromPeers {}

    /** This member has heard a leader that it does not follow: it is on its own in the group, or their history IDs differ. */
    record RivalHeard(Member leader, boolean knewLostRun) implements FromPeers, Quiet {}

    /** The peers' answers have changed this member's {@code VotingRight}. */
    record VotingRightChanged(boolean votes) implements FromPeers, Quiet, EvenIfStopped {}

    /** The answer of {@code peer} shows that the group has committed this member's {@code demotion}. */
    record Demoted(long peer, Binding demotion) implements FromPeers {}

    /** {@code peer} has refused the entries after {@code index}, where the log begins. */
    record StartRefused(long peer, long index) implements FromPeers {}

    /** The {@code report} of {@code peer} names a loss of data. */
    record LossReported(long peer, GroupReport report) implements FromPeers, Quiet {}

    /** This member has begun or ended asking its leader for the members. */
    record ReportChanged() implements FromPeers {}

    /** All members have answered an attempt of {@code call}, or their time is up. */
    record ChecksumsKnown(CompareMembers call, long index,
            Map<Long, CompletableFuture<AskResult>> answers, long deadlineNanos,
            int attemptsLeft) implements FromPeers, Quiet {}

    /** From the log that all groups share. */
    sealed interface FromLog extends GroupEvent {}

    /** {@code appends} are durable, in the order in which the core handed them out. */
    record Saved(List<StorageAppend> appends) implements FromLog {}

    /** The log's disk has become full, or has free space again. */
    record LogFull(boolean isFull) implements FromLog {}

    record DiskSlow(Duration fsync) implements FromLog, Quiet {}

    /** The host needs the space of the entries up to {@code index}. */
    record SpaceWanted(long index) implements FromLog {}

    /** The host cannot read the entries that it must copy to free a segment. */
    record LogUnreadable() implements FromLog {}

    /** It is the group's turn to read, send or apply the entries that wait in the log. */
    record TurnBegan() implements FromLog {}

    record PageRead(List<Entry> page) implements FromLog {}

    record PageFailed(long from, IOException failure) implements FromLog {}

    /** From the apply loop. */
    sealed interface FromApply extends GroupEvent {}

    /** All entries of {@code applies} are applied, and the state is at {@code index}. */
    record Applied(List<StorageApply> applies, long index) implements FromApply {}

    /** The state machine does not get the entry at {@code index}, as configured. */
    record Skipped(long index) implements FromApply {}

    /** The apply loop has reached a change of membership, and waits until the core has it. */
    record ChangeCommitted(EntryId id, ConfChange change) implements FromApply {}

    /** A change that the group itself has proposed has its result. */
    record ChangeEnded() implements FromApply {}

    /** A proposal of the member's own session has its result. */
    record AttemptEnded(long number, ProposalResult<?> result) implements FromApply, Quiet {}

    /** The state has reached the leader's snapshot. The state machine has restored it, unless it had all of its entries. */
    record Restored(AppliedState at, boolean hasReplacedState) implements FromApply {}

    /** The apply loop has given up the state, and takes any snapshot. */
    record StateCleared() implements FromApply {}

    /** The host has checked the progress of the apply loop. It {@code sharesThreads} if the host has other groups. */
    record ApplyChecked(ApplyWaits.Wait waited, boolean sharesThreads)
            implements
                FromApply,
                Quiet {}

    /** The steps of making, sending and receiving a snapshot. */
    sealed interface SnapshotEvent extends GroupEvent {}

    /** The state machine has made its own storage durable. */
    record StatePersisted(AppliedState at, boolean isForPeer) implements SnapshotEvent {}

    /** The state machine has given no state to make durable, and may be asked again. */
    record StateNotSaved(Exception failure, boolean isForPeer) implements SnapshotEvent {}

    record SnapshotWritten(SendableSnapshot snapshot, boolean isForPeer) implements SnapshotEvent {}

    record SnapshotNotWritten(Exception failure) implements SnapshotEvent {}

    /** The transfer of the group's {@code offer}-th offer is over. If it has failed, the next one waits for {@code pauseNanos}. */
    record SnapshotSent(long peer, SendableSnapshot snapshot, long offer, long pauseNanos,
            boolean isDelivered) implements SnapshotEvent {}

    record SnapshotPauseOver(long peer, long offer) implements SnapshotEvent, Quiet {}

    record SnapshotNotRead(SendableSnapshot snapshot, IOException failure)
            implements
                SnapshotEvent {}

    /** The time for which the group keeps unused files has passed since its {@code offer}-th offer. */
    record SnapshotAged(SendableSnapshot files, long offer) implements SnapshotEvent, Quiet {}

    record SnapshotReceived(Message.InstallSnapshot header, ReceivedSnapshot snapshot)
            implements
                SnapshotEvent {}

    /** The group sends these to itself, by {@link GroupEffect.Schedule} or {@link GroupEffect.AfterCore}. */
    sealed interface Reminder extends GroupEvent {}

    /** The state {@code at} is durable, so the log may drop its entries. */
    record StateDurable(AppliedState at) implements Reminder {}

    /** Lagging members may no longer need the entries that the log keeps for them. */
    record CompactionDue() implements Reminder {}

    /** The bindings have changed, and are not durable yet. */
    record BindingsDue() implements Reminder {}

    /** An attempt to store the bindings has ended. They end the loss {@code token}; 0 stands for none. */
    record BindingsSaved(long token, boolean isDurable) implements Reminder {}

    /** An attempt to set this member's old data aside has ended; without a failure, the data may be given up. */
    record SetAsideEnded(@Nullable Exception failure) implements Reminder {}

    record CommitNoticesDue() implements Reminder {}

    record StaleReadsDue() implements Reminder, Quiet {}

    /** If the group has not used its log since the last of these events, it frees its memory. */
    record TrimDue() implements Reminder, Quiet {}

    /** The {@code removed} members have had the time to learn of their removal. */
    record ReleaseDue(Set<Long> removed) implements Reminder, Quiet {}

    record OwnChecksumDue(CompletableFuture<AskResult> answer) implements Reminder, Quiet {}
}
