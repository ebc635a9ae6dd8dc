// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Opens the state and the log of a member that does not run. Each method blocks. */
public final class StoredMember {
    private StoredMember() {}

    /** The member's state without its keys, in memory. Throws as the opening of the database would. */
    public static MvccStore state(ServerConfig config) {
        Applier.check(meta(config)); // It closes its copy.
        return MvccStore.open(meta(config));
    }

    private static Backend meta(ServerConfig config) {
        return RocksBackend.readMeta(config.dataDir().resolve("member").resolve("db"),
                Sizes.ofProcess().database());
    }

    /** The member's log and snapshots. */
    public static StoppedHost host(ServerConfig config, DataDirectory.Identity identity) {
        return host(new FileDisk(), config, identity);
    }

    /** The member's log and snapshots on {@code disk}. */
    public static StoppedHost host(Disk disk, ServerConfig config,
            DataDirectory.Identity identity) {
        return host(disk, config.dataDir().resolve("member"), config.walDir(), identity);
    }

    /** The log in {@code walDir}, and the snapshots and the database in the directory {@code member}. */
    public static StoppedHost host(Disk disk, Path member, Path walDir,
            DataDirectory.Identity identity) {
        return new StoppedHost(disk, new WalIdentity(identity.clusterId(), identity.memberId()),
                walDir, member.resolve("snap"), List.of(member.resolve("db")));
    }

    /** Throws if {@code store} says that the cluster has removed the member {@code self}. */
    public static void refuseIfRemoved(MvccStore store, long self) throws StartException {
        try (ReadView view = store.view()) {
            if (Members.removed(view).contains(self)) {
                throw new StartException(StartErrors.removedLine(self));
            }
        }
    }

    /** Frees the space of compacted revisions. It locks the directory meanwhile. */
    public static void defragment(ServerConfig config) throws StartException {
        Path directory = directory(config);
        try (DataDirectory data = DataDirectory.open(config.dataDir(),
                () -> DataDirectory.Identity.of(config))) {
            defragment(data.identity(), directory.resolve("db"));
        } catch (IOException | RuntimeException | LinkageError failed) {
            throw StartErrors.because(failed, config);
        }
    }

    private static void defragment(DataDirectory.Identity identity, Path database)
            throws IOException {
        try (MvccStore store = MvccStore
                .open(RocksBackend.open(database, Sizes.ofProcess().database(),
                        _ -> {}, _ -> {}, Applier::check))) {
            store.defragment();
        } catch (RuntimeException failed) {
            throw new IOException("failed to defragment the database of member "
                    + Long.toHexString(identity.memberId())
                    + ": " + failed.getMessage(), failed);
        }
    }

    /** The directory {@code member}. Throws if the data directory has no member. */
    public static Path directory(ServerConfig config) throws StartException {
        try {
            if (!DataDirectory.hasMember(config.dataDir())) {
                throw new StartException(
                        "there is no member in " + config.dataDir() + ": check that --data-dir"
                                + " names a Jangada data directory");
            }
            return config.dataDir().resolve("member");
        } catch (IOException unreadable) {
            throw StartErrors.because(unreadable, config);
        }
    }
}
