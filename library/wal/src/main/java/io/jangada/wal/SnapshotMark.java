// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;

/**
 * A record in the log: the state up to an entry is durable elsewhere, so recovery begins after this
 * entry. Immutable.
 *
 * @param id the last entry that the state includes
 * @param confState the membership at that entry
 */
public record SnapshotMark(EntryId id, ConfState confState) {
    /** The mark before the first entry, without members. */
    public static final SnapshotMark NONE = new SnapshotMark(EntryId.ZERO, ConfState.EMPTY);

    /** The index of the last entry that the state includes. */
    public long index() {
        return id.index();
    }
}
