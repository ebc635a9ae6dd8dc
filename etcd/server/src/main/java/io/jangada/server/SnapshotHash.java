// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.CompactedException;
import io.jangada.mvcc.FutureRevisionException;
import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotFile;
import io.jangada.server.config.internal.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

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
        try (SnapshotFile file = SnapshotFile.open(snapshot)) {
            Path directory = Files.createTempDirectory(work, "jangada-hash");
            try (MvccStore store = MvccStore
                    .open(RocksBackend.open(directory.resolve("db"),
                            Sizes.ofProcess().database()))) {
                file.restore(store.importHistory(), RevisionBump.NONE);
                try (ReadView view = store.view()) {
                    KvHash hash = view.hashKv(revision);
                    return new SnapshotHash(hash.hash(), hash.hashRevision(),
                            hash.compactRevision());
                }
            } catch (FutureRevisionException refused) {
                throw new IOException("mvcc: required revision is a future revision", refused);
            } catch (CompactedException refused) {
                throw new IOException("mvcc: required revision has been compacted", refused);
            } finally {
                delete(directory);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        List<Path> paths;
        try (Stream<Path> all = Files.walk(directory)) {
            paths = all.toList();
        }
        for (Path path : paths.reversed()) {
            Files.deleteIfExists(path);
        }
    }
}
