// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.wal.SnapshotStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Receives the snapshots of a group, and keeps them until the core has accepted or refused them. Belongs to the node loop, except
 * {@link #receive} and its sinks.
 */
final class IncomingSnapshots {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final int RECEIVED_MAX = 8;
    /** So many accepted snapshots may wait for the disk or the state machine. The leader offers a further one again later. */
    private static final int ACCEPTED_MAX = 2;

    private final Group group;
    private final Inbox inbox;
    private final AppliedIndex applied;
    private final SnapshotStore store;
    /** Null if the state machine takes only streams. */
    private final @Nullable FileSets sets;
    /** Null if a start needs no proof of an unfinished restore. */
    private final @Nullable RestoreMarks restoreMarks;
    private final Meters meters;
    private final SnapshotRoom room;
    private final PartialSnapshot partial;
    private final TreeMap<EntryId, ReceivedSnapshot> received = new TreeMap<>();
    /** Those of them that the core has accepted. Written by the node loop, read by {@link #receive}. */
    private final Set<EntryId> accepted = ConcurrentHashMap.newKeySet();

    IncomingSnapshots(Group group, Inbox inbox, AppliedIndex applied, SnapshotStore store,
            @Nullable FileSets sets, @Nullable RestoreMarks restoreMarks, PartialSnapshot partial,
            Meters meters, SnapshotRoom room) {
        this.restoreMarks = restoreMarks;
        this.room = room;
        this.group = group;
        this.applied = applied;
        this.sets = sets;
        this.meters = meters;
        this.inbox = inbox;
        this.store = store;
        this.partial = partial;
    }

    /** See {@link Snapshots#receive}. */
    SnapshotSink receive(SnapshotOffer offer) throws IOException {
        if (accepted.size() >= ACCEPTED_MAX) {
            throw new IOException(
                    "cannot accept a snapshot yet: " + ACCEPTED_MAX + " earlier snapshots are still"
                            + " waiting to be restored; the leader will retry");
        }
        Receiver begun = partial.take(offer);
        Receiver receiver = begun != null ? begun : begin(offer);
        try {
            return new Sink(offer, receiver, room.check(offer, receiver));
        } catch (IOException refused) {
            receiver.abort();
            throw refused;
        }
    }

    private Receiver begin(SnapshotOffer offer) throws IOException {
        var snapshot = offer.header().snapshot();
        if (sets != null
                && Manifest.isOffered(MemberAddresses.attachment(snapshot.data()),
                        sets.saves != null)
                && sets.canLink()) {
            return new FilesReceiver(sets, new AppliedState(snapshot.id(), snapshot.confState()),
                    offer.totalBytes());
        }
        return new StreamReceiver(store, store.receive(group.id(), snapshot.id()));
    }

    void received(ReceivedSnapshot snapshot) {
        ReceivedSnapshot same = received.put(snapshot.at().last(), snapshot);
        if (same != null) {
            same.release();
        }
        releaseRefused();
        if (received.size() - accepted.size() > RECEIVED_MAX) {
            received.keySet().stream().filter(id -> !accepted.contains(id)).findFirst()
                    .map(received::remove).ifPresent(ReceivedSnapshot::release);
        }
    }

    /** Keeps the snapshot {@code id} until {@link #take}. */
    void accepted(EntryId id) {
        accepted.add(id);
    }

    /** Releases the snapshots that the core has not accepted, and never will. */
    void releaseRefused() {
        while (!received.isEmpty() && received.firstKey().index() <= applied.index()) {
            received.pollFirstEntry().getValue().release();
            restored(applied.index());
        }
    }

    /** Records that no snapshot up to {@code index} needs a restore any more. */
    void restored(long index) {
        if (restoreMarks != null) {
            restoreMarks.clearLater(index);
        }
    }

    /** Hands out the snapshot {@code id}, and releases the older ones; null if there is none. */
    @Nullable
    ReceivedSnapshot take(EntryId id) {
        Map<EntryId, ReceivedSnapshot> older = received.headMap(id);
        older.values().forEach(ReceivedSnapshot::release);
        older.clear();
        accepted.remove(id);
        return received.remove(id);
    }

    /** Ends all transfers. Complete snapshots stay on the disk, because the log may already begin after one of them. */
    void stop() {
        partial.drop();
        received.values().stream().filter(StreamSnapshot.class::isInstance)
                .forEach(ReceivedSnapshot::release);
        received.clear();
    }

    private final class Sink implements SnapshotSink {
        private final SnapshotOffer offer;
        private final Receiver receiver;
        private final Meters.Meter meter;
        private boolean hasRoom;
        private boolean committing;

        Sink(SnapshotOffer offer, Receiver receiver, boolean hasRoom) {
            this.hasRoom = hasRoom;
            this.offer = offer;
            this.receiver = receiver;
            meter = meters.begin(Step.RECEIVING, offer.header().snapshot().index(),
                    offer.header().from(), offer.totalBytes());
            meter.doneTo(receiver.bytes());
        }

        @Override
        public long position() {
            return receiver.bytes();
        }

        @Override
        public void write(long position, Bytes part) throws IOException {
            checkRunning();
            if (position != receiver.bytes()) {
                throw new IOException(
                        "the snapshot transfer failed: a snapshot chunk arrived out of order: its offset is "
                                + position
                                + ", expected " + receiver.bytes());
            }
            receiver.write(part.asByteBuffer());
            hasRoom = hasRoom || room.check(offer, receiver);
            meter.doneTo(receiver.bytes());
        }

        @Override
        public boolean complete() throws IOException {
            checkRunning();
            committing = true;
            Message.InstallSnapshot header = offer.header();
            if (restoreMarks != null) {
                restoreMarks.set(header.snapshot().index());
            }
            ReceivedSnapshot snapshot = receiver.commit();
            if (!snapshot.at().confState().equals(header.snapshot().confState())) {
                snapshot.release();
                throw new IOException(
                        "the received snapshot is rejected, because its membership differs from the"
                                + " one that the sender announced");
            }
            meter.close();
            inbox.post(new GroupEvent.SnapshotReceived(header, snapshot));
            return true;
        }

        private void checkRunning() throws InterruptedIOException {
            if (group.isStopped()) {
                throw new InterruptedIOException(
                        "the snapshot was cancelled, because the group has stopped");
            }
        }

        /** If a complete snapshot is invalid, its content is of no use for another transfer. */
        @Override
        public void abort() {
            meter.close();
            if (!committing && !group.isStopped()) {
                partial.keep(offer, receiver);
                return;
            }
            try {
                receiver.abort();
            } catch (IOException e) {
                LOGGER.log(Level.WARNING,
                        "failed to delete a partially received snapshot, which still uses disk space",
                        e);
            }
        }
    }
}
