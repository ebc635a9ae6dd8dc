// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Invariant;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.ProgressState;
import java.util.List;

/**
 * Sends the leader's log to its peers (Raft thesis 3.5, 10.2.1; etcd raft: maybeSendAppend).
 * Belongs to the core's thread; only leaders use it.
 */
final class Replicator {
    /**
     * Whether to send an append without entries, which carries the commit index or probes the
     * peer's log.
     */
    enum Empty {
        SEND, SKIP
    }

    /**
     * A larger probe goes without its entries. The leader repeats a probe at each answer to a heartbeat, and those answers overtake it. So
     * copies of a large probe would pile up on a slow link. etcd sends the entries anyway.
     */
    private static final long PROBE_BYTES_MAX = 64 << 10;

    private final Raft raft;

    Replicator(Raft raft) {
        this.raft = raft;
    }

    /** Sends one append to every peer that is not paused, in ascending order of IDs. */
    void broadcastAppend(Empty empty) {
        for (long peer : raft.tracker().ids()) {
            if (peer != raft.id()) {
                sendAppend(peer, needsOnlyEntries(peer) ? Empty.SKIP : empty);
            }
        }
    }

    /*
     * While the storage holds a lagging peer's entries back, each proposal and each commit would send it the same empty append. One for each
     * heartbeat is enough to notice lost messages.
     */
    private boolean needsOnlyEntries(long peer) {
        Progress progress = raft.progress(peer);
        return progress != null && progress.next() <= raft.log().lastIndex()
                && !progress.canBumpCommit(raft.log().committed());
    }

    /**
     * Sends the next entries to {@code peer}, or a snapshot if the log has compacted these entries.
     *
     * @return whether it has sent anything
     */
    boolean sendAppend(long peer, Empty empty) {
        Progress progress = raft.progress(peer);
        if (progress == null || progress.isPaused()) {
            return false;
        }
        long previousIndex = progress.next() - 1;
        long previousTerm = raft.log().term(previousIndex);
        if (previousTerm == RaftLog.UNKNOWN_TERM) {
            return sendSnapshot(peer, progress);
        }
        List<Entry> entries;
        try {
            entries = nextEntries(peer, progress);
        } catch (CompactedException _) {
            return sendSnapshot(peer, progress);
        }
        if (entries.isEmpty() && empty == Empty.SKIP) {
            return false;
        }
        if (progress.state() == ProgressState.PROBE && payloadBytes(entries) > PROBE_BYTES_MAX) {
            entries = List.of();
            progress.setFlowPaused(true);
        }
        long committed = raft.log().committed();
        raft.outbox().send(new Message.AppendRequest(raft.id(), peer, raft.term(),
                new EntryId(previousTerm, previousIndex), entries, committed));
        progress.sentEntries(entries.size(), payloadBytes(entries));
        progress.sentCommit(committed);
        return true;
    }

    /**
     * Returns no entries if the window is full, or the storage holds them back. The leader still
     * sends an empty append, so that a peer that has lost messages can continue.
     */
    private List<Entry> nextEntries(long peer, Progress progress) throws CompactedException {
        boolean windowFull = progress.state() == ProgressState.REPLICATE
                && progress.inflights().isFull();
        return windowFull || !raft.config().storage().maySend(peer)
                || !raft.log().maybeLoad(progress.next())
                        ? List.of()
                        : raft.log().entries(progress.next(), raft.config().maxMessageBytes());
    }

    static long payloadBytes(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).data().size();
        }
        return bytes;
    }

    private boolean sendSnapshot(long peer, Progress progress) {
        RaftTracer tracer = raft.tracer();
        if (!progress.isRecentActive()) {
            tracer.snapshotNotSentToInactive(peer);
            return false;
        }
        Snapshot snapshot;
        try {
            snapshot = raft.log().snapshot();
        } catch (SnapshotTemporarilyUnavailableException _) {
            tracer.snapshotNotAvailable(peer);
            return false;
        }
        Invariant.check(!snapshot.isEmpty(),
                "storage has no snapshot, although the log starts at index %s and a follower needs index %s",
                raft.log().firstIndex(), progress.next());
        tracer.snapshotSent(raft.log().firstIndex(), raft.log().committed(), snapshot.id(), peer,
                progress);
        progress.becomeSnapshot(snapshot.index());
        tracer.replicationPausedForSnapshot(peer, progress);
        raft.outbox().send(
                new Message.InstallSnapshot(raft.id(), peer, raft.term(), snapshot));
        return true;
    }

    /** Sends a heartbeat to every peer. It asks them to confirm the waiting reads. */
    void broadcastHeartbeat() {
        for (long peer : raft.tracker().ids()) {
            if (peer != raft.id()) {
                sendHeartbeat(peer);
            }
        }
    }

    /**
     * The commit index in the heartbeat does not exceed the peer's acknowledged index, because its
     * log may differ after that.
     */
    private void sendHeartbeat(long peer) {
        Progress progress = raft.progress(peer);
        if (progress == null) {
            return;
        }
        long commit = Math.min(progress.match(), raft.log().committed());
        raft.outbox().send(new Message.Heartbeat(raft.id(), peer, raft.term(), commit,
                raft.readPosition()));
        progress.sentCommit(commit);
    }

    /** Sends appends to every peer while there are entries and its window has room. */
    void broadcastAll() {
        for (long peer : raft.tracker().ids()) {
            if (peer != raft.id()) {
                sendAll(peer);
            }
        }
    }

    /** Sends appends to {@code peer} while there are entries and its window has room. */
    void sendAll(long peer) {
        boolean sent;
        do {
            sent = sendAppend(peer, Empty.SKIP);
        } while (sent);
    }
}
