// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.Network;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.SnapshotSource;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.agreement.Agreement;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a group. This class regularly makes the local state durable, so that the group
 * can remove old log entries. If the core asks, it makes a snapshot for lagging followers: a stream in one file, or a set of files.
 * {@link OutgoingSnapshots} sends those, and {@link IncomingSnapshots} receives the leader's. Belongs to the node loop, unless a method
 * names another thread. {@link #write} and its helpers run in the background.
 */
public final class Snapshots implements SnapshotSource {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    /** Up to this size, a copy of a durable state stays on the disk after its transfer, in case another member needs it. */
    private static final long SPARE_BYTES_MAX = 8 << 20;

    /** The operations of the group that its snapshots need. Any thread may call them. */
    public interface Owner {
        /**
         * Takes the state machine's state on the apply loop, and calls {@code then} with it in the background.
         */
        void takeState(Consumer<StateSnapshot> then);

        /** The index of the last applied entry. */
        public long applied();

        /**
         * Reports that the state up to {@code at} is durable. The group removes old log entries and
         * then runs {@code cut}. Node loop.
         */
        void durable(AppliedState at, Runnable cut);

        /**
         * Reports that another {@code appliedBytes} of entries are applied. Returns whether a
         * snapshot is due. Node loop.
         */
        boolean isLogFull(long appliedBytes);

        /** Reports that {@code peer} is offered the snapshot at {@code index}. Node loop. */
        void sending(long peer, long index);

        /** Reports that the state could not be written to a file. Node loop. */
        void notWritten(Exception failure);

        /** Reports whether {@code peer} has received its snapshot. */
        void reportSnapshot(long peer, boolean delivered);

        /** Reports a complete snapshot from the leader. Node loop. */
        void received(Message.InstallSnapshot header);

    }

    private record Restore(ReceivedSnapshot snapshot, Meters.Meter meter) {}

    private final long group;
    private final SnapshotStore store;
    private final SnapshotSlots slots;
    private final Executor fileWork;
    private final GroupLoop loop;
    private final LogLevels levels;
    private final GroupPeers peers;
    private final Agreement agreement;
    private final long snapshotCount;
    private final boolean isPersistent;
    /** Null if the state machine has only streams. */
    private final @Nullable FileSets sets;
    private final Meters meters = new Meters();
    private final SnapshotRequests requests = new SnapshotRequests();
    private final IncomingSnapshots incoming;
    private final OutgoingSnapshots outgoing;
    /**
     * The index of a snapshot that is made for a member, and that no member has been offered yet; 0
     * if there is none.
     */
    private long madeIndex;
    private long firstIndex = 1;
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
    /** Written once, before any loop has a task of this group. */
    private @Nullable Owner attached;

    /**
     * Does nothing before a group is attached.
     *
     * @throws IllegalArgumentException if the state machine has file snapshots, but no storage
     */
    public Snapshots(GroupConfig config, GroupLoop loop, StateMachine<?> machine, GroupPeers peers,
            SnapshotDirectory directory, SnapshotSlots slots, Network network, EventLoop nodeLoop,
            Executor background, LogLevels levels, RandomGenerator random, Agreement agreement) {
        group = config.group();
        snapshotCount = config.snapshotCount();
        this.levels = levels;
        this.loop = loop;
        this.peers = peers;
        this.agreement = agreement;
        this.slots = slots;
        isPersistent = machine.isPersistent();
        store = directory.store();
        fileWork = directory.fileWork();
        sets = machine.hasFileSnapshots() ? directory.sets(group, random.nextLong()) : null;
        if (sets != null && !isPersistent) {
            throw new IllegalArgumentException("the state machine of group " + group
                    + " has file snapshots, so isPersistent must return true");
        }
        incoming = new IncomingSnapshots(group, loop, this::owner, store, sets,
                new PartialSnapshot(nodeLoop, fileWork), meters);
        outgoing = new OutgoingSnapshots(group, loop, this::owner, network, background, levels,
                meters);
    }

    /**
     * Repeats a restore of files that a crash has interrupted, and returns the state machine's position. For the thread that starts the
     * group.
     *
     * @param held the result of {@link StateMachine#recover}
     * @param mark the entry after which the log begins
     */
    public AppliedState recoverFiles(StateMachine<?> machine, AppliedState held, EntryId mark)
            throws IOException {
        return sets == null ? held : sets.recover(machine, held, mark);
    }

    /** The agreement that these snapshots preserve. Any thread. */
    public Agreement agreement() {
        return agreement;
    }

    /** Attaches the group. Before that, its recovery has already used this object. */
    public void attach(Owner owner) {
        attached = owner;
    }

    private Owner owner() {
        return Objects.requireNonNull(attached);
    }

    /**
     * Records the log's new first index. Snapshots before it are useless, because the log does not
     * continue from them.
     */
    public void firstIndex(long index) {
        firstIndex = index;
        incoming.releaseRefused();
        outgoing.retain(index - 1, peers.present());
        deleteBefore(index - 1);
    }

    private void deleteBefore(long index) {
        if (!store.hasBefore(group, index)) {
            return;
        }
        fileWork.execute(() -> {
            try {
                store.deleteBefore(group, index);
            } catch (IOException e) {
                LOGGER.log(Level.WARNING, "cannot delete old snapshots", e);
            }
        });
    }

    @Override
    public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        Set<Long> members = peers.present();
        SendableSnapshot newest = outgoing.newest();
        if (newest != null && isEnough(newest.at(), firstIndex - 1, members)) {
            List<Member> roster = new ArrayList<>(peers.roster());
            agreement.ofSnapshot()
                    .ifPresent(stamp -> roster.add(new Member(stamp.id(), List.of())));
            return new Snapshot(newest.at().last(), newest.at().confState(),
                    MemberAddresses.encode(roster,
                            newest instanceof OutgoingFiles ? Manifest.OFFERED : Bytes.EMPTY));
        }
        makeFile();
        throw new SnapshotTemporarilyUnavailableException();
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

    /** Records that the state up to {@code index} is durable. */
    public void countFrom(long index) {
        countedFrom = index;
    }

    private boolean mayRetryFile() {
        return loop.nanos() - fileFailedNanos >= RETRY_NANOS;
    }

    /**
     * Records that all entries up to {@code index} are applied. If enough of them are new, or the log
     * is full, this makes the state durable, so that the group can remove old log entries. Does
     * nothing while that is in progress.
     *
     * @param bytes the size of the entries since the last call
     */
    public void applied(long index, long bytes) {
        boolean logIsFull = owner().isLogFull(bytes);
        boolean isDue = index - countedFrom >= snapshotCount || (logIsFull && index > countedFrom);
        if ((isPersistent || !fileFailed) ? !isDue : !mayRetryFile()) {
            return;
        }
        countedFrom = index;
        makeDurable();
    }

    /**
     * Makes the state durable, so that the group can remove old log entries. Returns false, and does nothing, while that is in progress.
     */
    public boolean makeDurable() {
        if (busy) {
            return false;
        }
        busy = true;
        begin(false);
        return true;
    }

    /** See {@code RaftNode.takeSnapshot}. Any thread. */
    public CompletableFuture<AppliedState> request() {
        if (owner().applied() == 0) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("no snapshot: the member has no state yet"));
        }
        CompletableFuture<AppliedState> taken = requests.add();
        loop.execute(this::serveRequests);
        return taken;
    }

    private void serveRequests() {
        if (requests.waitForNext()) {
            countedFrom = owner().applied();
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

    private void begin(boolean fileWanted) {
        requests.begin();
        FileSets target = outgoing.isStreamWanted() ? null : sets;
        Meters.Meter waiting = meters.begin(Step.WAITING, 0);
        slots.take(group, () -> owner().takeState(state -> {
            waiting.close();
            write(state, fileWanted, target);
        }));
    }

    /**
     * About how many bytes it takes to make the state durable; 0 if that is unknown, or the state
     * machine has its own storage.
     */
    public long stateBytes() {
        SendableSnapshot newest = outgoing.newest();
        return isPersistent || newest == null ? 0 : newest.bytes();
    }

    /** The index of a snapshot that is made for a member, which will need the entries after it; 0 if there is none. */
    public long madeIndex() {
        return madeIndex;
    }

    /*
     * If the state machine cannot store its own state, the member cannot continue. A file that
     * cannot be written, for example because the disk is full, is no such failure: the log keeps
     * its entries, and the next snapshot tries again.
     */
    private void write(StateSnapshot state, boolean fileWanted, @Nullable FileSets target) {
        try (state) {
            agreement.save(state.at().last());
            if (isPersistent) {
                Meters.Meter persisting = meters.begin(Step.PERSISTING, state.at().index());
                try (persisting) {
                    state.persist();
                }
                AppliedState at = state.at();
                loop.execute(() -> {
                    if (!writing) {
                        slots.release(group);
                    }
                    madeIndex = fileWanted ? at.index() : madeIndex;
                    durable(at);
                });
            }
            if (fileWanted || !isPersistent) {
                writeFile(state, fileWanted, target);
            }
        } catch (IOException | RuntimeException e) {
            loop.fail(e);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            loop.fail(new IllegalStateException("the state cannot be written", own));
        }
    }

    private void writeFile(StateSnapshot state, boolean fileWanted, @Nullable FileSets target) {
        AppliedState at = state.at();
        try {
            SendableSnapshot made = target == null
                    ? writeStream(state)
                    : OutgoingFiles.make(target, state, meters);
            loop.execute(() -> {
                slots.release(group);
                outgoing.replace(made);
                if (isPersistent && target == null && made.bytes() > SPARE_BYTES_MAX) {
                    outgoing.dropWhenDelivered(() -> deleteBefore(at.index() + 1));
                }
                writing = false;
                fileFailed = false;
                if (!isPersistent) {
                    madeIndex = fileWanted ? at.index() : madeIndex;
                    durable(at);
                }
            });
        } catch (IOException | UncheckedIOException e) {
            boolean isStopped = e instanceof InterruptedIOException;
            LOGGER.log(
                    isStopped
                            ? Level.DEBUG
                            : levels.of(Level.WARNING, "snapshot not written", group),
                    "snapshot not written", e);
            loop.execute(() -> {
                slots.release(group);
                busy = busy && isPersistent;
                writing = false;
                madeIndex = isPersistent ? 0 : madeIndex;
                fileFailed = true;
                fileFailedNanos = loop.nanos();
                if (!isStopped) {
                    owner().notWritten(e);
                }
                if (!isPersistent) {
                    requests.end().ifPresent(taken -> taken.completeExceptionally(e));
                    serveRequests();
                }
            });
        }
    }

    /*
     * If the file only serves a follower, it must leave room for the log. Otherwise the file allows
     * the log to free room.
     */
    private StreamSnapshot writeStream(StateSnapshot state) throws IOException {
        AppliedState at = state.at();
        try (Meters.Meter meter = meters.begin(Step.WRITING, at.index());
                SnapshotWriter out = store.begin(group, at.last(), at.confState(),
                        isPersistent ? SnapshotStore.LOG_RESERVE_BYTES : 0)) {
            state.writeTo(meter.counting(out));
            return new StreamSnapshot(store, out.commit());
        }
    }

    private void durable(AppliedState at) {
        owner().durable(at, () -> {
            busy = false;
            requests.end().ifPresent(taken -> taken.complete(at));
            serveRequests();
        });
    }

    /** Sends the snapshot of {@code message}, and reports to the core whether it has arrived. */
    public void send(Message.InstallSnapshot message) {
        madeIndex = 0;
        owner().sending(message.to(), message.snapshot().index());
        outgoing.send(message);
    }

    /**
     * Returns where the network writes the leader's snapshot. Any thread that may block.
     *
     * @throws DiskFullException if there is no room for the snapshot and for the state that is
     *     made from it beside the current one; the received part is then deleted
     */
    public SnapshotSink receive(SnapshotOffer offer) throws IOException {
        try {
            agreement.offered(offer.header().snapshot());
        } catch (IllegalArgumentException | NewerVersionException wrongProgram) {
            loop.fail(wrongProgram);
            throw new IOException("this member's program cannot read the snapshot", wrongProgram);
        }
        return incoming.receive(offer, isPersistent && owner().applied() > 0);
    }

    /** Records that the core has accepted the snapshot {@code id}. */
    public void accepted(EntryId id) {
        incoming.accepted(id);
    }

    /** Returns the snapshot {@code id}, which the core has accepted; null if there is none. It stays until {@link #restored}. */
    @Nullable
    public ReceivedSnapshot take(EntryId id) {
        ReceivedSnapshot taken = incoming.take(id);
        if (taken != null) {
            restore = new Restore(taken, meters.begin(Step.RESTORING, id.index()));
            // The state machine takes a set of files over, so only a stream can be sent on.
            outgoing.replace(taken instanceof StreamSnapshot stream ? stream : null);
        }
        return taken;
    }

    /** Records that the state machine has restored the snapshot from {@link #take}. */
    public void restored() {
        Restore done = Objects.requireNonNull(restore);
        restore = null;
        done.meter().close();
        done.snapshot().release();
    }

    /** Records that the group has stopped. A snapshot that the next start may need stays on the disk. */
    public void stop() {
        slots.leave(group);
        incoming.stop();
        outgoing.replace(null);
        if (restore != null && restore.snapshot() instanceof StreamSnapshot stream) {
            stream.release();
        }
        requests.stop();
    }
}
