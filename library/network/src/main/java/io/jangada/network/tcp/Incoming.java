// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.codec.MalformedMessageException;
import io.jangada.network.codec.MessageCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A stream of messages from one peer, on one connection. Belongs to its event loop. */
final class Incoming implements Conversation {
    private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final Connection connection;
    private final TcpIdentity identity;
    private final long from;
    private final NetworkListener listener;
    private final Acceptor.Peers peers;
    private final Consumer<String> onClosed;

    Incoming(Connection connection, TcpIdentity identity, long from, NetworkListener listener,
            Acceptor.Peers peers, Consumer<String> onClosed) {
        this.connection = connection;
        this.identity = identity;
        this.from = from;
        this.listener = listener;
        this.peers = peers;
        this.onClosed = onClosed;
    }

    @Override
    public void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException {
        switch (kind) {
            case MESSAGE -> message(group, body);
            case PING -> connection.send(FrameKind.PONG, 0, NO_BODY.duplicate());
            case NOTE -> note(body);
            case HELLO, WELCOME, REFUSAL, PONG, SNAPSHOT_BEGIN, SNAPSHOT_PART, SNAPSHOT_END,
                    SNAPSHOT_ACK, SNAPSHOT_RESULT, QUESTION, ANSWER, REMOVED, CREDENTIAL ->
                throw new ProtocolException(
                        "peer protocol error: received an unexpected " + kind
                                + " frame on a connection for Raft messages");
        }
    }

    private void note(ByteBuffer body) throws ProtocolException {
        listener.note(from, readNote(body), this::reply);
    }

    /**
     * Replies on the connection of the original note, because another process may listen at the
     * peer's address. Any thread.
     */
    private void reply(Bytes note) {
        connection.loop().execute(() -> {
            if (connection.isWritable()) {
                connection.send(FrameKind.NOTE, 0, note.asByteBuffer());
            }
        });
    }

    static Bytes readNote(ByteBuffer body) throws ProtocolException {
        if (body.remaining() > Network.NOTE_BYTES_MAX) {
            throw new ProtocolException(
                    "peer protocol error: received a control message of " + body.remaining()
                            + " bytes, but the limit is " + Network.NOTE_BYTES_MAX);
        }
        return Bytes.copyOf(body);
    }

    private void message(long group, ByteBuffer body) throws ProtocolException {
        int bytes = body.remaining();
        PeerCounters counters = peers.counters(from);
        Message message = decode(body);
        if (message.to() == identity.memberId() && maySay(from, message)
                && listener.receive(group, message)) {
            counters.received.count(bytes);
        } else {
            counters.refused.count(bytes);
        }
    }

    static Message decode(ByteBuffer body) throws ProtocolException {
        try {
            return MessageCodec.decode(body);
        } catch (MalformedMessageException e) {
            throw new ProtocolException("received a malformed message: " + e.getMessage(), e);
        }
    }

    /**
     * Whether {@code peer} may send {@code message}. A member sends messages in its own name, with
     * two exceptions: a follower forwards other members' requests to the leader, and sends
     * snapshots in the leader's name.
     */
    static boolean maySay(long peer, Message message) {
        return switch (message) {
            case Message.Propose _ -> true;
            case Message.ReadIndexRequest _ -> true;
            case Message.TransferLeader _ -> true;
            case Message.AppendRequest m -> m.from() == peer;
            case Message.AppendResponse m -> m.from() == peer;
            case Message.AppendReject m -> m.from() == peer;
            case Message.VoteRequest m -> m.from() == peer;
            case Message.VoteResponse m -> m.from() == peer;
            case Message.PreVoteRequest m -> m.from() == peer;
            case Message.PreVoteResponse m -> m.from() == peer;
            case Message.InstallSnapshot _ -> true;
            case Message.Heartbeat m -> m.from() == peer;
            case Message.HeartbeatResponse m -> m.from() == peer;
            case Message.ReadIndexResponse m -> m.from() == peer;
            case Message.TimeoutNow m -> m.from() == peer;
        };
    }

    /** A running peer sends a ping long before this. */
    @Override
    public void idle() {
        connection.close("nothing heard from the peer within the keep-alive timeout");
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
        onClosed.accept(reason);
    }
}
