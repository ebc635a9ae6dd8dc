// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.ConfChangeRefusal;
import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.RaftTracer;
import io.jangada.raft.ReadOutcome;
import io.jangada.raft.Ready;
import io.jangada.raft.Status;
import io.jangada.raft.TransferOutcome;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.node.Channels;
import io.jangada.raft.node.Node;
import io.jangada.raft.node.NodeLimits;
import io.jangada.raft.node.ReadyHandler;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.leadership.NextLeader;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.CoreView;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.trace.Inspection;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogListener;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs one group, and alone drives its core.
 *
 * <p>{@link #step} takes each {@link GroupEvent}, and gives it to the parts that it concerns. {@link #handle} carries out what the
 * core hands out, and {@link #perform} what the parts hand out. The parts do not know the core's queues (ADR 35). Belongs to the node
 * loop.
 *
 * <p>Effects happen in program order, but input for the core waits in the core's queue. A part that needs to see its result emits {@code
 * AfterCore}, and receives an event once the core has processed the queue.
 *
 * <p>The parts share the group's state, its storage and its {@code EntryApplier}. For calls that return a result, {@link RunningNode}
 * connects a few of them directly. Tasks that span all groups, such as heartbeats and leader balancing, read a group's state and update its
 * {@code VotingRight} directly. They act on the core only through events.
 */
final class GroupEngine implements GroupLoop.Engine, ReadyHandler, RaftTracer, CoreView {
    /** About the number of batches that a busy group has in flight: one each to send, to save, to apply and to answer. */
    private static final int BATCHES_IN_FLIGHT = 4;

    private final OpenHost host;
    private final RunningNode<?> parts;
    private final LogListeners logListeners = new LogListeners();

    /** {@code parts} must be complete before the first event. */
    GroupEngine(OpenHost host, RunningNode<?> parts) {
        this.host = host;
        this.parts = parts;
    }

    /** Puts the queues in front of the core. The core abstains until this member may vote, and its first election leaves out {@code skippedTerms}. */
    Node newNode(int skippedTerms) {
        parts.core.skipTerms(skippedTerms);
        parts.core.step(new LocalEvent.Abstain(true));
        return new Node(parts.core, parts.loop::queueCoreRun, NodeLimits.DEFAULT,
                host.suspendableClock, this);
    }

    @Override
    public void step(GroupEvent event) {
        switch (event) {
            case GroupEvent.FromLog news -> fromLog(news);
            case GroupEvent.FromApply news -> fromApply(news);
            case GroupEvent.FromApplication input -> fromApplication(input);
            case GroupEvent.Tick() -> tick();
            case GroupEvent.Reminder reminder -> remind(reminder);
            case GroupEvent.Call call -> call(call);
            case GroupEvent.FromPeers news -> fromPeers(news);
            case GroupEvent.SnapshotReceived late when !parts.repair.votingRight()
                    .admits(late.header().snapshot()) ->
                late.snapshot().release(); // This member has found its loss during the transfer.
            case GroupEvent.SnapshotEvent news -> parts.snapshots.step(news);
            case GroupEvent.CoreInput input -> enqueue(input);
            case GroupEvent.Start() -> start();
            case GroupEvent.Stop stop -> stop(stop.failure());
        }
    }

    @Override
    public boolean enqueue(GroupEvent.CoreInput input) {
        switch (input) {
            case GroupEvent.Propose one when one.waitsForFlush() -> parts.node.enqueue(one);
            case GroupEvent.Propose one -> parts.node.propose(one);
            case GroupEvent.FlushProposals() -> parts.node.flush();
            case GroupEvent.Received(Message message) -> {
                return parts.node.step(message);
            }
        }
        return true;
    }

    /**
     * Performs all effects of one {@link Ready}, in this order:
     * <ol>
     * <li><b>Send.</b> Messages leave at once: a leader sends entries while its own disk writes them (Raft thesis 10.2.1). Vote requests wait
     * for the disk: otherwise, a candidate that crashes before its own vote is durable could be elected twice in one term.
     * <li><b>Save.</b> The WAL loop writes the entries, calls fsync, and posts {@link GroupEvent.Saved}.
     * <li><b>Apply.</b> The apply loop gives the committed entries to the state machine, completes the proposals, and posts
     * {@link GroupEvent.Applied}.
     * <li><b>Notify.</b> Observers learn the leader, and reads learn the index that they wait for.
     * </ol>
     */
    @Override
    public void handle(Ready ready) {
        long term = parts.core.term();
        parts.timeline.ready(ready, term);
        logListeners.handle(ready);
        if (term != parts.group.status().term()) {
            parts.group.termChanged(term);
        }
        List<Message> voteRequests = parts.outbox.send(ready.messages());
        ready.storageAppend().ifPresent(append -> {
            if (!append.snapshot().isEmpty()) {
                parts.snapshots.accepted(append.snapshot().id());
            }
            if (parts.group.history().follow(append, parts.core.leader())) {
                host.introductions.announceChange(parts.group.id());
            }
            parts.log.submit(append.withResponses(voteRequests));
            reportLoad(append.entries().size());
        });
        ready.storageApply().ifPresent(apply -> {
            parts.storage.applying(apply.entries());
            parts.applies.submit(apply);
            parts.membership.advance(); // A change of members may wait for these entries.
        });
        ready.softState().ifPresent(parts.group::roleChanged);
        ready.droppedReads().forEach(read -> parts.reads.dropped(read.context(), read.reason()));
        ready.readStates().forEach(read -> {
            parts.timeline.readIndexKnown(read.context(), read.index());
            parts.reads.indexKnown(read);
        });
    }

    /*
     * After a small batch, the node loop lets callers run it (ADR 12). A thread that does so cannot propose meanwhile, so its next batch has
     * one entry again, however many proposals it has to make. The pending proposals show that load.
     */
    private void reportLoad(int entryCount) {
        if (entryCount > 0) {
            host.nodeLoop
                    .dealtWith(Math.max(entryCount, parts.proposals.count() / BATCHES_IN_FLIGHT));
        }
    }

    void perform(GroupEffect effect) {
        switch (effect) {
            case GroupEffect.StepCore(LocalEvent event) -> parts.node.step(event);
            case GroupEffect.Respond(Message response) -> parts.outbox.respond(response);
            case GroupEffect.ReadIndex(Bytes context) -> readIndex(context);
            case GroupEffect.Schedule(var event, long nanos) -> parts.loop.schedule(event, nanos);
            case GroupEffect.TickCore() -> parts.node.tick();
            case GroupEffect.CountSleptTick() -> parts.core.tick();
            case GroupEffect.StepMessage(Message message) -> parts.node.step(message);
            case GroupEffect.TransferLeader(long to, var result) -> transferLeader(to, result);
            case GroupEffect.ProposeEmpty() -> parts.node.propose(Bytes.EMPTY, _ -> {});
            case GroupEffect.ProposeAsLeader(ConfChange change, var result) -> {
                parts.proposals.proposeAsLeader(change, result);
                postAfter(result, new GroupEvent.ChangeEnded());
            }
            case GroupEffect.ProposeChange(ConfChange change, var result) -> {
                parts.proposals.propose(change, result);
                postAfter(result, new GroupEvent.ChangeEnded());
            }
            case GroupEffect.AdvanceMembership() -> {
                var _ = parts.node.fullStatus().thenAccept(parts.membership::check);
            }
            case GroupEffect.AfterCore(GroupEvent event) ->
                postAfter(parts.node.fullStatus(), event);

            case GroupEffect.MakeStateDurable() -> {
                if (parts.snapshots.makeDurable()) {
                    parts.log.compaction().snapshotBegun();
                }
            }
            case GroupEffect.TakeState(var job, var failed) -> parts.applier.takeState(job, failed);
            case GroupEffect.ReportFailedSnapshot(Exception failure) -> {
                parts.log.compaction().notWritten();
                parts.group.observers().tell(one -> one.snapshotFailed(failure));
            }
            case GroupEffect.DropSnapshots(long first) -> parts.snapshots.firstIndex(first);
            case GroupEffect.SendSnapshot(var header) -> {
                parts.log.compaction().sending(header.to(), header.snapshot().index());
                parts.snapshots.send(header);
            }
            case GroupEffect.RestoreSnapshot(EntryId id) ->
                parts.applier.restore(parts.snapshots.take(id));

            case GroupEffect.ClearLog() -> clearLog();
            case GroupEffect.FollowLeader(long leader) ->
                parts.all.forEach(part -> part.leaderChanged(leader));
            case GroupEffect.GiveUpLeadership(var end) -> parts.leadership.handOver().request(end);
            case GroupEffect.GiveWayToQuicker() -> parts.leadership.handOver().giveWayToQuicker();
            case GroupEffect.Rebalance() -> host.balancer.changed(parts.leadership.next());
            case GroupEffect.Introduce() -> host.introductions.announceChange(parts.group.id());
            case GroupEffect.SendReport() -> host.introductions.changed(parts.group.id());
            case GroupEffect.Notify(var news) -> {
                parts.membership.advance(); // A call that removes this member ends before an observer stops the group.
                parts.group.observers().tell(news);
            }
        }
    }

    private void fromLog(GroupEvent.FromLog news) {
        switch (news) {
            case GroupEvent.Saved(var appends) -> parts.log.saved(appends);
            case GroupEvent.LogFull(boolean isFull) -> parts.group.logFull(isFull);
            case GroupEvent.DiskSlow(Duration fsync) ->
                parts.group.observers().tell(one -> one.diskSlow(fsync));
            case GroupEvent.SpaceWanted(long index) -> parts.log.compaction().force(index);
            case GroupEvent.LogUnreadable() -> parts.log.rescue();
            case GroupEvent.TurnBegan() -> parts.node.entriesLoaded();
            case GroupEvent.PageRead(var page) -> {
                parts.storage.pages().loaded(page);
                parts.node.entriesLoaded();
            }
            case GroupEvent.PageFailed(long from, var why) -> parts.log.pages().failed(from, why);
        }
    }

    private void fromApply(GroupEvent.FromApply news) {
        switch (news) {
            case GroupEvent.Applied done -> applied(done);
            case GroupEvent.AttemptEnded attempt -> parts.ownSession.attemptEnded(attempt);
            case GroupEvent.Skipped(long index) -> parts.proposals.lost().unseenTo(index);
            case GroupEvent.ChangeCommitted committed -> putIntoForce(committed);
            case GroupEvent.ChangeEnded() -> parts.membership.advance();
            case GroupEvent.Restored done -> restored(done);
            case GroupEvent.StateCleared() -> parts.replacement.cleared();
            case GroupEvent.ApplyChecked check ->
                parts.diagnosis.applyChecked(check, parts.snapshots.isRestoring());
        }
    }

    private void fromApplication(GroupEvent.FromApplication input) {
        switch (input) {
            case GroupEvent.ReadsQueued() -> parts.reads.beginRound();
            case GroupEvent.StaleReadQueued() -> parts.reads.queued().startTimer();
            case GroupEvent.Export(var file, var result) -> parts.runningExport(file).begin(result);
            case GroupEvent.Inspect(Channels channels, var result) -> {
                // A fault in here fails the call, and not the group.
                var _ = result.completeAsync(() -> inside(channels), Runnable::run);
            }
            case GroupEvent.AddObserver(var observer) -> parts.group.observers().add(observer);
            case GroupEvent.AddLogListener(LogListener listener) ->
                logListeners.add(listener, parts.core.basicStatus().last().index());
            case GroupEvent.PrioritiesSet(var byMember) -> parts.group.prioritiesSet(byMember);
            case GroupEvent.AdmissionWaived() -> parts.repair.votingRight().waiveAdmission();
            case GroupEvent.LazinessChanged() -> {
                parts.applies.flush();
                host.introductions.announceChange(parts.group.id());
            }
            case GroupEvent.StateFull(boolean isFull) -> parts.group.stateFull(isFull);
        }
    }

    private void call(GroupEvent.Call call) {
        switch (call) {
            case GroupEvent.CallOnce once -> parts.ownSession.requested(once);
            case GroupEvent.ReadAtIndex read -> parts.reads.waitFor(read.index(), read.result());
            case GroupEvent.ChangeMembers change -> parts.membership.requested(change);
            case GroupEvent.TransferLeadership transfer -> parts.leadership.transfer(transfer);
            case GroupEvent.StepDown(var result) -> parts.leadership.handOver().request(result);
            case GroupEvent.AwaitVersion wait -> parts.proposals.await(wait);
            case GroupEvent.TakeSnapshot take -> parts.snapshots.requested(take);
            case GroupEvent.CompareMembers compare -> parts.comparisons.requested(compare);
            case GroupEvent.AskCoreStatus(var result) -> {
                var _ = parts.node.fullStatus().handle((status, stopped) -> stopped == null
                        ? result.complete(status)
                        : result.completeExceptionally(stopped));
            }
        }
    }

    private void fromPeers(GroupEvent.FromPeers news) {
        switch (news) {
            case GroupEvent.Unreachable(long peer) -> parts.node.reportUnreachable(peer);
            case GroupEvent.PeerGone(long peer) -> gone(peer);
            case GroupEvent.PeerChanged() -> {
                // The group is awake now, and its next tick looks at the peer.
            }
            case GroupEvent.RowChanged(long peer) -> {
                if (parts.sleep.rowChanged(peer)) { // The core first takes what waits for it.
                    parts.loop.post(new GroupEvent.LeaderSilent(peer));
                }
            }
            case GroupEvent.LeaderSilent(long leader) -> parts.sleep.countSilence(leader);
            case GroupEvent.ForwardRefused(var why) -> parts.proposals.forwarded().refused(why);
            case GroupEvent.ForwardNotSent(var lost) -> parts.proposals.forwarded().refuse(lost);
            case GroupEvent.RemovalReported(long peer, long index) -> {
                if (!parts.sleep.isInTouch()) { // The peer repeats a true report.
                    parts.group.removalReported(peer, index);
                }
            }
            case GroupEvent.RemovedBy(long peer) -> parts.group.removedBy(peer);
            case GroupEvent.RivalHeard(Member leader, boolean knewLostRun) -> {
                if (parts.repair.votingRight().isOnItsOwn()) {
                    parts.repair.rivalHeard(leader, knewLostRun);
                } else {
                    parts.reported().otherHistories().leaderHeard(leader);
                }
            }
            case GroupEvent.VotingRightChanged(boolean votes) -> votingRightChanged(votes);
            case GroupEvent.Demoted(long peer, var demotion) ->
                parts.replacement.demoted(peer, demotion);
            case GroupEvent.StartRefused(long peer, long index) ->
                parts.repair.startRefused(peer, index);
            case GroupEvent.ReportChanged() -> host.introductions.announceChange(parts.group.id());
            case GroupEvent.LossReported(long peer, GroupReport report) ->
                parts.repair.maybeRepair(peer, report);
            case GroupEvent.ChecksumsKnown known -> parts.comparisons.answered(known);
        }
    }

    private void remind(GroupEvent.Reminder reminder) {
        switch (reminder) {
            case GroupEvent.CommitNoticesDue() -> parts.outbox.notices().due();
            case GroupEvent.StateDurable(AppliedState at) -> {
                parts.log.stateDurable(at, parts.snapshots.madeIndex());
                parts.snapshots.logCompacted(at);
                parts.comparisons.snapshotTaken();
                parts.group.observers().tell(one -> one.snapshotTaken(at));
            }
            case GroupEvent.CompactionDue() ->
                parts.log.compaction().compact(parts.snapshots.madeIndex());
            case GroupEvent.BindingsDue() -> parts.repair.saveBindings();
            case GroupEvent.BindingsSaved attempt -> parts.repair.bindingsSaved(attempt);
            case GroupEvent.SetAsideEnded ended -> parts.replacement.setAsideEnded(ended.failure());
            case GroupEvent.StaleReadsDue() -> parts.reads.queued().expire();
            case GroupEvent.TrimDue() -> {
                if (parts.log.maybeTrim()) {
                    parts.applier.trim();
                    parts.proposals.trim();
                }
            }
            case GroupEvent.ReleaseDue(var removed) -> parts.peers.release(removed);
            case GroupEvent.OwnChecksumDue(var answer) -> answer.complete(new AskResult.Unknown());
        }
    }

    private void start() {
        parts.group.observers().add(host.instruments.observer(parts.group.id()));
        parts.repair.votingRight().advance();
        host.groupBegins();
        parts.loop.start();
        parts.node.start();
        parts.all.forEach(GroupPart::start);
    }

    private void tick() {
        // This call notices a suspension of the machine before somebody can set the wall clock.
        long _ = host.suspendableClock.nanos();
        Group group = parts.group;
        group.tick(parts.log.isOverLimit());
        if (group.status().isRemoved() && parts.sleep.isInTouch()) {
            group.dropRemovalReport();
        }
        parts.all.forEach(part -> part.tick(group.now()));
        host.introductions.touch(group.id());
        boolean isRepairQueued = host.memberFile.isQueued(group.id());
        boolean maySleep = parts.sleep.isPossible() && group.isIdle() && isIdle();
        if (parts.sleep.sleepOrTick(isRepairQueued, maySleep)) {
            parts.loop.sleep();
        }
        parts.maybeFence(); // The first entries may have been under way when the lineage changed.
    }

    @Override
    public boolean isIdle() {
        return parts.all.stream().allMatch(GroupPart::isIdle);
    }

    @Override
    public void failed(Throwable failure) {
        parts.failureLog().log(failure);
    }

    @Override
    public void stopCore() {
        parts.node.stop();
    }

    private void stop(@Nullable Throwable failure) {
        parts.all.forEach(GroupPart::stop);
        long servedTerm = parts.group.status().servedTerm();
        parts.group.stopped(failure);
        parts.group.observers().tellStopped(servedTerm, () -> parts.ended.complete(null));
    }

    private void applied(GroupEvent.Applied done) {
        boolean isLogFull = parts.log.applied(done, parts.snapshots.stateBytes());
        long term = done.applies().getLast().entries().getLast().term();
        parts.proposals.lost().applied(term);
        parts.group.termApplied(term);
        parts.snapshots.applied(done.index(), isLogFull);
    }

    /* A member that keeps its data no longer hears its leader, so it must refuse requests instead of forwarding them. */
    private void votingRightChanged(boolean votes) {
        parts.group.votingRightChanged(votes);
        if (parts.repair.votingRight().hasData(parts.core.basicStatus().last())
                && parts.repair.votingRight().step().hasOldLog()) {
            parts.node.forgetLeader();
        }
    }

    private void clearLog() {
        parts.log.clear();
        parts.core.logCleared();
        var _ = parts.node.fullStatus(); // The node publishes its status after a run.
        parts.peers.logCleared();
        parts.applier.clear();
    }

    private void restored(GroupEvent.Restored done) {
        if (done.hasReplacedState()) {
            parts.proposals.lost().unseenTo(done.at().index());
            parts.proposals.lost().applied(done.at().last().term());
        }
        Snapshot snapshot = parts.log.restoring();
        membershipChanged(snapshot.index(), snapshot.confState(), snapshot.data(), false);
        parts.repair.votingRight().restored();
        parts.snapshots.restored();
        parts.log.restored();
    }

    /* The group follows within the core's run. Otherwise the core could send messages by the new membership before the group has it. */
    private void putIntoForce(GroupEvent.ChangeCommitted committed) {
        long index = committed.id().index();
        ConfChange plain = ConfChangeEntries.plain(committed.change());
        parts.repair.bindings().apply(committed.id(), plain);
        var _ = parts.node.applyConfChange(committed.change())
                .whenComplete((next, failure) -> {
                    if (failure == null) {
                        membershipChanged(index, next, plain.context(), parts.peers.isNews(index));
                        parts.repair.changed(committed.id(), plain);
                        parts.applier.inForce(committed, next);
                    } else {
                        parts.loop.fail(failure);
                    }
                });
    }

    private void membershipChanged(long index, ConfState next, Bytes addresses, boolean isNews) {
        boolean movesAway = parts.group.membershipChanged(index, next);
        Set<Long> removed = parts.peers.changed(next, MemberAddresses.decode(addresses), isNews);
        GroupConfig config = parts.group.config();
        if (!removed.isEmpty()) { // They get an election timeout to learn of their removal.
            parts.loop.schedule(new GroupEvent.ReleaseDue(removed),
                    config.tick().toNanos() * config.electionTimeoutTicks());
        }
        if (movesAway) {
            host.formerGroups.add(new FormerGroups.LastMembers(config.group(),
                    new EntryId(parts.core.term(), index), parts.peers.present()));
        }
    }

    /* If the peer led, this member looks for a successor. */
    private void gone(long peer) {
        Group group = parts.group;
        if (peer == group.status().leader()) {
            parts.timeline.leaderGone(peer);
        } else if (group.status().isAsleep()) {
            return;
        }
        parts.proposals.lost().gone(peer);
        parts.node.reportGone(peer, NextLeader.electionOrder(group.id(), group.health()));
    }

    private void readIndex(Bytes context) {
        parts.node.readIndex(context, outcome -> {
            if (outcome instanceof ReadOutcome.Dropped dropped) {
                parts.reads.dropped(context, dropped.reason());
            }
        });
    }

    private void transferLeader(long to, CompletableFuture<TransferResult> result) {
        parts.node.transferLeader(to, outcome -> {
            if (outcome instanceof TransferOutcome.Dropped(DropReason reason, long leader)) {
                result.complete(new TransferResult.Refused(reason, leader));
            }
        });
    }

    private Inside inside(Channels channels) {
        return new Inspection(parts.timeline, parts.core).inside(channels,
                parts.group.status().firstIndex(), parts.log.durableStateIndex(),
                parts.log.openCount());
    }

    private void postAfter(CompletableFuture<?> step, GroupEvent event) {
        var _ = step.thenRun(() -> parts.loop.post(event));
    }

    @Override
    public void dropped(Message.Propose proposed, DropReason reason) {
        parts.proposals.forwarded().dropped(proposed, reason);
    }

    /* The core reports such a refusal only to its tracer. */
    @Override
    public void confChangeRefused(ConfChange change, TrackerConfig inForce,
            ConfChangeRefusal refusal) {
        parts.proposals.forwarded().changeRefused(change, refusal);
    }

    @Override
    public void uncommittedLimitReached() {
        parts.group.overloaded();
    }

    @Override
    public BasicStatus basicStatus() {
        return parts.core.basicStatus();
    }

    @Override
    public Status status() {
        return parts.core.status();
    }

    @Override
    public long term() {
        return parts.core.term();
    }

    @Override
    public long leader() {
        return parts.core.leader();
    }
}
