// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.gossip.ValidGenerations;
import io.jangada.raftnode.peers.StoredMembers;
import io.jangada.raftnode.protocol.internal.FirstTerm;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.sessions.SessionUse;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.HistoryFile;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes the beginning and the end of a group's data. Each takes effect with one batch of the log. The group does not run meanwhile, and
 * the caller holds its {@linkplain GroupLocks lock}. The methods that write block. Thread-safe: immutable.
 */
public record GroupData(long memberId, WalWriter writer, EventLoop walLoop,
        SnapshotDirectory snapshots,
        StoredMembers members, LongFunction<SessionUse> sessionUse, PromiseLedger ledger,
        LossScope lossScope, BindingsFile bindings, HistoryFile histories,
        ValidGenerations generations, BooleanSupplier closing) {

    /** Work on the data of one group. */
    public interface Change<T> {
        T make() throws IOException;
    }

    public StoredGroup stored(long group) {
        return writer.stored(group);
    }

    /** Whether the member waits for its first snapshot: it has a term, but neither a log nor a tombstone. */
    public static boolean isJoining(StoredGroup stored) {
        return !stored.hardState().isEmpty() && stored.lastIndex() == 0
                && Tombstone.of(stored) == Tombstone.NONE;
    }

    /** Whether the log has nothing of the group, or only a cancelled join. */
    static boolean isBlank(StoredGroup stored) {
        return stored.hardState().isEmpty() || (Tombstone.of(stored) == Tombstone.DESTROYED
                && stored.hardState().equals(FirstTerm.CANCELLED_JOIN));
    }

    public Remains remains() {
        return new Remains(snapshots);
    }

    /** Makes the last writes of a stopped group durable. Otherwise they would follow those of its next start. */
    public void release(long group) throws IOException {
        onWalLoop(group, () -> {
            writer.release(group);
            return true;
        });
    }

    /** Lets the group's log begin after {@code first}, with {@code state} if there is one. A member that joins gets only the term. */
    void begin(GroupConfig config, EntryId first, @Nullable StateWriter state)
            throws IOException {
        long group = config.group();
        SnapshotMark mark = config.start() == GroupStart.JOIN
                ? SnapshotMark.NONE
                : new SnapshotMark(first, ConfState
                        .ofVoters(config.members().stream().map(Member::id).sorted().toList()));
        remains().setAside(group);
        if (state != null) {
            writeSnapshot(group, mark, state);
        }
        // A reset reserves room, so that the mark and the hard state share a batch.
        writeNow(group, true, mark, state == null
                ? new HardState(first.term(), 0, mark.index())
                : FirstTerm.created(first));
    }

    /** The start of a log with this member as the only voter. */
    public SnapshotMark markAlone(long term, long index) {
        return new SnapshotMark(new EntryId(term, index),
                ConfState.ofVoters(List.of(memberId)));
    }

    /** Writes {@code state} as the durable snapshot at {@code first}. */
    public void writeSnapshot(long group, SnapshotMark first, StateWriter state)
            throws IOException {
        try (SnapshotWriter out = snapshots.store().begin(group, first.id(), first.confState(),
                0)) {
            state.writeTo(out);
            out.commit();
        }
    }

    /** Lets a member that gave up its data join again. It has lost what it acknowledged, and must have recorded that before. */
    void revive(long group) throws IOException {
        if (!remains().isDropped(stored(group))) {
            remains().setAside(group);
        }
        HardState last = promised(stored(group));
        replaceLog(group, Tombstone.NONE,
                Generations.hasCampaigned(last.term()) ? last : FirstTerm.returning(last.term()));
    }

    public void discard(long group) throws IOException {
        Tombstone before = Tombstone.of(stored(group));
        members.discarded(group);
        replaceLog(group, before == Tombstone.NONE ? Tombstone.DISCARDED : before,
                promised(stored(group)));
        remains().delete(group);
    }

    public void destroy(long group) throws IOException {
        HardState last = leftByDestruction(stored(group));
        replaceLog(group, Tombstone.DESTROYING, last);
        remains().delete(group);
        sessionUse.apply(group).delete();
        members.destroyed(group);
        bindings.delete(group);
        histories.remove(group);
        ledger.forget(group);
        replaceLog(group, Tombstone.DESTROYED, last);
    }

    /* A member that has seen no campaign has promised nothing, unless it has lost data. */
    private HardState leftByDestruction(StoredGroup stored) {
        HardState last = promised(stored);
        if (Generations.hasCampaigned(Math.max(last.term(), stored.hardState().term()))
                || lossScope.hasOwnLoss(stored.group())) {
            return last;
        }
        if (isJoining(stored) && last.term() == Generations.BOOTSTRAP.term()) {
            return FirstTerm.CANCELLED_JOIN;
        }
        return Generations.isEmptyStart(new EntryId(last.term(), stored.lastIndex()))
                ? FirstTerm.rolledBack(last.term(), stored.mark().confState().voters())
                : last;
    }

    /** Completes a destruction that a crash or a failure has interrupted. The log may be an older copy, so the snapshots are kept. */
    public void maybeFinishDestroying(long group) throws IOException {
        if (Tombstone.of(stored(group)) == Tombstone.DESTROYING) {
            remains().setAside(group);
            destroy(group);
        }
    }

    /* The term and the vote stay. A member without a term has promised nothing, and needs no tombstone. */
    private void replaceLog(long group, Tombstone tombstone, HardState last) throws IOException {
        if (!last.isEmpty()) {
            writeNow(group, true, tombstone.mark(), new HardState(last.term(), last.vote(), 0));
            release(group); // Deletes the segments that only this group needed.
        }
    }

    /* Without pre-votes, a member that has begun a generation alone raises its term for ever. If it returns, it recovers before it votes.
     * */
    private HardState promised(StoredGroup stored) {
        long recovered = generations.of(stored.group()).newestTerm();
        if (!stored.hardState().isEmpty() && stored.hardState().term() < recovered) {
            return new HardState(recovered, 0, 0); // The generations before a recovery are over.
        }
        EntryId first = stored.mark().id();
        boolean wasAlone = Generations.of(first.term()) > 0
                && !Generations.isPastStart(new EntryId(first.term(), stored.lastIndex()))
                && stored.hardState().vote() == memberId;
        return wasAlone ? new HardState(first.term(), 0, 0) : stored.hardState();
    }

    public void checkOpen() {
        if (closing.getAsBoolean()) {
            throw hostClosed(memberId);
        }
    }

    /** The refusal of a call to a closed host. */
    public static IllegalStateException hostClosed(long memberId) {
        return new IllegalStateException(
                "the host of member " + Long.toHexString(memberId) + " is closed");
    }

    public void writeNow(long group, boolean resets, SnapshotMark mark, HardState hardState)
            throws IOException {
        StorageAppend append = new StorageAppend(hardState, List.of(), Snapshot.EMPTY, List.of(),
                null);
        onWalLoop(group, () -> {
            writer.writeNow(group, resets, mark, append);
            return true;
        });
    }

    private <T> T onWalLoop(long group, Callable<T> change) throws IOException {
        CompletableFuture<T> writing = new CompletableFuture<>();
        walLoop.executeAndWait(() -> {
            try {
                writing.complete(change.call());
            } catch (Throwable failed) { // The caller's thread throws it.
                writing.completeExceptionally(failed);
            }
        });
        if (!writing.isDone()) {
            checkOpen();
            throw new InterruptedIOException(
                    "interrupted while waiting for a WAL write of group " + group);
        }
        if (writing.state() != Future.State.FAILED) {
            return writing.join();
        }
        switch (writing.exceptionNow()) {
            case IOException failed -> throw failed;
            case RuntimeException failed -> throw failed;
            case Throwable failed -> throw new IllegalStateException(failed);
        }
    }
}
