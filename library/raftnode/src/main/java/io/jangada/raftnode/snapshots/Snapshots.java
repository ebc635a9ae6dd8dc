// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.Network;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.log.Retention;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that a member has: a stream in one file, or a set of files. {@link Compaction} makes them. {@link OutgoingSnapshots} sends them
 * to lagging followers, and {@link IncomingSnapshots} receives the leader's. Belongs to the node loop, unless a method names another thread.
 */
public final class Snapshots implements GroupPart {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    /** Up to this size, a copy of a durable state stays on the disk after its transfer, in case another member needs it. */
    private static final long SPARE_BYTES_MAX = 8 << 20;

    /** What the snapshots of all groups of a host share. {@code nodeLoop} only times the expiry of a {@link PartialSnapshot}. */
    public record Shared(SnapshotDirectory directory, SnapshotSlots slots, SaveWatch watch,
            Network network,
            EventLoop nodeLoop, Executor background) {}

    /** What a member's need for a repair means for its snapshots. Thread-safe. */
    public interface Repair {
        /** Whether this member waits for a repair, and so must neither write nor delete a snapshot, nor compact its log. */
        boolean keepsData();

        /** Whether this member may take a leader's {@code snapshot}. */
        boolean admits(Snapshot snapshot);
    }

    private record Restore(ReceivedSnapshot snapshot, Meters.Meter meter) {}

    private final Group group;
    private final SnapshotStore store;
    private final Executor fileWork;
    private final Inbox inbox;
    private final EntryApplier<?> applier;
    private final Retention retention;
    private final GroupPeers peers;
    private final Agreement agreement;
    private final Bindings bindings;
    private final Repair repair;
    private final boolean isPersistent;
    /** Null if the state machine has only streams. */
    private final @Nullable FileSets sets;
    /** Both are null unless the state is a {@code DirectoryState}. */
    private final @Nullable Saves saves;
    private final @Nullable SaveHealth health;
    private final SaveWatch watch;
    private final SnapshotRoom room;
    private final FailedAttempts failures;
    private final Meters meters = new Meters();
    private final IncomingSnapshots incoming;
    private final OutgoingSnapshots outgoing;
    /** The index of the state with which the group has started. */
    private final long startIndex;
    private @Nullable Restore restore;

    public Snapshots(Group group, Inbox inbox, Shared host, @Nullable FileSets sets,
            @Nullable WorkingState<?> working, @Nullable RestoreMarks restoreMarks,
            boolean isPersistent, EntryApplier<?> applier, Retention retention, GroupPeers peers,
            Agreement agreement, Bindings bindings, Repair repair) {
        this.group = group;
        this.inbox = inbox;
        this.sets = sets;
        this.isPersistent = isPersistent;
        this.applier = applier;
        this.retention = retention;
        this.peers = peers;
        this.agreement = agreement;
        this.bindings = bindings;
        this.repair = repair;
        saves = working == null ? null : working.saves();
        failures = new FailedAttempts(group::nanos);
        health = working == null ? null : new SaveHealth(group, working, applier);
        watch = host.watch();
        store = host.directory().store();
        fileWork = host.directory().fileWork();
        startIndex = applier.index();
        room = new SnapshotRoom(store, applier, isPersistent, health);
        incoming = new IncomingSnapshots(group, inbox, applier, store, sets, restoreMarks,
                new PartialSnapshot(host.nodeLoop(), fileWork), meters, room);
        outgoing = new OutgoingSnapshots(group, inbox, host.network(), host.background(), meters);
    }

    @Override
    public void start() {
        if (health != null) {
            watch.add(health);
            deleteBefore(startIndex + 1); // The last save has the state of those streams.
        }
    }

    /** Whether the state machine has its own storage, so that a snapshot file only copies it for another member. */
    boolean hasOwnStorage() {
        return isPersistent;
    }

    /** Whether the state is a {@code DirectoryState}, which applies nothing while it saves. */
    boolean isDirectoryState() {
        return saves != null;
    }

    /** See {@link Repair#keepsData}. */
    boolean keepsData() {
        return repair.keepsData();
    }

    FailedAttempts failures() {
        return failures;
    }

    /** About how many bytes it takes to make the state durable; 0 if that is unknown, or the state machine has its own storage. */
    long stateBytes() {
        if (saves != null) {
            return saves.bytes();
        }
        SendableSnapshot newest = outgoing.newest();
        return isPersistent || newest == null ? 0 : newest.bytes();
    }

    SnapshotJob newJob(Compaction compaction, boolean isForPeer) {
        return new SnapshotJob(compaction, group, inbox, agreement, bindings, store,
                outgoing.isStreamWanted() ? null : sets, isPersistent, isForPeer, meters,
                meters.begin(Step.WAITING, 0));
    }

    /** Offers the file that a job has {@code made} from now on. */
    void made(SendableSnapshot made) {
        outgoing.replace(made);
        if (isPersistent && made instanceof StreamSnapshot && made.bytes() > SPARE_BYTES_MAX) {
            outgoing.dropWhenDelivered(() -> deleteBefore(made.at().index() + 1));
        }
        failures.copyWritten();
    }

    /** Records that a newer state is durable. */
    void stateSaved() {
        failures.stateSaved();
        outgoing.forgetFailedRead();
    }

    /** The agreement that these snapshots preserve. Any thread. */
    public Agreement agreement() {
        return agreement;
    }

    /** Drops the snapshots from which a log that begins at {@code firstIndex} does not continue. */
    public void dropBefore(long firstIndex) {
        incoming.releaseRefused();
        outgoing.retain(firstIndex - 1, peers.present());
        deleteBefore(firstIndex - 1);
    }

    private void deleteBefore(long index) {
        if (!store.hasBefore(group.id(), index) || keepsData()) {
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

    /** The snapshot that the core may send to a follower; empty if it needs a new one, which {@code isBeingWritten} or not. */
    Optional<Snapshot> offer(boolean isBeingWritten) {
        // While saves fail, the last one still serves the members that it names.
        Set<Long> members = saves != null && failures.hasStateFailed()
                ? Set.of()
                : peers.present();
        if (!isBeingWritten) {
            maybeOfferLastSave(members);
        }
        SendableSnapshot newest = outgoing.newest();
        if (newest == null || !isEnough(newest.at(), group.status().firstIndex() - 1, members)) {
            return Optional.empty();
        }
        List<Member> roster = new ArrayList<>(peers.roster());
        agreement.ofSnapshot().ifPresent(stamp -> roster.add(new Member(stamp.id(), List.of())));
        bindings.ofSnapshot().ifPresent(roster::add);
        group.history().id().carrier().ifPresent(roster::add);
        return Optional.of(new Snapshot(newest.at().last(), newest.at().confState(),
                MemberAddresses.encode(roster, Manifest.offerOf(newest))));
    }

    /* A new save would hold up this leader's commands. While saves fail, even the first one helps, together with the log. */
    private void maybeOfferLastSave(Set<Long> members) {
        if (saves == null || sets == null || outgoing.newest() != null || outgoing.isStreamWanted()
                || outgoing.hasReadFailed()) {
            return;
        }
        OutgoingFiles last = saves.share();
        if (last != null && (failures.hasStateFailed() || Generations.isPastStart(last.at().last()))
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

    /** The steps that are running. Any thread. */
    public List<SnapshotProgress> progress() {
        return meters.read();
    }

    /** Whether this member receives or restores a leader's snapshot. Any thread. */
    public boolean isInstalling() {
        return progress().stream()
                .anyMatch(one -> one.step() == Step.RECEIVING || one.step() == Step.RESTORING);
    }

    /** What keeps this member from saving, restarting or taking a snapshot. Any thread. */
    public List<MemberProblem> problems() {
        List<MemberProblem> problems = new ArrayList<>();
        room.problem().ifPresent(problems::add);
        if (health != null) {
            problems.addAll(health.problems());
        }
        failures.ofState().ifPresent(problems::add);
        failures.ofCopy().ifPresent(problems::add);
        return problems;
    }

    /** See {@link SaveHealth#obstacleToRecovery}. Any thread. */
    public Optional<String> obstacleToRecovery() {
        return Optional.ofNullable(health)
                .flatMap(known -> known.obstacleToRecovery()
                        .or(() -> failures.ofState().map(MemberProblem::explanation)));
    }

    /** Sends the snapshot of {@code message}, and reports to the core whether it has arrived. */
    public void send(Message.InstallSnapshot message) {
        retention.sending(message.to(), message.snapshot().index());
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

    /** Keeps a received {@code snapshot} until the core has decided on it. Returns false if this member has found its loss during the transfer. */
    public boolean maybeKeep(Message.InstallSnapshot header, ReceivedSnapshot snapshot) {
        if (!repair.admits(header.snapshot())) {
            snapshot.release();
            return false;
        }
        incoming.received(snapshot);
        return true;
    }

    /** Records that the core has accepted the snapshot {@code id}. */
    public void accepted(EntryId id) {
        incoming.accepted(id);
    }

    /** Lets the apply loop restore the accepted snapshot {@code id}, whose mark in the log is durable. It stays until {@link #restored}. */
    public void restore(EntryId id) {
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
        applier.restore(taken);
    }

    /** Gives up the snapshots that this member sends or has received, because a repair replaces its state. */
    void clear() {
        incoming.stop();
        outgoing.replace(null);
        room.keepsOldState();
        failures.stateSaved();
    }

    public boolean isRestoring() {
        return restore != null;
    }

    /** Records that the state machine has restored the snapshot of {@link #restore}. */
    public void restored() {
        Restore done = Objects.requireNonNull(restore);
        restore = null;
        done.meter().close();
        done.snapshot().release();
        incoming.restored(done.snapshot().at().index());
        if (saves != null) {
            deleteBefore(done.snapshot().at().index() + 1);
        }
    }

    /** Records that the group has stopped. A snapshot that the next start may need stays on the disk. */
    @Override
    public void stop() {
        if (saves != null && health != null) {
            watch.remove(health);
            saves.close();
        }
        incoming.stop();
        outgoing.replace(null);
        if (restore != null && restore.snapshot() instanceof StreamSnapshot stream) {
            stream.release();
        }
    }
}
