// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.log.Retention;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.wal.SnapshotMark;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Takes a snapshot of the group's state, and then compacts the log (Raft thesis 5.1; etcd: snapshotIfNeededAndCompactRaftLog).
 *
 * <ol>
 * <li>A snapshot is due after enough entries are {@linkplain #applied applied}, if the host {@linkplain #force needs the space}, on
 * {@linkplain #request request}, or if the core wants a {@link #snapshot} for a follower.
 * <li>{@link #begin} lets the apply loop take the state. A {@link SnapshotJob} makes it durable in the background.
 * <li>Once it is {@link #durable}, {@link #compact} removes the entries that the log's {@link Retention} gives up, and older snapshots.
 * </ol>
 *
 * <p>A state machine with its own storage makes that durable, and writes a file only for a follower. For any other state machine, the file
 * is the durable state. Belongs to the node loop, unless a method names another thread.
 */
public final class Compaction implements GroupPart {
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final Group group;
    private final Inbox inbox;
    private final GroupLog log;
    private final Retention retention;
    private final Snapshots snapshots;
    private final FailedAttempts failures;
    private final EntryApplier<?> applier;
    private final SnapshotSlots slots;
    private final SaveTiming timing;
    private final ReplayGuard replays;
    private final Runnable afterSnapshot;
    /** The applied index from which entries count towards the next snapshot. */
    private long countedFrom;
    /** The applied index when the last forced snapshot began. */
    private long forcedAt;
    /** Whether the state is being made durable. This lasts until the log is compacted: until then, it may still look full. */
    private boolean isBusy;
    /** Whether a file is being written for another member. That may take long. If the state is durable, the log is compacted meanwhile. */
    private boolean isWriting;
    /** Whether the core has asked for a snapshot while the state was being made durable. */
    private boolean isFileDeferred;
    /** Whether the last attempt to write a file has failed. */
    private boolean hasFileFailed;
    private long failedNanos;
    /** The requests that the snapshot in progress serves. */
    private List<CompletableFuture<AppliedState>> served = List.of();
    /** A snapshot that has begun may be too old for a request, so all new ones share the next snapshot. */
    private List<CompletableFuture<AppliedState>> waiting = new ArrayList<>();

    /**
     * @param limitedToIndex see {@link ReplayGuard}
     * @param afterSnapshot runs after each snapshot, before the observers hear of it
     */
    public Compaction(Group group, Inbox inbox, GroupLog log, Snapshots snapshots,
            EntryApplier<?> applier, SnapshotSlots slots, LongSupplier limitedToIndex,
            Runnable afterSnapshot) {
        this.group = group;
        this.inbox = inbox;
        this.log = log;
        this.snapshots = snapshots;
        this.applier = applier;
        this.slots = slots;
        this.afterSnapshot = afterSnapshot;
        retention = log.retention();
        failures = snapshots.failures();
        timing = new SaveTiming(group);
        replays = new ReplayGuard(group, this::force, limitedToIndex);
        countedFrom = applier.index();
    }

    /** Records that another {@code bytes} of entries are applied, up to {@code index}. Takes a snapshot if enough are new, or the log is full. */
    public void applied(long index, long bytes) {
        boolean isLogFull = retention.applied(bytes, snapshots.stateBytes());
        boolean isDue = index - countedFrom >= group.config().snapshotCount()
                || (isLogFull && index > countedFrom);
        if (failures.hasStateFailed() ? !mayRetry() : !isDue) {
            return;
        }
        countedFrom = index;
        if (!snapshots.isDirectoryState()) {
            maybeBegin();
        } else if (!isBusy) {
            timing.dueIn(0);
        }
    }

    /**
     * Removes the entries up to {@code index} as soon as possible. Members that need them will get a snapshot. This member takes one only if
     * its last one does not cover them.
     */
    public void force(long index) {
        long applied = group.core().basicStatus().applied();
        boolean needsSnapshot = retention.force(index);
        maybeCompact();
        // A state does not cover the empty entries at the end of the log, and another snapshot would not either.
        if (needsSnapshot && applied > forcedAt && maybeBegin()) {
            forcedAt = applied;
        }
    }

    /** See {@code RaftNode.takeSnapshot}. Any thread. */
    public CompletableFuture<AppliedState> request() {
        if (applier.index() == 0) {
            return CompletableFuture.failedFuture(refusal(
                    "the member has no state yet; wait until it has caught up with the leader"));
        }
        CompletableFuture<AppliedState> result = new GuardedFuture<>();
        inbox.post(new GroupEvent.Call(() -> {
            waiting.add(result);
            serveRequests();
        }, () -> refuseAsStopped(result)));
        return result.copy();
    }

    private void serveRequests() {
        if (snapshots.keepsData() || applier.index() == 0) {
            waiting.forEach(result -> result.completeExceptionally(
                    refusal("the member has lost data; wait until a leader has repaired it")));
            waiting.clear();
        }
        if (!waiting.isEmpty()) {
            countedFrom = applier.index();
            if (isFileDeferred) { // Otherwise, endless requests would keep a member waiting.
                maybeBeginForPeer();
            }
            maybeBegin();
        }
    }

    /** The snapshot that the core sends to a follower. If there is none yet, the core asks again after that follower's next response. */
    public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        Optional<Snapshot> offer = snapshots.offer(isWriting);
        if (offer.isEmpty()) {
            maybeBeginForPeer();
        }
        return offer.orElseThrow(SnapshotTemporarilyUnavailableException::new);
    }

    /* If there was no room for a file, the next attempt waits: it would fill the disk again, and the log needs the room. */
    private void maybeBeginForPeer() {
        boolean mayWrite = !isWriting && (!hasFileFailed || mayRetry());
        isFileDeferred = mayWrite && isBusy;
        if (mayWrite && !isBusy) {
            isWriting = true;
            hasFileFailed = false;
            begin(true);
        }
    }

    private boolean mayRetry() {
        return group.nanos() - failedNanos >= RETRY_NANOS;
    }

    /** Returns false, and does nothing, while a snapshot is in progress, or the member waits for a repair. */
    private boolean maybeBegin() {
        if (snapshots.keepsData()) {
            timing.clear();
            return false;
        }
        if (isBusy) {
            return false;
        }
        begin(false);
        return true;
    }

    /** Lets the apply loop take the state, once the host has a slot for this group. */
    private void begin(boolean isForPeer) {
        isBusy = true;
        timing.clear();
        served = waiting;
        waiting = new ArrayList<>();
        SnapshotJob job = snapshots.newJob(this, isForPeer);
        slots.take(group.id(), () -> applier.takeState(job, job::notSaved));
    }

    /** Called by the job once the state machine's own storage is durable. */
    void persisted(AppliedState at, boolean isForPeer) {
        if (!isWriting) {
            slots.release(group.id());
        }
        durable(at, isForPeer);
    }

    /** Called by the job once its file is durable. */
    void written(SendableSnapshot made, boolean isForPeer) {
        slots.release(group.id());
        snapshots.made(made);
        isWriting = false;
        hasFileFailed = false;
        if (!snapshots.hasOwnStorage()) {
            durable(made.at(), isForPeer);
        }
    }

    /** Compacts the log, and then answers the requests and tells the observers. */
    private void durable(AppliedState at, boolean isForPeer) {
        snapshots.stateSaved();
        if (isForPeer) {
            retention.madeForPeer(at.index());
        }
        afterCore(() -> {
            log.stateDurable(at);
            compact();
            end(result -> result.complete(at));
            afterSnapshot.run();
            group.observers().tell(one -> one.snapshotTaken(at));
        });
    }

    /** Compacts the log soon, if it keeps entries for lagging members. They may have caught up. */
    public void maybeCompact() {
        if (retention.hasSpareEntries()) {
            afterCore(this::compact);
        }
    }

    /* The core must first learn what is applied and acknowledged: the log keeps each entry that the core may still ask for. */
    private void afterCore(Runnable task) {
        inbox.whenAnswered(group.node().fullStatus(), _ -> inbox.post(task));
    }

    /** Removes the entries that no member needs, and the snapshots from which the log then no longer continues. */
    private void compact() {
        Optional<SnapshotMark> mark = retention.nextMark();
        if (mark.isPresent() && !snapshots.keepsData() && log.maybeCompactTo(mark.get())) {
            snapshots.dropBefore(group.status().firstIndex());
        }
    }

    /** Called by the job if it could not write its file. */
    void notWritten(Exception failure) {
        if (!snapshots.hasOwnStorage()) {
            notSaved(failure, true);
            return;
        }
        isWriting = false;
        retention.madeForPeer(0);
        failures.copyFailed(failure);
        failed(failure);
    }

    /** Called by the job if the state is not durable. */
    void notSaved(Exception failure, boolean isForPeer) {
        isWriting &= !isForPeer; // Otherwise an earlier job may still write its file.
        failures.stateFailed(failure);
        if (snapshots.isDirectoryState()) {
            timing.dueIn(RETRY_NANOS);
        }
        failed(failure);
        end(result -> result.completeExceptionally(failure));
    }

    private void failed(Exception failure) {
        slots.release(group.id());
        hasFileFailed = true;
        failedNanos = group.nanos();
        if (!(failure instanceof InterruptedIOException)) { // Otherwise the host is closing.
            forcedAt = 0;
            group.observers().tell(one -> one.snapshotFailed(failure));
        }
    }

    private void end(Consumer<CompletableFuture<AppliedState>> answer) {
        isBusy = false;
        served.forEach(answer);
        served = List.of();
        serveRequests();
    }

    /** Records that a leader's snapshot at {@code index} has replaced the state. */
    public void restored(long index) {
        countedFrom = index;
    }

    /** Why a member that needs a snapshot does not get one from this leader now. */
    public Optional<String> obstacleToSending() {
        return failures.ofState().or(failures::ofCopy).map(MemberProblem::explanation)
                .or(() -> Optional.of("its snapshot is still being written; retry later")
                        .filter(_ -> isWriting));
    }

    /** Whether no snapshot is being made or restored. */
    public boolean isAtRest() {
        return !isBusy && !isWriting && !snapshots.isRestoring();
    }

    /** Gives up all snapshots and plans, because a repair replaces the state. This must be {@linkplain #isAtRest at rest}. */
    public void clear() {
        snapshots.clear();
        timing.clear();
        retention.madeForPeer(0);
        forcedAt = 0;
    }

    @Override
    public void tick(long nowTick) {
        if (nowTick % group.config().electionTimeoutTicks() == 0) {
            maybeCompact();
        }
        replays.tick(nowTick);
        if (timing.mayBegin()) {
            countedFrom = applier.index();
            maybeBegin();
        }
    }

    /** Entries that the log keeps for a member that is away need no ticks. That member wakes the group, and so does a need for their space. */
    @Override
    public boolean isIdle() {
        return !timing.isDue() && replays.isIdle();
    }

    @Override
    public void stop() {
        slots.leave(group.id());
        served.forEach(Compaction::refuseAsStopped);
        waiting.forEach(Compaction::refuseAsStopped);
    }

    private static void refuseAsStopped(CompletableFuture<AppliedState> result) {
        result.completeExceptionally(refusal("the group has stopped"));
    }

    private static IllegalStateException refusal(String reason) {
        return new IllegalStateException("cannot take a snapshot: " + reason);
    }
}
