// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import io.jangada.raft.model.Snapshot;

/** Creates the snapshots that the core sends to lagging followers. */
@FunctionalInterface
public interface SnapshotSource {
    /**
     * Returns a snapshot whose index is at least the storage's first index minus one. The thread
     * that steps the core calls this; it must not block.
     *
     * @throws SnapshotTemporarilyUnavailableException if the snapshot is not ready yet; the
     *     core asks again later
     */
    Snapshot snapshot() throws SnapshotTemporarilyUnavailableException;
}
