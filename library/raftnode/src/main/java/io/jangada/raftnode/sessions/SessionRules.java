// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a session table that says how the table applies calls (ADR 28). Immutable.
 *
 * @param isLogged whether an entry has named the limits; otherwise this member has taken them from its configuration
 * @param skipped the calls that the operator has skipped, the latest last
 */
public record SessionRules(SessionLimits limits, boolean isLogged,
        List<SessionCommand.Skipped> skipped) {
    public SessionRules {
        skipped = List.copyOf(skipped);
    }

    SessionRules skipping(SessionCommand.Skipped call) {
        List<SessionCommand.Skipped> all = new ArrayList<>(skipped);
        all.add(call);
        return new SessionRules(limits, isLogged,
                all.subList(Math.max(0, all.size() - GroupConfig.SKIPPED_ENTRIES_MAX), all.size()));
    }

    Bytes encode() {
        FieldWriter out = new FieldWriter();
        return write(limits, out).flag(isLogged)
                .list(skipped, call -> out.int64(call.session()).int64(call.number())).toBytes();
    }

    static SessionRules decode(Bytes encoded) throws IOException {
        try {
            FieldReader in = new FieldReader(encoded);
            return new SessionRules(readLimits(in), in.flag(),
                    in.list(GroupConfig.SKIPPED_ENTRIES_MAX,
                            () -> new SessionCommand.Skipped(in.int64(), in.int64())));
        } catch (MalformedFieldException malformed) {
            throw new IOException(
                    "the stored session table is corrupt: cannot decode the record that holds the session limits",
                    malformed);
        }
    }

    static FieldWriter write(SessionLimits limits, FieldWriter out) {
        return out.int32(limits.countMax()).int64(limits.bytesMax())
                .int64(limits.idleMax().toMillis());
    }

    static SessionLimits readLimits(FieldReader in) {
        return new SessionLimits(Math.max(1, in.int32()), Math.max(1, in.int64()),
                Duration.ofMillis(Math.max(1, in.int64())));
    }
}
