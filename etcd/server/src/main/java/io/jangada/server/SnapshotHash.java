// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.KvHash;
import io.jangada.server.internal.restore.SnapshotHashing;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The hash of a snapshot's history, equal to the one that members report (etcd: HashKV). To compute it, the snapshot is loaded into a
 * temporary store.
 *
 * @param hash CRC-32C, as an unsigned number
 * @param hashRevision the last revision that the hash covers
 * @param compactRevision the revision up to which the history is compacted
 */
public record SnapshotHash(long hash, long hashRevision, long compactRevision) {
    /**
     * The hash of {@code snapshot} up to {@code revision}; 0 means the last revision. For a command's thread, which it blocks.
     *
     * @param work a directory for the temporary store, with room for the snapshot
     * @throws IOException if the file is refused or does not have that revision, or the disk fails
     */
    public static SnapshotHash of(Path snapshot, Path work, long revision) throws IOException {
        KvHash hash = SnapshotHashing.hash(snapshot, work, revision);
        return new SnapshotHash(hash.hash(), hash.hashRevision(), hash.compactRevision());
    }
}
