// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.NewerVersionException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * A header before each command in the log, by which the proposer recognizes its own commands: a
 * format byte, the proposer's ID, and a sequence number that this proposer uses only once, even
 * over restarts. Immutable.
 *
 * @param proposer the member that proposed the command, or the command's {@link Stamp}
 * @param sequence the proposer's number for this proposal
 * @param body the command, or the context of a change of membership
 */
public record Envelope(long proposer, long sequence, Bytes body) {

    private static final byte FORMAT = 1;
    /** The same header, for the entries of the group's clock. Release 0.7.0 stops at this format; it would ignore their body. */
    private static final byte CLOCK_FORMAT = 2;
    private static final int PROPOSER_AT = 1;
    private static final int SEQUENCE_AT = PROPOSER_AT + Long.BYTES;
    public static final int HEADER_BYTES = SEQUENCE_AT + Long.BYTES;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class,
            ByteOrder.BIG_ENDIAN);

    /** Encodes an envelope. It shares the bytes of {@code body} only if nobody can change them. */
    public static Bytes seal(long proposer, long sequence, Bytes body) {
        return seal(FORMAT, proposer, sequence, body);
    }

    /** Like {@link #seal(long, long, Bytes)}, for an entry that advances the group's time or fires a timer. */
    public static Bytes sealForClock(long proposer, long sequence, Bytes body) {
        return seal(CLOCK_FORMAT, proposer, sequence, body);
    }

    private static Bytes seal(byte format, long proposer, long sequence, Bytes body) {
        byte[] header = new byte[HEADER_BYTES];
        header[0] = format;
        LONGS.set(header, PROPOSER_AT, proposer);
        LONGS.set(header, SEQUENCE_AT, sequence);
        return Bytes.wrap(header).concat(body);
    }

    /** Decodes an envelope; empty unless {@link #isSealed}. */
    public static Optional<Envelope> open(Bytes sealed) {
        return isSealed(sealed)
                ? Optional.of(new Envelope(proposer(sealed), sequence(sealed), body(sealed)))
                : Optional.empty();
    }

    /** Whether {@code bytes} are an envelope of a known format. All members decide this alike. */
    public static boolean isSealed(Bytes bytes) {
        return bytes.size() >= HEADER_BYTES
                && (bytes.at(0) == FORMAT || bytes.at(0) == CLOCK_FORMAT);
    }

    public static boolean isCommand(Entry entry) {
        return entry.type() == EntryType.NORMAL && isSealed(entry.data());
    }

    /** Whether an envelope that names {@code proposer} may come from {@code member}. With a stamp, only the sequence number tells. */
    public static boolean mayBeOf(long proposer, long member) {
        return proposer == member || Stamp.isStamp(proposer);
    }

    /**
     * Checks that the data of entry {@code id} is empty or an envelope.
     *
     * @throws NewerVersionException if it has another format
     */
    public static void check(Bytes bytes, EntryId id) {
        if (!bytes.isEmpty() && !isSealed(bytes)) {
            throw new NewerVersionException("entry " + id, bytes.at(0), CLOCK_FORMAT);
        }
    }

    /** The proposer's ID in {@code sealed}, for which {@link #isSealed} holds. */
    public static long proposer(Bytes sealed) {
        return sealed.longAt(PROPOSER_AT);
    }

    /** The sequence number in {@code sealed}, for which {@link #isSealed} holds. */
    public static long sequence(Bytes sealed) {
        return sealed.longAt(SEQUENCE_AT);
    }

    /** The body in {@code sealed}, for which {@link #isSealed} holds; shares its bytes. */
    public static Bytes body(Bytes sealed) {
        return sealed.slice(HEADER_BYTES, sealed.size());
    }
}
