// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * What a group has committed about the last repair of one member. Of two bindings, the one from the later entry holds. Immutable.
 *
 * @param at the last entry that has changed this binding
 * @param logId the index of the entry that has bound the member to its log; 0 if any log of the member counts
 * @param token identifies the loss that the repair ends; 0 if it ends none
 * @param owesVote whether the member was a voter, and the leader must promote it
 */
public record Binding(EntryId at, long logId, long token, boolean owesVote) {

    /** The binding of a member that was never repaired. */
    public static final Binding NONE = new Binding(EntryId.ZERO, 0, 0, false);
    /** The most bindings in a group. Those of removed members stay, since their IDs may return. A further one replaces the oldest. */
    public static final int COUNT_MAX = 100;
    /** The size on the wire. */
    public static final int BYTES = 4 * Long.BYTES + 1;

    /** In the offer of a snapshot, the address of this reserved member has the bindings. Earlier releases ignore an unknown member. */
    private static final long CARRIER_ID = Stamp.LAST_ID + 1;

    /** Whether this binding ends the loss {@code lossToken}, on a member that has applied the changes up to {@code appliedIndex}. */
    public boolean ends(long lossToken, long appliedIndex) {
        return token != 0 && token == lossToken && at.index() <= appliedIndex;
    }

    /** Whether an entry has let any log of the member count again. */
    public boolean isCleared() {
        return logId == 0 && !equals(NONE);
    }

    public void write(FieldWriter out) {
        out.entryId(at).int64(logId).int64(token).flag(owesVote);
    }

    public static Binding read(FieldReader in) {
        return new Binding(in.entryId(), in.int64(), in.int64(), in.flag());
    }

    /** The item that carries {@code byMember} among the {@link MemberAddresses} of a snapshot. */
    public static Member carrier(Map<Long, Binding> byMember) {
        FieldWriter out = new FieldWriter();
        out.map(byMember, one -> one.write(out));
        return new Member(CARRIER_ID,
                List.of(new HostPort(HexFormat.of().formatHex(out.toBytes().toByteArray()), 0)));
    }

    /** The bindings among the {@link MemberAddresses} of a snapshot, by member. */
    public static Map<Long, Binding> ofSnapshot(Bytes data) throws IOException {
        try {
            return MemberAddresses.decode(data).stream().filter(one -> one.id() == CARRIER_ID)
                    .flatMap(one -> one.addresses().stream()).findFirst()
                    .map(hex -> new FieldReader(Bytes.wrap(HexFormat.of().parseHex(hex.host()))))
                    .map(in -> in.map(COUNT_MAX, () -> read(in))).orElse(Map.of());
        } catch (IllegalArgumentException | MalformedFieldException malformed) {
            throw new IOException(
                    "the snapshot is malformed: cannot decode the metadata that lists which members rejoined after"
                            + " losing their data",
                    malformed);
        }
    }
}
