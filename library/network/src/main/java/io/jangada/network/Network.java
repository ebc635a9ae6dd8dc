// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The connections between this member and its peers. The network may lose messages, but never
 * changes them. Messages from one thread to one peer arrive in order unless their connection
 * breaks. There are two exceptions. Votes, heartbeats, their responses and TimeoutNow may overtake
 * other messages. And appends and proposals keep their order only among themselves. Messages
 * for a disconnected peer are not kept, because the core repeats what is still relevant
 * (Raft thesis 3.3).
 *
 * <p>Any thread may call all methods except {@link #start}, before and after it. A member has the
 * same ID in all groups of its host.
 */
public interface Network extends AutoCloseable {

    /** The greatest size of a note. */
    int NOTE_BYTES_MAX = 64 << 10;

    /**
     * Starts listening and connecting to the peers. Call this once. Blocks until the addresses are
     * bound.
     *
     * @param listener receives everything that arrives from now on
     * @throws ListenException if an address cannot be bound; then none is
     * @throws IllegalStateException if called twice or after {@link #close}
     */
    void start(NetworkListener listener) throws ListenException;

    /**
     * Queues {@code message} for its recipient. Never blocks. If the peer is unknown or
     * disconnected, or its queue is full, the message is dropped and counted. The network then
     * calls {@link NetworkListener#unreachable}: once until the peer takes messages again, or each
     * time for an unknown peer.
     *
     * <p><b>Pass a {@link Message.InstallSnapshot} to {@link #sendSnapshot} instead.</b> This method
     * drops a message above the frame limit, 64 MiB by default, and reports no delivery. The leader
     * would wait for that follower for ever.
     *
     * @param group the group to which the message belongs
     */
    void send(long group, Message message);

    /**
     * Sends a note to a peer. A note is a few bytes from one host to another; it belongs to no group, and the network does not read it. A
     * {@code RaftHost} sends its own messages as notes, so its application uses {@code RaftHost.ask} instead. Never blocks. If the peer is
     * disconnected or does not read, the note is dropped without a report.
     *
     * @param note at most {@link #NOTE_BYTES_MAX}
     * @throws IllegalArgumentException if the note is larger
     */
    void sendNote(long peer, Bytes note);

    /**
     * Sends a snapshot on its own stream, in parallel to the messages. Returns at once.
     *
     * @param group the group to which the snapshot belongs
     * @param message describes the snapshot; its own data is sent too, but is usually empty
     * @param source the state; it is read outside of the event loops, and always closed exactly
     *     once
     * @param delivered receives the result exactly once: whether the peer's sink has accepted the
     *     whole snapshot. Pass it to the core's {@code reportSnapshot}. A thread of the network
     *     calls it; it must not block
     */
    void sendSnapshot(long group, Message.InstallSnapshot message, SnapshotSource source,
            Consumer<Boolean> delivered);

    /**
     * Adds a peer and begins to connect to it. For a known peer, this is the same as
     * {@link #updatePeer}.
     *
     * @throws IllegalArgumentException if it is this member itself
     */
    void addPeer(PeerAddress peer);

    /**
     * Replaces the addresses of a peer; adds the peer if it is unknown. A connection to an old
     * address is closed.
     *
     * @throws IllegalArgumentException if it is this member itself
     */
    void updatePeer(PeerAddress peer);

    /**
     * Removes a peer with its queue and its connections in both directions. The network refuses
     * this peer until it is added again, even if it was unknown before. The network keeps that in
     * memory only, so a restart ends the refusal.
     */
    void removePeer(long peer);

    /**
     * Stops connecting to a peer, and drops its addresses and its queue. The peer may still connect to this member. By default does
     * nothing.
     */
    default void forgetPeer(long peer) {}

    /**
     * Finds the first of these addresses at which the member answers. It may be any member, also this one. Never blocks, and leaves the
     * connections to the peers alone. The future must complete within a time limit, and not exceptionally.
     *
     * <p>By default finds none. A host then cannot tell a mistyped address from a new one, and uses the newest.
     */
    default CompletableFuture<Optional<HostPort>> locate(PeerAddress member) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** The statistics of each peer, in ascending order of IDs. */
    List<PeerStats> stats();

    /** Whether this member can currently send messages to {@code peer}. */
    default boolean isConnected(long peer) {
        return stats().stream().anyMatch(one -> one.id() == peer && one.isConnected());
    }

    /**
     * Whether so many appends wait for {@code peer} that a leader should hold back further entries. The groups of a host then take turns,
     * instead of overflowing the queue. Must be cheap: a leader asks before each append. By default never.
     */
    default boolean isCongested(long peer) {
        return false;
    }

    /**
     * Stops listening, and drops all connections and queues. Waits until no more messages are
     * delivered, unless an event loop calls it. Unfinished snapshots end, perhaps a little later.
     * Idempotent.
     */
    @Override
    void close();
}
