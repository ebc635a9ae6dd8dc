// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.protocol.internal.Envelope;

/**
 * A committed proposal. Immutable.
 *
 * @param term the term of its log entry
 * @param index the index of its log entry; indexes rise, with gaps where the log has Raft's own
 *     entries
 * @param data the proposed bytes
 */
public record Command(long term, long index, Bytes data) {

    /** A command with the entry ID {@code id}. */
    public Command(EntryId id, Bytes data) {
        this(id.term(), id.index(), data);
    }

    /**
     * The log entry for this command, for a log that is converted from another program's. No caller
     * waits for its result.
     */
    public Entry entry() {
        return new Entry(term, index, EntryType.NORMAL, Envelope.seal(0, index, data));
    }

    /** The term and index of its log entry. */
    public EntryId id() {
        return new EntryId(term, index);
    }
}
