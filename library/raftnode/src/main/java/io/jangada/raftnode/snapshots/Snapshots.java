// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.Network;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.SnapshotSource;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.raftnode.state.SendableSnapshot;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a group. This class regularly makes the local state durable, so that the group
 * can remove old log entries. If the core asks, it makes a snapshot for lagging followers: a stream in one file, or a set of files.
 * {@link OutgoingSnapshots} sends those, and {@link IncomingSnapshots} receives the leader's. Belongs to the node loop, unless a method
 * names another thread. A {@link SnapshotJob} does the writing.
 */
public final class Snapshots implements GroupPart, SnapshotSource {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    /** Up to this size, a copy of a durable state stays on the disk after its transfer, in case another member needs it. */
    private static final long SPARE_BYTES_MAX = 8 << 20;

    /** What the snapshots of all groups of a host share. {@code nodeLoop} only times the expiry of a {@link PartialSnapshot}. */
    public record Shared(SnapshotDirectory directory, SnapshotSlots slots, SaveWatch watch,
            Network network,
            EventLoop nodeLoop, Executor background) {}

    private record Restore(ReceivedSnapshot snapshot, Meters.Meter meter) {}

    private final Group group;
    private final SnapshotStore store;
    private final SnapshotSlots slots;
    private final Executor fileWork;
    private final Inbox inbox;
    private final Consumer<GroupEffect> effects;
    private final AppliedIndex applied;
    private final GroupPeers peers;
    private final Agreement agreement;
    private final Bindings bindings;
    /** Whether this member waits for a repair, and so must neither write nor delete a snapshot. Thread-safe. */
    private final BooleanSupplier keepsData;
    private final boolean isPersistent;
    /** Null if the state machine has only streams. */
    private final @Nullable FileSets sets;
    /** Both are null unless the state is a {@code DirectoryState}. */
    private final @Nullable Saves saves;
    private final @Nullable SaveHealth health;
    private final SaveWatch watch;
    private final SnapshotRoom room;
    private final SaveTiming timing;
    private final FailedAttempts failures;
    private final Meters meters = new Meters();
    private final IncomingSnapshots incoming;
    private final OutgoingSnapshots outgoing;
    /**
     * The index of a snapshot that is made for a member, and that no member has been offered yet; 0
     * if there is none.
     */
    private long madeIndex;
    private long countedFrom;
    private @Nullable Restore restore;
    /**
     * Whether the state is being made durable. This lasts until the group has removed old log
     * entries: until then, the log may still look full.
     */
    private boolean busy;
    /**
     * Whether a snapshot file is being written for another member. That may take long. If the state
     * is durable, the group removes old log entries meanwhile.
     */
    private boolean writing;
    /** Whether the core has asked for a snapshot while the state was being made durable. */
    private boolean isFileDeferred;
    /** Whether the last attempt to write a file has failed. */
    private boolean fileFailed;
    private long fileFailedNanos;
    /** Whether the last attempt to make the state durable has failed. */
    private boolean stateFailed;
    /** Whether a transfer has failed to read a snapshot since the state was last made durable. */
    private boolean readFailed;
    /** The calls that the snapshot in progress serves. */
    private List<GroupEvent.TakeSnapshot> served = List.of();
    /** A snapshot that has begun may be too old for a call, so all new calls share the next one. */
    private List<GroupEvent.TakeSnapshot> waiting = new ArrayList<>();

    public Snapshots(Group group, Inbox inbox, Consumer<GroupEffect> effects, Shared host,
            @Nullable FileSets sets, @Nullable WorkingState<?> working, boolean isPersistent,
            AppliedIndex applied, GroupPeers peers, Agreement agreement, Bindings bindings,
            BooleanSupplier keepsData) {
        this.keepsData = keepsData;
        this.group = group;
        this.inbox = inbox;
        this.effects = effects;
        this.sets = sets;
        this.isPersistent = isPersistent;
        this.applied = applied;
        this.peers = peers;
        this.agreement = agreement;
        this.bindings = bindings;
        saves = working == null ? null : working.saves();
        failures = new FailedAttempts(group::nanos);
        health = working == null ? null : new SaveHealth(group, working, applied);
        watch = host.watch();
        timing = new SaveTiming(group);
        slots = host.slots();
        store = host.directory().store();
        fileWork = host.directory().fileWork();
        countedFrom = applied.index();
        room = new SnapshotRoom(store, applied, isPersistent, health);
        incoming = new IncomingSnapshots(group, inbox, applied, store, sets,
                new PartialSnapshot(host.nodeLoop(), fileWork), meters, room);
        outgoing = new OutgoingSnapshots(group, inbox, effects, host.network(), host.background(),
                meters);
    }

    @Override
    public void start() {
        if (health != null) {
            watch.add(health);
            deleteBefore(countedFrom + 1); // The last save has the state of those streams.
        }
    }

    public void step(GroupEvent.SnapshotEvent event) {
        switch (event) {
            case GroupEvent.StatePersisted done -> persisted(done.at(), done.isForPeer());
            case GroupEvent.StateNotSaved failed -> notSaved(failed.failure(), failed.isForPeer());
            case GroupEvent.SnapshotWritten done -> written(done.snapshot(), done.isForPeer());
            case GroupEvent.SnapshotNotWritten(Exception failure) -> notWritten(failure);
            case GroupEvent.SnapshotSent sent -> outgoing.sent(sent);
            case GroupEvent.SnapshotPauseOver over -> outgoing.pauseOver(over);
            case GroupEvent.SnapshotNotRead failed -> {
                readFailed = true;
                outgoing.notRead(failed);
            }
            case GroupEvent.SnapshotAged aged -> outgoing.aged(aged);
            case GroupEvent.SnapshotReceived received -> {
                incoming.received(received.snapshot());
                effects.accept(new GroupEffect.StepMessage(received.header()));
            }
        }
    }

    /** The agreement that these snapshots preserve. Any thread. */
    public Agreement agreement() {
        return agreement;
    }

    /**
     * Records the log's new first index. Snapshots before it are useless, because the log does not
     * continue from them.
     */
    public void firstIndex(long index) {
        incoming.releaseRefused();
        outgoing.retain(index - 1, peers.present());
        deleteBefore(index - 1);
    }

    private void deleteBefore(long index) {
        if (!store.hasBefore(group.id(), index) || keepsData.getAsBoolean()) {
            return;
        }
        fileWork.execute(() -> {
            try {
                store.deleteBefore(group.id(), index);
            } catch (IOException e) {
                LOGGER.log(Level.WARNING,
                        "failed to delete old snapshots, which still use disk space group="
                                + group.id(),
                        e);
            }
        });
    }

    @Override
    public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        // While saves fail, the last one still serves the members that it names.
        Set<Long> members = saves != null && stateFailed ? Set.of() : peers.present();
        maybeOfferLastSave(members);
        SendableSnapshot newest = outgoing.newest();
        if (newest != null && isEnough(newest.at(), group.status().firstIndex() - 1, members)) {
            List<Member> roster = new ArrayList<>(peers.roster());
            agreement.ofSnapshot()
                    .ifPresent(stamp -> roster.add(new Member(stamp.id(), List.of())));
            bindings.ofSnapshot().ifPresent(roster::add);
            group.history().id().carrier().ifPresent(roster::add);
            return new Snapshot(newest.at().last(), newest.at().confState(),
                    MemberAddresses.encode(roster, Manifest.offerOf(newest)));
        }
        makeFile();
        throw new SnapshotTemporarilyUnavailableException();
    }

    /* A new save would hold up this leader's commands. While saves fail, even the first one helps, together with the log. */
    private void maybeOfferLastSave(Set<Long> members) {
        if (saves == null || sets == null || outgoing.newest() != null || outgoing.isStreamWanted()
                || readFailed || writing) {
            return;
        }
        OutgoingFiles last = saves.share();
        if (last != null && (stateFailed || Generations.isPastStart(last.at().last()))
                && isEnough(last.at(), group.status().firstIndex() - 1, members)) {
            outgoing.replace(last);
        } else if (last != null) {
            last.release();
        }
    }

    /*
     * A member that is not in the snapshot's configuration could not use it, so an added member
     * needs a new snapshot.
     */
    private static boolean isEnough(AppliedState at, long indexMin, Set<Long> members) {
        return at.index() >= indexMin
                && AppliedMembership.ids(at.confState()).containsAll(members);
    }

    /*
     * If there was no room for a file, the next attempt waits: it would fill the disk again, and
     * the log needs the room.
     */
    private void makeFile() {
        boolean mayWrite = !writing && (!fileFailed || mayRetryFile());
        isFileDeferred = mayWrite && busy;
        if (mayWrite && !busy) {
            busy = true;
            writing = true;
            fileFailed = false;
            begin(true);
        }
    }

    private boolean mayRetryFile() {
        return group.nanos() - fileFailedNanos >= RETRY_NANOS;
    }

    /**
     * Records that all entries up to {@code index} are applied. If enough of them are new, or the log
     * is full, this makes the state durable, so that the group can remove old log entries. Does
     * nothing while that is in progress.
     */
    public void applied(long index, boolean logIsFull) {
        boolean isDue = index - countedFrom >= group.config().snapshotCount()
                || (logIsFull && index > countedFrom);
        if (stateFailed ? !mayRetryFile() : !isDue) {
            return;
        }
        countedFrom = index;
        if (saves == null) {
            makeDurable();
        } else if (!busy) {
            timing.dueIn(0);
        }
    }

    @Override
    public void tick(long nowTick) {
        if (timing.mayBegin()) {
            countedFrom = applied.index();
            makeDurable();
        }
    }

    @Override
    public boolean isIdle() {
        return !timing.isDue();
    }

    /**
     * Makes the state durable, so that the group can remove old log entries. Returns false, and does nothing, while that is in progress,
     * or the member waits for a repair.
     */
    public boolean makeDurable() {
        if (keepsData.getAsBoolean()) {
            timing.clear();
            return false;
        }
        if (busy) {
            return false;
        }
        busy = true;
        begin(false);
        return true;
    }

    /** See {@code RaftNode.takeSnapshot}. Any thread. */
    public CompletableFuture<AppliedState> request() {
        if (applied.index() == 0) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "cannot take a snapshot: the member has no state yet; wait until it"
                                    + " has caught up with the leader"));
        }
        var call = new GroupEvent.TakeSnapshot(new GuardedFuture<>());
        inbox.post(call);
        return call.result().copy();
    }

    public void requested(GroupEvent.TakeSnapshot call) {
        waiting.add(call);
        serveRequests();
    }

    private void serveRequests() {
        if (keepsData.getAsBoolean() || applied.index() == 0) {
            waiting.forEach(call -> call.result().completeExceptionally(new IllegalStateException(
                    "cannot take a snapshot: the member has lost data; wait until a leader has repaired it")));
            waiting.clear();
        }
        if (!waiting.isEmpty()) {
            countedFrom = applied.index();
            if (isFileDeferred) { // Otherwise, endless requests would keep a member waiting.
                makeFile();
            }
            makeDurable();
        }
    }

    /** The steps that are running. Any thread. */
    public List<SnapshotProgress> progress() {
        return meters.read();
    }

    /** What keeps this member from saving, restarting or taking a snapshot. Any thread. */
    public List<GroupProblem> problems() {
        List<GroupProblem> problems = new ArrayList<>();
        room.problem().ifPresent(problems::add);
        if (health != null) {
            problems.addAll(health.problems());
        }
        Stream.concat(failures.ofState().stream(), failures.ofCopy().stream())
                .forEach(why -> problems
                        .add(new MemberDetails.Problem(GroupProblem.SAVE_FAILED, why)));
        return problems;
    }

    /** Why a member that needs a snapshot does not get one from this leader now. */
    public Optional<String> obstacleToSending() {
        return failures.ofState().or(failures::ofCopy)
                .or(() -> Optional.of("its snapshot is still being written; retry later")
                        .filter(_ -> writing));
    }

    /** See {@link SaveHealth#obstacleToRecovery}. Any thread. */
    public Optional<String> obstacleToRecovery() {
        return Optional.ofNullable(health)
                .flatMap(known -> known.obstacleToRecovery().or(failures::ofState));
    }

    private void begin(boolean isForPeer) {
        timing.clear();
        served = waiting;
        waiting = new ArrayList<>();
        var job = new SnapshotJob(group, inbox, agreement, bindings, store,
                outgoing.isStreamWanted() ? null : sets, isPersistent, isForPeer, meters,
                meters.begin(Step.WAITING, 0));
        slots.take(group.id(), () -> effects.accept(new GroupEffect.TakeState(job, job::notSaved)));
    }

    /**
     * About how many bytes it takes to make the state durable; 0 if that is unknown, or the state
     * machine has its own storage.
     */
    public long stateBytes() {
        if (saves != null) {
            return saves.bytes();
        }
        SendableSnapshot newest = outgoing.newest();
        return isPersistent || newest == null ? 0 : newest.bytes();
    }

    /** The index of a snapshot that is made for a member, which will need the entries after it; 0 if there is none. */
    public long madeIndex() {
        return madeIndex;
    }

    private void persisted(AppliedState at, boolean isForPeer) {
        if (!writing) {
            slots.release(group.id());
        }
        durable(at, isForPeer);
    }

    private void written(SendableSnapshot made, boolean isForPeer) {
        slots.release(group.id());
        outgoing.replace(made);
        if (isPersistent && made instanceof StreamSnapshot && made.bytes() > SPARE_BYTES_MAX) {
            outgoing.dropWhenDelivered(() -> deleteBefore(made.at().index() + 1));
        }
        writing = false;
        fileFailed = false;
        failures.copyWritten();
        if (!isPersistent) {
            durable(made.at(), isForPeer);
        }
    }

    private void notWritten(Exception failure) {
        if (isPersistent) {
            writing = false;
            madeIndex = 0;
            failures.copyFailed(failure);
            failed(failure);
        } else {
            notSaved(failure, true);
        }
    }

    private void notSaved(Exception failure, boolean isForPeer) {
        writing &= !isForPeer; // Otherwise an earlier job may still write its file.
        stateFailed = true;
        failures.stateFailed(failure);
        if (health != null) {
            timing.dueIn(RETRY_NANOS);
        }
        failed(failure);
        end(call -> call.result().completeExceptionally(failure));
    }

    private void failed(Exception failure) {
        slots.release(group.id());
        fileFailed = true;
        fileFailedNanos = group.nanos();
        if (!(failure instanceof InterruptedIOException)) { // Otherwise the host is closing.
            effects.accept(new GroupEffect.ReportFailedSnapshot(failure));
        }
    }

    private void durable(AppliedState at, boolean isForPeer) {
        failures.stateSaved();
        stateFailed = false;
        readFailed = false;
        madeIndex = isForPeer ? at.index() : madeIndex;
        effects.accept(new GroupEffect.AfterCore(new GroupEvent.StateDurable(at)));
    }

    /** Ends the snapshot {@code at}, after the log has removed its old entries. */
    public void logCompacted(AppliedState at) {
        end(call -> call.result().complete(at));
    }

    private void end(Consumer<GroupEvent.TakeSnapshot> answer) {
        busy = false;
        served.forEach(answer);
        served = List.of();
        serveRequests();
    }

    /** Sends the snapshot of {@code message}, and reports to the core whether it has arrived. */
    public void send(Message.InstallSnapshot message) {
        madeIndex = 0;
        outgoing.send(message);
    }

    /**
     * Returns where the network writes the leader's snapshot. Any thread that may block.
     *
     * @throws DiskFullException if there is no room for the snapshot and for the state that is
     *     made from it beside the current one; the received part is then deleted
     */
    public SnapshotSink receive(SnapshotOffer offer) throws IOException {
        if (health != null) {
            health.checkReplaceable();
        }
        try {
            agreement.offered(offer.header().snapshot());
        } catch (IllegalArgumentException | NewerVersionException wrongProgram) {
            inbox.fail(wrongProgram);
            throw new IOException(
                    "this member's version of the application cannot read the leader's snapshot, so"
                            + " the group stops on this member; run the same application version and state machine as the leader",
                    wrongProgram);
        }
        group.history().offered(offer.header().snapshot());
        bindings.offered(offer.header().snapshot());
        return incoming.receive(offer);
    }

    /** Records that the core has accepted the snapshot {@code id}. */
    public void accepted(EntryId id) {
        incoming.accepted(id);
    }

    /** Returns the snapshot {@code id}, which the core has accepted. It stays until {@link #restored}. */
    public ReceivedSnapshot take(EntryId id) {
        ReceivedSnapshot taken = incoming.take(id);
        if (taken == null) {
            throw new IllegalStateException(
                    "internal error: Raft accepted the snapshot " + id
                            + ", but its file was not received; please"
                            + " report this error");
        }
        restore = new Restore(taken, meters.begin(Step.RESTORING, id.index()));
        // The state machine takes a set of files over, so only a stream can be sent on. A directory state sends its save.
        outgoing.replace(saves == null && taken instanceof StreamSnapshot stream ? stream : null);
        return taken;
    }

    /** Whether no snapshot is being made or restored. */
    public boolean isAtRest() {
        return !busy && !writing && restore == null;
    }

    /** Gives up the snapshots that this member sends or has received, because a repair replaces its state. It must be {@linkplain #isAtRest at rest}. */
    public void clear() {
        incoming.stop();
        outgoing.replace(null);
        room.keepsOldState();
        timing.clear();
        failures.stateSaved();
        stateFailed = false;
        madeIndex = 0;
    }

    public boolean isRestoring() {
        return restore != null;
    }

    /** Records that the state machine has restored the snapshot from {@link #take}. */
    public void restored() {
        Restore done = Objects.requireNonNull(restore);
        restore = null;
        countedFrom = done.snapshot().at().index();
        done.meter().close();
        done.snapshot().release();
        if (saves != null) {
            deleteBefore(countedFrom + 1);
        }
    }

    /** Records that the group has stopped. A snapshot that the next start may need stays on the disk. */
    @Override
    public void stop() {
        if (saves != null && health != null) {
            watch.remove(health);
            saves.close();
        }
        slots.leave(group.id());
        incoming.stop();
        outgoing.replace(null);
        if (restore != null && restore.snapshot() instanceof StreamSnapshot stream) {
            stream.release();
        }
        served.forEach(GroupEvent.Call::refuse);
        waiting.forEach(GroupEvent.Call::refuse);
    }
}
