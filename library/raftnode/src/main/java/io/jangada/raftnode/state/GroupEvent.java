// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Proposal;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.loops.ApplyWaits;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.GroupReport;
import java.util.List;

/**
 * Input from outside a group: from the application, the peers, the log on the disk, the state machine or the host. It passes through the
 * group's {@link Inbox} to {@code GroupEngine}. An event wakes a sleeping group, unless it is {@link Quiet}. A stopped group drops it, unless
 * it is {@link EvenIfStopped}.
 */
public sealed interface GroupEvent {
    /** Marks an event that lets the group sleep on. */
    interface Quiet {}

    /** Marks an event that a stopped group still takes. */
    interface EvenIfStopped {}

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

    /**
     * Any other request whose caller waits for a result. It wakes the group only if it leaves work in progress.
     *
     * @param refuse gives the caller the result of a stopped group, unless it has one; any thread
     */
    record Call(Runnable begin, Runnable refuse) implements GroupEvent, Quiet {}

    /** A request to see or observe the group's status, which a stopped group answers too. */
    record Inspect(Runnable answer) implements GroupEvent, EvenIfStopped {}

    /** A peer's Raft message that has passed all checks. */
    record Received(Message message) implements CoreInput {}

    /** A leader's snapshot is complete on the disk. The core has not seen its {@code header} yet. */
    record SnapshotReceived(Message.InstallSnapshot header, ReceivedSnapshot snapshot)
            implements
                GroupEvent {}

    /** {@code appends} are durable, in the order in which the core handed them out. */
    record Saved(List<StorageAppend> appends) implements GroupEvent {}

    /** The log must drop its entries up to {@code index}: the host needs their space, or the disk cannot give them back. */
    record CompactionWanted(long index) implements GroupEvent {}

    /** It is the group's turn to read, send or apply the entries that wait in the log. */
    record TurnBegan() implements GroupEvent {}

    /** All entries of {@code applies} are applied, and the state is at {@code index}. */
    record Applied(List<StorageApply> applies, long index) implements GroupEvent {}

    /** The apply loop has reached a change of membership, and waits until the core has it. */
    record ChangeCommitted(EntryId id, ConfChange change) implements GroupEvent {}

    /** The state has reached the leader's snapshot. The state machine has restored it, unless it had all of its entries. */
    record Restored(AppliedState at, boolean hasReplacedState) implements GroupEvent {}

    /** What the host has learned beside Raft's own messages. {@code HostNews} takes these. */
    sealed interface News extends GroupEvent {}

    record Unreachable(long peer) implements News {}

    /** The process of {@code peer} has exited. */
    record PeerGone(long peer) implements News, Quiet {}

    /** The state of a peer's disk has changed. */
    record PeerChanged() implements News {}

    /** The host of {@code peer} reports another row, on which this group's sleep depends. */
    record RowChanged(long peer) implements News {}

    /** According to {@code peer}, the group lacked this member at {@code index}, which is 0 if unknown. It may have added the member since. */
    record RemovalReported(long peer, long index) implements News {}

    /** According to {@code peer}, this member was removed for good. */
    record RemovedBy(long peer) implements News {}

    /** The {@code report} of {@code peer} names a loss of data. */
    record LossReported(long peer, GroupReport report) implements News, Quiet {}

    /** The answer of {@code peer} shows that the group has committed this member's {@code demotion}. */
    record Demoted(long peer, Binding demotion) implements News {}

    /** This member has taken a newer binding for its own, which is not durable yet. */
    record BindingClaimed() implements News {}

    /** The peers' answers have changed this member's {@code VotingRight}. */
    record VotingRightChanged(boolean votes) implements News, Quiet, EvenIfStopped {}

    /** The host has checked the progress of the apply loop. It {@code sharesThreads} if the host has other groups. */
    record ApplyChecked(ApplyWaits.Wait waited, boolean sharesThreads) implements News, Quiet {}
}
