// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.Ready;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.apply.LazyApplies;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.snapshots.Compaction;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.timers.Timekeeper;
import io.jangada.raftnode.trace.Timeline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves one group's work between its core and the world (etcd: raftNode). There are four paths:
 *
 * <ol>
 * <li><b>Request.</b> {@link #enqueue} gives the core this member's proposals.
 * <li><b>Receiving.</b> {@link #enqueue} also gives it the peers' messages.
 * <li><b>Sending.</b> The core's {@link Node} calls {@link #handle} with each {@link Ready}. The {@link Outbox} sends its messages and
 * snapshots, and the {@link GroupLog} saves its entries. {@link #release} sends the responses that have waited for the disk.
 * <li><b>Applying.</b> {@link LazyApplies} queues the committed entries for the {@code EntryApplier}, which applies them on the apply loop, and
 * answers the proposers. {@link #applied} then tells the core, and the {@link Compaction}.
 * </ol>
 *
 * <p>The {@link Inbox} brings the events here, and the ticks to the {@link GroupParts}. Belongs to the node loop.
 */
record GroupEngine(Group group, Proposals<?> proposals, Reads reads, MembershipCalls membership,
        Outbox outbox, GroupLog log, LazyApplies applies, ConfChanges confChanges,
        Snapshots snapshots, Compaction compaction, @Nullable Timekeeper timekeeper, HostNews news,
        Timeline timeline,
        LogListeners logListeners, EventLoop nodeLoop) implements Inbox.Engine {

    /** About the number of batches that a busy group has in flight: one each to send, to save, to apply and to answer. */
    private static final int BATCHES_IN_FLIGHT = 4;

    @Override
    public void step(GroupEvent event) {
        switch (event) {
            case GroupEvent.CoreInput input -> enqueue(input);
            case GroupEvent.Call call -> call.begin().run();
            case GroupEvent.Inspect(Runnable answer) -> answer.run();
            case GroupEvent.SnapshotReceived(var header, var snapshot) -> {
                if (snapshots.maybeKeep(header, snapshot)) {
                    node().step(header);
                }
            }
            case GroupEvent.Saved(var appends) -> saved(appends);
            case GroupEvent.Applied(var done, long index) -> applied(done, index);
            case GroupEvent.ChangeCommitted committed -> confChanges.putIntoForce(committed);
            case GroupEvent.Restored done -> restored(done);
            case GroupEvent.CompactionWanted(long index) -> compaction.force(index);
            case GroupEvent.TurnBegan() -> node().entriesLoaded();
            case GroupEvent.News learned -> news.step(learned);
        }
    }

    @Override
    public boolean enqueue(GroupEvent.CoreInput input) {
        switch (input) {
            case GroupEvent.Propose one when one.waitsForFlush() -> node().enqueue(one);
            case GroupEvent.Propose one -> node().propose(one);
            case GroupEvent.FlushProposals() -> node().flush();
            case GroupEvent.Received(Message message) -> {
                return node().step(message);
            }
        }
        return true;
    }

    /**
     * Carries out one {@link Ready}, in this order:
     * <ol>
     * <li><b>Send.</b> Messages leave at once: a leader sends entries while its own disk writes them (Raft thesis 10.2.1). Vote requests wait
     * for the disk: otherwise, a candidate that crashes before its own vote is durable could be elected twice in one term.
     * <li><b>Save.</b> The WAL loop writes the entries, calls fsync, and posts {@link GroupEvent.Saved}.
     * <li><b>Apply.</b> The apply loop gives the committed entries to the state machine, completes the proposals, and posts
     * {@link GroupEvent.Applied}.
     * <li><b>Notify.</b> Observers learn the leader, and reads learn the index that they wait for.
     * </ol>
     */
    void handle(Ready ready) {
        long term = group.core().term();
        timeline.ready(ready, term);
        logListeners.handle(ready);
        if (term != group.status().term()) {
            group.termChanged(term);
        }
        List<Message> voteRequests = outbox.send(ready.messages());
        if (ready.storageAppend().isPresent()) {
            save(ready.storageAppend().get().withResponses(voteRequests));
        }
        if (ready.storageApply().isPresent()) {
            apply(ready.storageApply().get());
        }
        if (ready.softState().isPresent()) {
            group.roleChanged(ready.softState().get());
        }
        if (!ready.droppedReads().isEmpty() || !ready.readStates().isEmpty()) {
            notifyReads(ready);
        }
    }

    private void notifyReads(Ready ready) {
        ready.droppedReads().forEach(read -> reads.dropped(read.context(), read.reason()));
        ready.readStates().forEach(read -> {
            timeline.readIndexKnown(read.context(), read.index());
            reads.indexKnown(read);
        });
    }

    private void save(StorageAppend append) {
        if (!append.snapshot().isEmpty()) {
            snapshots.accepted(append.snapshot().id());
        }
        if (group.history().follow(append, group.core().leader())) {
            group.announce();
        }
        if (log.submit(append)) {
            release(append);
        }
        /* After a small batch, the node loop lets callers run it (ADR 12). A thread that does so cannot propose meanwhile, so its next batch
         * has one entry again, however many proposals it has to make. The pending proposals show that load. */
        if (!append.entries().isEmpty()) {
            nodeLoop.dealtWith(
                    Math.max(append.entries().size(), proposals.count() / BATCHES_IN_FLIGHT));
        }
    }

    /* An append with a snapshot is not done before the state machine has restored it. The log holds the later appends back until then. */
    private void saved(List<StorageAppend> appends) {
        log.saved(appends);
        for (StorageAppend next = log.nextDurable(); next != null; next = log.nextDurable()) {
            if (next.snapshot().isEmpty()) {
                release(next);
            } else {
                snapshots.restore(next.snapshot().id());
            }
        }
    }

    /** Stores a durable append, and only then lets its acknowledgements and votes count (law 4). */
    private void release(StorageAppend append) {
        log.store(append);
        if (!append.snapshot().isEmpty()) {
            snapshots.dropBefore(group.status().firstIndex());
        }
        for (int i = 0; i < append.responses().size(); i++) {
            Message response = append.responses().get(i);
            if (response.to() == group.memberId()) {
                node().step(new LocalEvent.Released(response));
            } else {
                outbox.respond(response);
            }
        }
        append.done().ifPresent(node()::step);
    }

    private void apply(StorageApply committed) {
        log.applying(committed);
        applies.submit(committed);
        membership.advance(); // A change of members may wait for these entries.
    }

    /** Tells the core that the state machine has reached {@code index}. That may make a snapshot or a timer due. */
    private void applied(List<StorageApply> done, long index) {
        for (int i = 0; i < done.size(); i++) {
            node().step(done.get(i).done());
        }
        long bytes = log.applied(done, index);
        long term = done.getLast().entries().getLast().term();
        proposals.lost().applied(term);
        group.termApplied(term);
        compaction.applied(index, bytes);
        if (timekeeper != null) {
            timekeeper.advance();
        }
    }

    private void restored(GroupEvent.Restored done) {
        if (done.hasReplacedState()) {
            proposals.lost().unseenTo(done.at().index());
            proposals.lost().applied(done.at().last().term());
        }
        StorageAppend append = log.endRestore();
        confChanges.restored(append.snapshot());
        compaction.restored(done.at().index());
        snapshots.restored();
        release(append);
        saved(List.of());
    }

    private Node node() {
        return group.node();
    }
}
