// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.ConfStateCodec;

/**
 * The position in the log up to which a state machine has applied entries. Immutable.
 *
 * @param last the last entry that the state machine has applied
 * @param confState the membership after that entry
 */
public record AppliedState(EntryId last, ConfState confState) {
    /** The state before the first entry, without members. */
    public static final AppliedState NONE = new AppliedState(EntryId.ZERO, ConfState.EMPTY);

    /** The index of the last applied entry; 0 if there is none. */
    public long index() {
        return last.index();
    }

    /** The form for a state machine's storage: term and index in 64 bits each, then the {@linkplain ConfStateCodec membership}. */
    public Bytes encode() {
        return new FieldWriter().int64(last.term()).int64(last.index())
                .bytes(ConfStateCodec.encode(confState)).toBytes();
    }

    /**
     * Decodes the result of {@link #encode}, also that of an earlier release.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one applied state
     */
    public static AppliedState decode(Bytes encoded) {
        if (encoded.size() < 2 * Long.BYTES) {
            throw new IllegalArgumentException(
                    "cannot decode a truncated AppliedState: expected more than "
                            + 2 * Long.BYTES + " bytes, but got " + encoded.size());
        }
        FieldReader in = new FieldReader(encoded);
        return new AppliedState(new EntryId(in.int64(), in.int64()),
                ConfStateCodec.decode(in.rest()));
    }
}
