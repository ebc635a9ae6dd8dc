// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.internal.FrozenList;
import java.util.List;

/**
 * The work for the state machine in asynchronous mode (etcd raft: MsgStorageApply): apply the
 * entries in order, then step {@link #done()}. Immutable.
 *
 * @param entries committed and stable entries; at least one
 */
public record StorageApply(List<Entry> entries) {
    public StorageApply {
        entries = FrozenList.copyOf(entries);
    }

    /** The event to step once the entries are applied. */
    public LocalEvent.StorageApplied done() {
        return new LocalEvent.StorageApplied(entries);
    }
}
