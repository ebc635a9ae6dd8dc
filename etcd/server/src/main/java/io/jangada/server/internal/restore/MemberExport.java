// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.UnknownVersionException;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.EmptyState;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Saves a stopped member in a snapshot file. For a command's thread, which it blocks.
 *
 * <p>The state on the disk is older than the log. {@link #export} applies the rest of the log, also the entries that this member does not
 * know to be committed, because clients may have seen them acknowledged. It does so on a {@link MemberCopy}. The member's own files do not
 * change, so it can still return to its cluster, which may replace those entries.
 */
public final class MemberExport {
    private MemberExport() {}

    /**
     * The end of a member's log. Of several survivors with one origin, the one with the highest term, and then the highest index, has every
     * acknowledged write that any of them has (Raft thesis 3.6.1).
     *
     * @param term of the last entry
     * @param index of the last entry
     * @param uncommittedCount the number of writes and changes of members that the member did not know to be committed
     * @param origin with the log's history ID
     */
    public record LogEnd(long term, long index, long uncommittedCount, Origin origin) {}

    /**
     * Writes a snapshot file with the member's state and its whole log.
     *
     * @param config of the member; only its directories are used
     * @param file an empty file. Its directory also takes the temporary files
     * @throws StartException if there is no member, it runs, its data is damaged or was about to be rebuilt from the other members, or the
     *     file cannot be written
     */
    public static LogEnd export(ServerConfig config, Path file) throws StartException {
        Path directory = StoredMember.directory(config);
        if (!Files.isDirectory(config.walDir())) {
            throw new StartException("there is no write-ahead log in " + config.walDir()
                    + ": set --wal-dir to the directory that contains it. If the log is lost for good, create the"
                    + " directory empty, to save only the database");
        }
        DirectoryLock lock = lock(directory, config);
        try (lock) {
            Quarantine.recorded(directory).requireReliableState();
            StoredMember.host(config, DataDirectory.read(config.dataDir()))
                    .requireOwnVolumes(DataDirectory.GROUP);
            try (MemberCopy copy = MemberCopy.of(directory, file.toAbsolutePath());
                    DataDirectory data = DataDirectory.open(copy.dataDir(),
                            () -> DataDirectory.Identity.of(config))) {
                return export(data.identity(), copy.member(), config.walDir(), file);
            }
        } catch (IOException | RuntimeException | LinkageError failed) {
            throw StartErrors.because(failed, config);
        }
    }

    private static DirectoryLock lock(Path directory, ServerConfig config) throws StartException {
        try {
            return DataDirectory.lock(directory, config.dataDir());
        } catch (IOException failed) {
            throw StartErrors.because(failed, config);
        }
    }

    private static LogEnd export(DataDirectory.Identity identity, Path copy, Path walDirectory,
            Path file) throws StartException, IOException {
        RoomListener noWaiting = full -> {
            if (full) {
                throw new IllegalStateException("not enough free space for temporary files next to "
                        + file + ": free some space, or save to a different disk");
            }
        };
        try (MvccStore store = MvccStore.open(RocksBackend.open(copy.resolve("db"),
                Sizes.ofProcess().database(), _ -> {}, noWaiting, Applier::check))) {
            StoppedHost host = new StoppedHost(new FileDisk(),
                    new WalIdentity(identity.clusterId(), identity.memberId()), walDirectory,
                    copy.resolve("snap"));
            EmptyState.begin(store, host.disk(), walDirectory, host.identity(),
                    Quarantine.recorded(copy).isStateReplaced());
            GroupExport log = host.applyWholeLog(DataDirectory.GROUP,
                    new Applier(store, identity.members(), new ApplyObserver() {}));
            try (ReadView view = store.view()) {
                long applied = Applier.applied(view).index();
                if (applied == 0 || (applied == 1 && host.hasLostAll(DataDirectory.GROUP))) {
                    throw new StartException(
                            "the member has no data yet, so there is nothing to save: check --wal-dir,"
                                    + " or use a different member's data directory");
                }
                SnapshotFile.write(view, file);
            }
            return new LogEnd(log.last().term(), log.last().index(), log.uncommittedCount(),
                    identity.origin().inHistory(log.history()));
        } catch (UnknownVersionException unknown) {
            throw new StartException(
                    unknown.getMessage() + ": save the snapshot from a different member's"
                            + " data directory",
                    unknown);
        }
    }
}
