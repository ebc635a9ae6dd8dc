// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The entries that {@code Session} and the leader's clock propose to a {@code SessionStateMachine}: a byte
 * for the kind, fixed fields, and the body. Immutable.
 */
public sealed interface SessionCommand {

    /** Marks the bytes that release 0.3.0 does not know, so that no command of its time can look like them. */
    long MAGIC = 0xf74a_4e47_5345_5353L;
    /** The size of {@link #MAGIC} and the limits. */
    int LIMITS_BYTES = 3 * Long.BYTES + Integer.BYTES;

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

    /** Sets the limits, and then applies an {@link Open} or a {@link Renew}. Release 0.3.0 ignores the limits, which come last. */
    record WithLimits(SessionCommand command, SessionLimits limits) implements SessionCommand {}

    /** Stands in for a {@link Call} that the operator skips. The table then skips its repetitions too. */
    record Skipped(long session, long number) implements SessionCommand {}

    /** The leader has counted {@code millis} of group time since its last such entry. */
    record Elapsed(long millis) implements SessionCommand {}

    /** Fires the first timer, if it is due. So each timer has an entry of its own. */
    record Fire() implements SessionCommand {}

    /** Stands in for a {@link Fire} that the operator skips. It drops the timer, which the next one would fire otherwise. */
    record SkippedFire() implements SessionCommand {}

    /** Encodes this entry. */
    default Bytes encode() {
        return switch (this) {
            case Plain(Bytes body) -> bytes(1, body);
            case Open(long millis) -> bytes(2, Bytes.EMPTY, millis);
            case Renew(long session, long millis) -> bytes(3, Bytes.EMPTY, session, millis);
            case Close(long session) -> bytes(4, Bytes.EMPTY, session);
            case WithLimits(SessionCommand command, SessionLimits limits) ->
                SessionRules.write(limits, new FieldWriter().bytes(command.encode()).int64(MAGIC))
                        .toBytes();
            case Skipped(long session, long number) ->
                bytes(6, Bytes.EMPTY, MAGIC, session, number);
            case Call(long session, long number, long firstOpen, long millis, Bytes body) ->
                bytes(5, body, session, number, firstOpen, millis);
            case Elapsed(long millis) -> bytes(7, Bytes.EMPTY, MAGIC, millis);
            case Fire() -> bytes(8, Bytes.EMPTY, MAGIC);
            case SkippedFire() -> bytes(9, Bytes.EMPTY, MAGIC);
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
            case 2, 4, 8, 9 -> 1;
            case 3, 7 -> 2;
            case 5 -> 4;
            case 6 -> 3;
            default -> Integer.MAX_VALUE;
        };
        if (source.remaining() / Long.BYTES < fields || (kind >= 6 && source.getLong() != MAGIC)) {
            return Optional.empty();
        }
        return Optional.of(switch (kind) {
            case 1 -> new Plain(encoded.slice(1, encoded.size()));
            case 2 -> maybeWithLimits(new Open(source.getLong()), source);
            case 3 -> maybeWithLimits(new Renew(source.getLong(), source.getLong()), source);
            case 4 -> new Close(source.getLong());
            case 6 -> new Skipped(source.getLong(), source.getLong());
            case 7 -> new Elapsed(source.getLong());
            case 8 -> new Fire();
            case 9 -> new SkippedFire();
            default -> new Call(source.getLong(), source.getLong(), source.getLong(),
                    source.getLong(), encoded.slice(1 + 4 * Long.BYTES, encoded.size()));
        });
    }

    private static SessionCommand maybeWithLimits(SessionCommand command, ByteBuffer rest) {
        return rest.remaining() >= LIMITS_BYTES && rest.getLong() == MAGIC
                ? new WithLimits(command,
                        SessionRules.readLimits(new FieldReader(Bytes.copyOf(rest))))
                : command;
    }
}
