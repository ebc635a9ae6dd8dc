// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One host's answer to {@link PeerMessage.HistoryWanted}. Immutable.
 *
 * @param evidence why the group may have had a leader, in words that follow the host's name; empty if the host knows no reason
 * @param first where the host's log of the group begins
 * @param founders the voters at {@code first}; empty if the host has no log
 * @param waits whether the host runs the group as a founder that a loss keeps from voting
 * @param known all other hosts that this one knows
 * @param connected those that it reaches
 */
public record GroupHistory(Run run, String evidence, EntryId first, List<Long> founders,
        boolean waits, Set<Long> known, Set<Long> connected) {

    /** More IDs do not fit into a message. */
    static final int HOSTS_MAX = PeerMessage.Question.BODY_BYTES_MAX / Long.BYTES;

    public GroupHistory {
        founders = List.copyOf(founders);
        known = Set.copyOf(known);
        connected = Set.copyOf(connected);
    }

    public Bytes encode() {
        FieldWriter out = new FieldWriter();
        run.write(out);
        return out.sizedBytes(Bytes.utf8(evidence)).entryId(first).list(founders, out::int64)
                .flag(waits).set(known, out::int64).set(connected, out::int64).toBytes();
    }

    /** Empty if {@code body} is empty or malformed. */
    public static Optional<GroupHistory> decode(Bytes body) {
        FieldReader in = new FieldReader(body);
        try {
            return Optional.of(new GroupHistory(Run.read(in), in.sizedBytes().toUtf8(),
                    in.entryId(), in.list(HOSTS_MAX, in::int64), in.flag(),
                    in.set(HOSTS_MAX, in::int64), in.set(HOSTS_MAX, in::int64)));
        } catch (MalformedFieldException _) {
            return Optional.empty();
        }
    }
}
