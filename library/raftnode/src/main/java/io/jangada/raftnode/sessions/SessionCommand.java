// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The entries that {@code Session} proposes to a {@code SessionStateMachine}: a byte for the kind,
 * fixed fields, and the body. Immutable.
 */
public sealed interface SessionCommand {

    /** A command without a session. */
    record Plain(Bytes body) implements SessionCommand {}

    /** Opens a session. Its ID is the index of this entry. */
    record Open(long millis) implements SessionCommand {}

    /** Keeps a session alive. */
    record Renew(long session, long millis) implements SessionCommand {}

    /** Ends a session. */
    record Close(long session) implements SessionCommand {}

    /**
     * A command of a session.
     *
     * @param session the session's ID
     * @param number the number of the command in its session, from 1
     * @param firstOpen the client has received the results of all commands below this number
     * @param millis the proposer's wall-clock time
     * @param body the command
     */
    record Call(long session, long number, long firstOpen, long millis,
            Bytes body) implements SessionCommand {}

    /** Encodes this entry. */
    default Bytes encode() {
        return switch (this) {
            case Plain(Bytes body) -> bytes(1, body);
            case Open(long millis) -> bytes(2, Bytes.EMPTY, millis);
            case Renew(long session, long millis) -> bytes(3, Bytes.EMPTY, session, millis);
            case Close(long session) -> bytes(4, Bytes.EMPTY, session);
            case Call(long session, long number, long firstOpen, long millis, Bytes body) ->
                bytes(5, body, session, number, firstOpen, millis);
        };
    }

    private static Bytes bytes(int kind, Bytes body, long... fields) {
        int header = 1 + fields.length * Long.BYTES;
        byte[] encoded = new byte[header + body.size()];
        ByteBuffer target = ByteBuffer.wrap(encoded).put((byte) kind);
        for (long field : fields) {
            target.putLong(field);
        }
        body.copyTo(encoded, header);
        return Bytes.wrap(encoded);
    }

    /** Decodes {@code encoded}; empty if its format is unknown. */
    static Optional<SessionCommand> decode(Bytes encoded) {
        if (encoded.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer source = encoded.asByteBuffer();
        int kind = source.get();
        int fields = switch (kind) {
            case 1 -> 0;
            case 2, 4 -> 1;
            case 3 -> 2;
            case 5 -> 4;
            default -> Integer.MAX_VALUE;
        };
        if (source.remaining() / Long.BYTES < fields) {
            return Optional.empty();
        }
        return Optional.of(switch (kind) {
            case 1 -> new Plain(encoded.slice(1, encoded.size()));
            case 2 -> new Open(source.getLong());
            case 3 -> new Renew(source.getLong(), source.getLong());
            case 4 -> new Close(source.getLong());
            default -> new Call(source.getLong(), source.getLong(), source.getLong(),
                    source.getLong(), encoded.slice(1 + 4 * Long.BYTES, encoded.size()));
        });
    }
}
