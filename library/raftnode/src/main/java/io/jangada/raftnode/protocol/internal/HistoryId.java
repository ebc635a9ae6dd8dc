// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The random ID of the history to which a log belongs. Two bootstraps of one group use the same terms and indexes, so only this ID tells
 * their logs apart. Immutable.
 *
 * <p>The first entry that is not empty carries the ID, as the sequence number of its {@link Envelope}. That number is random anyway, so a
 * bootstrap needs no further entry, and release 0.7.0 can read the log. A tag in the number marks it as an ID. Without the tag, the history
 * has the ID 0. The ID counts once its entry is committed, because a later leader may still replace that entry.
 *
 * @param number the low 20 bits of the entry's term, and 44 random bits; 0 if the log shows no ID
 * @param isCommitted whether {@code number} is final
 */
public record HistoryId(long number, boolean isCommitted) {
    /** Of a log that has only empty entries so far. */
    public static final HistoryId OPEN = new HistoryId(0, false);
    /** Of a log that release 0.7.0 or an earlier one has begun, or has compacted without recording the ID. */
    public static final HistoryId NONE = new HistoryId(0, true);

    private static final int RANDOM_BITS = 44;
    private static final long RANDOM_MASK = (1L << RANDOM_BITS) - 1;
    private static final long TAG = 0x4a484L << RANDOM_BITS;
    /** In the offer of a snapshot, the address of this reserved member has the ID. Earlier releases ignore an unknown member. */
    private static final long CARRIER_ID = Stamp.LAST_ID + 2;

    /** Turns a proposal's random {@code sequence} number into one that can serve as an ID. */
    public static long tagged(long sequence) {
        return TAG | (sequence & RANDOM_MASK);
    }

    /** The number of a log whose first entry with data is {@code entry}. */
    public static long numberOf(Entry entry) {
        Optional<Envelope> envelope = entry.type() == EntryType.NORMAL
                ? Envelope.open(entry.data())
                : ConfChangeEntries.envelope(ConfChangeEntries.open(entry));
        return envelope.map(Envelope::sequence).filter(sequence -> sequence == tagged(sequence))
                .map(sequence -> (entry.term() << RANDOM_BITS) | (sequence & RANDOM_MASK))
                .orElse(0L);
    }

    /** Whether this is a committed ID other than 0. */
    public boolean isKnown() {
        return isCommitted && number != 0;
    }

    /** Whether both logs surely belong to different histories. A term has only one leader, so two IDs of one term need no commit to show that. */
    public boolean contradicts(HistoryId other) {
        return number != other.number && number != 0 && other.number != 0
                && ((isCommitted && other.isCommitted)
                        || number >>> RANDOM_BITS == other.number >>> RANDOM_BITS);
    }

    public void write(FieldWriter out) {
        out.int64(number).flag(isCommitted);
    }

    public static HistoryId read(FieldReader in) {
        return new HistoryId(in.int64(), in.flag());
    }

    /**
     * The item that carries this ID among the {@link MemberAddresses} of a snapshot; empty for {@link #NONE}. Before the ID is committed, the
     * item has the number 0: the snapshot precedes the entry with the ID.
     */
    public Optional<Member> carrier() {
        String hex = (isCommitted ? this : OPEN).toString();
        return equals(NONE)
                ? Optional.empty()
                : Optional.of(new Member(CARRIER_ID, List.of(new HostPort(hex, 0))));
    }

    /** The ID of the log that {@code snapshot} begins. */
    public static HistoryId of(Snapshot snapshot) {
        if (!Generations.isPastStart(snapshot.id())) {
            return OPEN;
        }
        return MemberAddresses.decode(snapshot.data()).stream()
                .filter(one -> one.id() == CARRIER_ID)
                .flatMap(one -> one.addresses().stream()).findFirst()
                .map(hex -> HexFormat.fromHexDigitsToLong(hex.host()))
                .map(number -> new HistoryId(number, number != 0))
                .orElse(NONE);
    }

    /** The number, as operators see it. */
    @Override
    public String toString() {
        return Long.toHexString(number);
    }
}
