// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Receives the events of a {@link Network}. A peer's appends and proposals come in order, and so do
 * its other messages and notes. All other calls may overlap. Event loops call {@link #receive} and {@link #unreachable}, which must not
 * block. {@link #openSnapshot} may block.
 */
public interface NetworkListener {

    /**
     * Takes a message from a peer to this member.
     *
     * @return whether the message was accepted; a busy member may refuse it, and it is then
     *     dropped and counted
     */
    boolean receive(long group, Message message);

    /**
     * The network drops messages of {@code group} to {@code peer}. Called once until the peer takes
     * messages again.
     */
    void unreachable(long group, long peer);

    /**
     * The network has dropped {@code message} of {@code group} before it sent any of it, so the
     * peer will certainly not get it. Without this call, the fate of a message is unknown. The
     * sending thread calls this while it sends, or an event loop does; must not block.
     */
    default void dropped(long group, Message message) {}

    /**
     * This member can now send messages and notes to {@code peer}. Called after each connect, on an
     * event loop; must not block. The notes sent in this call must arrive before the connection's first message:
     * they tell the peer which process sends it.
     */
    default void connected(long peer) {}

    /**
     * The process of {@code peer} has ended, as far as the network can tell: the connections to
     * and from the peer broke, and its address now refuses connections. A timeout causes no call,
     * and neither does a connection that breaks and comes back. This is a hint and no proof,
     * because a firewall can do the same.
     *
     * <p>Called at most once after each {@link #connected}, on an event loop; must not block.
     */
    default void gone(long peer) {}

    /**
     * A note has arrived from a peer, whose ID the handshake has checked. Called on an event loop;
     * must not block.
     *
     * @param reply sends a note to the process that has sent this one. {@link Network#sendNote}
     *     may reach another process. Any thread may call it; it never blocks, and may drop the note
     * @see Network#sendNote
     */
    default void note(long from, Bytes note, Consumer<Bytes> reply) {}

    /**
     * A future member asks for the members of {@code group}. Called on an event loop; must not
     * block.
     *
     * @return the answer, at most {@link Network#NOTE_BYTES_MAX}; empty if there is none
     */
    default Optional<Bytes> roster(long group) {
        return Optional.empty();
    }

    /**
     * {@code peer} refuses connections from this member, because this member was removed from the
     * cluster. Called at each refusal, on an event loop; must not block.
     */
    default void removedBy(long peer) {}

    /**
     * A peer wants to send a snapshot.
     *
     * @param from the sender's ID, which the handshake has checked
     * @param offer describes the snapshot; its header may name the leader instead of the sender
     * @return the receiver of the content; empty to refuse the snapshot
     * @throws IOException if there is no room for it; it is then refused
     */
    Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer)
            throws IOException;
}
