// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.mvcc.CompactedException;
import io.jangada.mvcc.FutureRevisionException;
import io.jangada.mvcc.KvHash;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.sizes.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Hashes the history of a snapshot file in a temporary store. For a command's thread, which it blocks. */
public final class SnapshotHashing {
    private SnapshotHashing() {}

    /** Returns the hash. {@code SnapshotHash.of} describes the arguments and the exceptions. */
    public static KvHash hash(Path snapshot, Path work, long revision) throws IOException {
        RocksBackend.checkPath(work);
        try (SnapshotFile file = SnapshotFile.open(snapshot)) {
            Path directory = Files.createTempDirectory(work, "jangada-hash");
            try (MvccStore store = MvccStore
                    .open(RocksBackend.open(directory.resolve("db"),
                            Sizes.ofProcess().database()))) {
                file.restore(store.importHistory(), RevisionBump.NONE);
                try (ReadView view = store.view()) {
                    return view.hashKv(revision);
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
