// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.TransferResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Something that a part of a group wants from the core, another part or the host. The part hands it out on the node loop, and
 * {@code GroupEngine.perform} carries it out at once. Effects on the core wait in its queues, in their order.
 */
public sealed interface GroupEffect {
    /** Give the core a local event. */
    record StepCore(LocalEvent event) implements GroupEffect {}

    /** Give the core a message as if a peer had just sent it. */
    record StepMessage(Message message) implements GroupEffect {}

    record TickCore() implements GroupEffect {}

    /** Give the core a tick that it has slept through. This one does not wait in a queue. */
    record CountSleptTick() implements GroupEffect {}

    /** Ask the core for a read index. */
    record ReadIndex(Bytes context) implements GroupEffect {}

    /** Ask the core for a leadership transfer. If it refuses, {@code result} gets the reason. */
    record TransferLeader(long to, CompletableFuture<TransferResult> result)
            implements
                GroupEffect {}

    /** Propose an empty entry, which no state machine gets. */
    record ProposeEmpty() implements GroupEffect {}

    /** Proposes a change that the core takes only if this member still leads, and the members are still the present ones. */
    record ProposeAsLeader(ConfChange change, CompletableFuture<MembershipResult> result)
            implements
                GroupEffect {}

    record ProposeChange(ConfChange change, CompletableFuture<MembershipResult> result)
            implements
                GroupEffect {}

    /** Show the membership call in progress the core's status, once the core has taken all that waits for it. */
    record AdvanceMembership() implements GroupEffect {}

    /** Post {@code event} once the core has taken all that waits for it. */
    record AfterCore(GroupEvent event) implements GroupEffect {}

    /** Give the group {@code event} after a delay. */
    record Schedule(GroupEvent event, long delayNanos) implements GroupEffect {}

    /** Send a message that has waited for the disk. */
    record Respond(Message response) implements GroupEffect {}

    record SendSnapshot(Message.InstallSnapshot header) implements GroupEffect {}

    /** Let the state machine restore the leader's snapshot {@code id}, whose mark is durable. */
    record RestoreSnapshot(EntryId id) implements GroupEffect {}

    /** Make the state durable, because the host needs the space of the log. */
    record MakeStateDurable() implements GroupEffect {}

    /** Take the state on the apply loop, and give it to {@code job} in the background. */
    record TakeState(Consumer<StateSnapshot> job,
            Consumer<Exception> failed) implements GroupEffect {}

    /** Tell the log and the observers that the state could not be written. */
    record ReportFailedSnapshot(Exception failure) implements GroupEffect {}

    /** Drop the snapshots from which a log that begins at {@code firstIndex} does not continue. */
    record DropSnapshots(long firstIndex) implements GroupEffect {}

    /** Remove the log from the disk, the storage and the core, and give up the state. */
    record ClearLog() implements GroupEffect {}

    /** Tell each {@link GroupPart} of a new leader; 0 for none. */
    record FollowLeader(long leader) implements GroupEffect {}

    /** Let another member lead: see {@link GroupEvent.StepDown}. */
    record GiveUpLeadership(CompletableFuture<Boolean> result) implements GroupEffect {
        /** For a part that does not wait for the result. */
        public GiveUpLeadership() {
            this(new CompletableFuture<>());
        }
    }

    /** Let a member with a quicker state machine lead, if a majority keeps up. */
    record GiveWayToQuicker() implements GroupEffect {}

    /** Let the balancer plan its transfers of this group anew. */
    record Rebalance() implements GroupEffect {}

    /** Send the peers an introduction now. */
    record Introduce() implements GroupEffect {}

    /** Send the peers this group's report for recovery, if it has changed. */
    record SendReport() implements GroupEffect {}

    /** Call the observers. */
    record Notify(Consumer<RaftObserver> news) implements GroupEffect {}
}
