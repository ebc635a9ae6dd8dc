// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.InvariantViolation;
import java.util.Optional;

/**
 * Encodes changes of membership for the log. Their context is in an {@link Envelope}, so that the
 * proposer recognizes its own changes.
 */
public final class ConfChangeEntries {
    private ConfChangeEntries() {}

    /** Returns {@code change} with its context in an envelope. */
    public static ConfChange seal(ConfChange change, long proposer, long sequence) {
        return withContext(change, Envelope.seal(proposer, sequence, change.context()));
    }

    /**
     * The envelope of {@code change}; empty if the core proposed the change to leave a joint
     * configuration.
     */
    public static Optional<Envelope> envelope(ConfChange change) {
        return Envelope.open(change.context());
    }

    /** Returns {@code change} with the proposer's own context. */
    public static ConfChange plain(ConfChange change) {
        return envelope(change).map(envelope -> withContext(change, envelope.body()))
                .orElse(change);
    }

    /**
     * Decodes the change in {@code entry}.
     *
     * @throws InvariantViolation if that fails: no leader appends a change that it cannot read
     */
    public static ConfChange open(Entry entry) {
        return ConfChangeCodec.decode(entry.type(), entry.data())
                .orElseThrow(() -> new InvariantViolation(
                        "corrupt Raft log: cannot decode the committed membership change in entry "
                                + entry.id()));
    }

    private static ConfChange withContext(ConfChange change, Bytes context) {
        return switch (change) {
            case ConfChange.V1 v1 -> new ConfChange.V1(v1.id(), v1.change(), context);
            case ConfChange.V2 v2 -> new ConfChange.V2(v2.transition(), v2.changes(), context);
        };
    }
}
