// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.Network;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.SnapshotSource;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.host.SnapshotSlots;
import io.jangada.raftnode.membership.GroupPeers;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotReceiver;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a group. This class regularly makes the local state durable, so that the group
 * can remove old log entries. If the core asks, it makes snapshot files for lagging followers and
 * sends them. It also receives the leader's snapshots. Background threads write and read the files.
 * Belongs to the node loop, except the sink and {@link #write}, which run on the apply loop and in
 * background threads.
 */
public final class Snapshots implements SnapshotSource {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final int RECEIVED_MAX = 8;
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(5).toNanos();

    /** The operations of the group that its snapshots need. Any thread may call them. */
    public interface Group {
        /**
         * Takes the state machine's state on the apply loop, and calls {@code then} with it in the background.
         */
        void takeState(Consumer<StateSnapshot> then);

        /** The index of the last applied entry. */
        public long applied();

        /** The current membership. */
        ConfState confState();

        /** Runs {@code task} on the node loop. */
        void onNodeLoop(Runnable task);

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

        /**
         * Reports that the local state could not be made durable, so that the member cannot
         * continue.
         */
        void failed(Exception failure);
    }

    private final long group;
    private final SnapshotStore store;
    private final SnapshotSlots slots;
    private final Executor background;
    private final Executor fileWork;
    private final EventLoop nodeLoop;
    private final Clock clock;
    private final Network network;
    private final GroupPeers peers;
    private final long snapshotCount;
    private final boolean isPersistent;
    private final PartialSnapshot partial;
    private final TreeMap<EntryId, SnapshotFile> received = new TreeMap<>();
    /** The index of the last snapshot that each member was offered, while the log continues from it. */
    private final Map<Long, Long> sent = new HashMap<>();
    /** The number of the last offer to each member. */
    private final Map<Long, Long> offered = new HashMap<>();
    private long offers;
    private final SplittableRandom pauses;
    /**
     * The index of a snapshot that is made for a member, and that no member has been offered yet; 0
     * if there is none.
     */
    private long madeIndex;
    private long firstIndex = 1;
    private long countedFrom;
    private @Nullable SnapshotFile newest;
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
    /** Whether the last attempt to write a file has failed. */
    private boolean fileFailed;
    private long fileFailedNanos;
    /** Written once, before any loop has a task of this group. */
    private @Nullable Group attached;

    /**
     * Does nothing before a group is attached.
     *
     * @param isPersistent whether the state machine keeps its state in its own storage
     */
    public Snapshots(GroupConfig config, HostParts host, GroupPeers peers, boolean isPersistent) {
        this.peers = peers;
        this.isPersistent = isPersistent;
        group = config.group();
        snapshotCount = config.snapshotCount();
        store = host.snapshots();
        slots = host.snapshotSlots();
        background = host.loops().background();
        fileWork = host.fileWork();
        nodeLoop = host.nodeLoop();
        pauses = new SplittableRandom(group);
        clock = host.loops().clock();
        network = host.network();
        partial = new PartialSnapshot(host);
    }

    /** Attaches the group. Before that, its recovery has already used this object. */
    public void attach(Group owner) {
        attached = owner;
    }

    private Group owner() {
        return Objects.requireNonNull(attached);
    }

    /**
     * Records the log's new first index. Snapshots before it are useless, because the log does not
     * continue from them.
     */
    public void firstIndex(long index) {
        firstIndex = index;
        if (newest != null && newest.id().index() < index - 1) {
            newest = null;
        }
        received.values().removeIf(this::isRefused);
        sent.values().removeIf(at -> at < index - 1);
        offered.keySet().retainAll(peers.present());
        if (!store.hasBefore(group, index - 1)) {
            return;
        }
        fileWork.execute(() -> {
            try {
                store.deleteBefore(group, index - 1);
            } catch (IOException e) {
                LOGGER.log(Level.WARNING, "cannot delete old snapshots", e);
            }
        });
    }

    @Override
    public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
        Set<Long> members = peers.present();
        SnapshotFile file = newest;
        if (file != null && isEnough(file, firstIndex - 1, members)) {
            return new Snapshot(file.id(), file.confState(), peers.encode());
        }
        makeFile();
        throw new SnapshotTemporarilyUnavailableException();
    }

    /*
     * A member that is not in the snapshot's configuration could not use it, so an added member
     * needs a new snapshot.
     */
    private static boolean isEnough(SnapshotFile file, long indexMin, Set<Long> members) {
        return file.id().index() >= indexMin
                && GroupPeers.ids(file.confState()).containsAll(members);
    }

    /*
     * If there was no room for a file, the next attempt waits: it would fill the disk again, and
     * the log needs the room.
     */
    private void makeFile() {
        if (!busy && !writing
                && !(fileFailed && !mayRetryFile())) {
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
        return clock.nanos() - fileFailedNanos >= RETRY_NANOS;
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
     * Makes the state durable, so that the group can remove old log entries. Does nothing while
     * that is in progress.
     */
    public void makeDurable() {
        if (!busy) {
            busy = true;
            begin(false);
        }
    }

    private void begin(boolean fileWanted) {
        slots.take(group, () -> owner()
                .takeState(state -> write(state, fileWanted)));
    }

    /**
     * About how many bytes it takes to make the state durable; 0 if that is unknown, or the state
     * machine has its own storage.
     */
    public long stateBytes() {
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
    private void write(StateSnapshot state, boolean fileWanted) {
        try (state) {
            if (isPersistent) {
                state.persist();
                AppliedState at = state.at();
                owner().onNodeLoop(() -> {
                    if (!writing) {
                        slots.release(group);
                    }
                    madeIndex = fileWanted ? at.index() : madeIndex;
                    durable(at);
                });
            }
            if (fileWanted || !isPersistent) {
                writeFile(state, fileWanted);
            }
        } catch (IOException | RuntimeException e) {
            owner().failed(e);
        } catch (StackOverflowError | LinkageError | AssertionError own) {
            owner().failed(new IllegalStateException("the state cannot be written", own));
        }
    }

    /*
     * If the file only serves a follower, it must leave room for the log. Otherwise the file allows
     * the log to free room.
     */
    private void writeFile(StateSnapshot state, boolean fileWanted) {
        AppliedState at = state.at();
        try (SnapshotWriter out = store.begin(group, at.last(), at.confState(),
                isPersistent ? SnapshotStore.LOG_RESERVE_BYTES : 0)) {
            state.writeTo(out);
            SnapshotFile file = out.commit();
            owner().onNodeLoop(() -> {
                slots.release(group);
                newest = file;
                writing = false;
                fileFailed = false;
                if (!isPersistent) {
                    madeIndex = fileWanted ? at.index() : madeIndex;
                    durable(at);
                }
            });
        } catch (IOException | UncheckedIOException e) {
            boolean isStopped = e instanceof InterruptedIOException;
            LOGGER.log(isStopped ? Level.DEBUG : Level.WARNING, "snapshot not written", e);
            owner().onNodeLoop(() -> {
                slots.release(group);
                busy = busy && isPersistent;
                writing = false;
                madeIndex = isPersistent ? 0 : madeIndex;
                fileFailed = true;
                fileFailedNanos = clock.nanos();
                if (!isStopped) {
                    owner().notWritten(e);
                }
            });
        }
    }

    private void durable(AppliedState at) {
        owner().durable(at, () -> busy = false);
    }

    /** Sends the file of {@code message}, and reports to the core whether it has arrived. */
    public void send(Message.InstallSnapshot message) {
        madeIndex = 0;
        owner().sending(message.to(), message.snapshot().index());
        Long before = sent.put(message.to(), message.snapshot().index());
        // The member's disk may be full.
        boolean isAgain = before != null && before == message.snapshot().index();
        long offer = ++offers;
        offered.put(message.to(), offer);
        long pauseNanos = isAgain ? pauses.nextLong(PAUSE_MAX_NANOS) : 0;
        SnapshotFile file = newest;
        if (file != null && file.id().equals(message.snapshot().id())) {
            send(isAgain ? Level.DEBUG : Level.INFO, file, message,
                    delivered -> report(message.to(), delivered, offer, pauseNanos));
        } else {
            owner().reportSnapshot(message.to(), false);
        }
    }

    /*
     * A member that refuses a snapshot twice may have no room for it, or may be receiving another
     * one. This waits before it tells the core, which otherwise would offer the snapshot at each
     * heartbeat.
     */
    private void report(long peer, boolean delivered, long offer, long pauseNanos) {
        if (delivered || pauseNanos == 0) {
            owner().reportSnapshot(peer, delivered);
        } else {
            nodeLoop.schedule(() -> {
                if (Long.valueOf(offer).equals(offered.get(peer))) {
                    owner().reportSnapshot(peer, false);
                }
            }, pauseNanos);
        }
    }

    private void send(Level told, SnapshotFile file, Message.InstallSnapshot message,
            Consumer<Boolean> delivered) {
        background.execute(() -> {
            try {
                SnapshotFile.Raw raw = file.raw();
                LOGGER.log(told, "sending snapshot group={0} to={1} index={2} bytes={3}",
                        group, Long.toHexString(message.to()), file.id().index(), file.bytes());
                network.sendSnapshot(group, message, new Source(file, raw), delivered);
            } catch (IOException e) {
                LOGGER.log(Level.WARNING, "snapshot not sent", e);
                owner().onNodeLoop(() -> forget(file));
                delivered.accept(false);
            }
        });
    }

    /**
     * Returns where the network writes the leader's snapshot. Any thread that may block.
     *
     * @throws DiskFullException if there is no room for the snapshot and for the state that is
     *     made from it beside the current one; the received part is then deleted
     */
    public SnapshotSink receive(SnapshotOffer offer) throws IOException {
        SnapshotReceiver begun = partial.take(offer);
        SnapshotReceiver receiver = begun != null
                ? begun
                : store.receive(group, offer.header().snapshot().id());
        long stateBytes = isPersistent && owner().applied() > 0 ? offer.totalBytes() : 0;
        if (offer.totalBytes() - receiver.bytes() + stateBytes > store.freeBytes()) {
            receiver.abort();
            throw new DiskFullException(
                    "no room for a snapshot of " + offer.totalBytes() + " bytes");
        }
        return new Sink(offer, receiver);
    }

    private void received(Message.InstallSnapshot header, SnapshotFile file) {
        received.values().removeIf(this::isRefused);
        SnapshotFile same = received.put(file.id(), file);
        if (same != null) {
            store.release(same);
        }
        if (received.size() > RECEIVED_MAX) {
            store.release(received.pollFirstEntry().getValue());
        }
        owner().received(header);
    }

    /* The core has not accepted this snapshot, and never will. */
    private boolean isRefused(SnapshotFile file) {
        boolean isRefused = file.id().index() <= owner().applied();
        if (isRefused) {
            store.release(file);
        }
        return isRefused;
    }

    /**
     * Returns the file of the snapshot {@code id}, which the core has accepted; null if there is
     * none. The file stays until {@link #restored}.
     */
    @Nullable
    public SnapshotFile take(EntryId id) {
        SnapshotFile file = received.remove(id);
        Map<EntryId, SnapshotFile> older = received.headMap(id);
        older.values().forEach(store::release);
        older.clear();
        if (file != null) {
            newest = file;
        }
        return file;
    }

    /** Records that the state machine has restored {@code file}. */
    public void restored(SnapshotFile file) {
        store.release(file);
    }

    /**
     * A file that is damaged or unreadable is not offered again; the next request makes a new one.
     */
    private void forget(SnapshotFile unreadable) {
        if (newest == unreadable) {
            newest = null;
        }
    }

    private final class Source implements io.jangada.network.SnapshotSource {
        private final SnapshotFile file;
        private final SnapshotFile.Raw raw;

        Source(SnapshotFile file, SnapshotFile.Raw raw) {
            this.file = file;
            this.raw = raw;
        }

        @Override
        public long totalBytes() {
            return file.bytes();
        }

        @Override
        public long contentId() {
            return file.contentId();
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            try {
                raw.read(position, target);
            } catch (IOException e) {
                owner().onNodeLoop(() -> forget(file));
                throw e;
            }
        }

        @Override
        public void close() {
            try {
                raw.close();
            } catch (IOException e) {
                LOGGER.log(Level.WARNING, "snapshot file not closed", e);
            }
        }
    }

    private final class Sink implements SnapshotSink {
        private final SnapshotOffer offer;
        private final SnapshotReceiver receiver;
        private boolean committing;

        Sink(SnapshotOffer offer, SnapshotReceiver receiver) {
            this.offer = offer;
            this.receiver = receiver;
        }

        @Override
        public long position() {
            return receiver.bytes();
        }

        @Override
        public void write(long position, Bytes part) throws IOException {
            if (position != receiver.bytes()) {
                throw new IOException("a part at " + position + " came after "
                        + receiver.bytes() + " bytes");
            }
            receiver.write(part.asByteBuffer());
        }

        @Override
        public boolean complete() throws IOException {
            committing = true;
            SnapshotFile file = receiver.commit();
            Message.InstallSnapshot header = offer.header();
            if (!file.confState().equals(header.snapshot().confState())) {
                throw new IOException("the snapshot's members differ from those in its header");
            }
            owner().onNodeLoop(() -> received(header, file));
            return true;
        }

        /** If a complete file is invalid, its content is of no use for another transfer. */
        @Override
        public void abort() {
            if (!committing) {
                partial.keep(offer, receiver);
                return;
            }
            try {
                receiver.abort();
            } catch (IOException e) {
                LOGGER.log(Level.WARNING, "cannot delete the received part of a snapshot", e);
            }
        }
    }
}
