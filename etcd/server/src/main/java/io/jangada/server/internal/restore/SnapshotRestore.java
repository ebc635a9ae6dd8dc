// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.datadir.RenameLock;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes the data directory of a restored member.
 *
 * <p>The new cluster may have the IDs of the old one. Its {@link Origin} keeps the two apart. Its log starts after a special entry, so a
 * member that joins with an empty directory gets a snapshot.
 *
 * <p>The directory {@code member} gets its name only when everything in it is durable. The data directory itself is not replaced, since it
 * may be a mount point or a link. A restore replaces what an interrupted one has left. For a command's thread, which it blocks.
 */
public final class SnapshotRestore {
    private static final String MEMBER = "member";
    /** The files of a log that no member has used. A start adds the member's record. */
    private static final Pattern OF_AN_UNUSED_LOG = Pattern
            .compile(
                    "LOCK|next\\.tmp|histories(\\.next)?|[0-9a-f]{16}\\.wal|[0-9a-f]{16}-[0-9a-f]{16}\\.segments");

    private final ServerConfig config;
    private final RevisionBump bump;
    private final Path dataDir;
    private final Path walDir;
    /** A directory for the unfinished member. */
    private final Path work;
    private final Disk disk = new FileDisk();

    private SnapshotRestore(ServerConfig config, RevisionBump bump) throws IOException {
        this.config = config;
        this.bump = bump;
        this.dataDir = config.dataDir().toAbsolutePath().normalize();
        this.walDir = config.walDir().toAbsolutePath().normalize();
        this.work = dataDir.resolve(DataDirectory.RESTORING);
        RocksBackend.checkPath(dataDir);
    }

    /** Restores one member. {@code Restoration.restore} describes the arguments and the exceptions. */
    public static SnapshotStatus run(ServerConfig config, Path snapshot, boolean skipDigest,
            RevisionBump bump) throws StartException, IOException {
        checkInitialCluster(config);
        try (SnapshotFile file = SnapshotFile.open(snapshot)) {
            if (!skipDigest) {
                file.checkDigest();
            }
            SnapshotStatus status = file.status();
            new SnapshotRestore(config, bump).restore(file, status);
            return status;
        }
    }

    /** Refuses what {@link #run} would refuse for any snapshot, without a change: wrong flags, and a used data directory. */
    public static void check(ServerConfig config, RevisionBump bump)
            throws StartException, IOException {
        checkInitialCluster(config);
        SnapshotRestore restore = new SnapshotRestore(config, bump);
        restore.requireEmpty(restore.dataDir, "data directory");
    }

    private static void checkInitialCluster(ServerConfig config) throws StartException {
        try {
            config.checkInitialCluster();
        } catch (ConfigException refused) {
            throw StartErrors.because(refused);
        }
    }

    private void restore(SnapshotFile file, SnapshotStatus status)
            throws StartException, IOException {
        requireEmpty(dataDir, "data directory");
        if (!disk.exists(work)) {
            requireEmpty(walDir, "write-ahead log directory");
        }
        RenameLock lock = RenameLock.take(work, dataDir);
        try (lock) {
            DataDirectory.refuseIfLocked(work.resolve(MEMBER), dataDir);
            try {
                deleteUnfinished();
                create(file, status);
            } finally {
                deleteUnfinished();
                lock.close();
                // The working directory goes last: it shows that a log in --wal-dir may come from a restore.
                deleteWorkUnlessLocked();
            }
        }
    }

    private void create(SnapshotFile file, SnapshotStatus status)
            throws StartException, IOException {
        requireEmpty(dataDir, "data directory"); // Another restore may have finished before this one got the lock.
        requireEmpty(walDir, "write-ahead log directory");
        DataDirectory.Identity plain = DataDirectory.Identity.of(config);
        Origin origin = Origin.restored(status, bump, plain.peerUrls().keySet());
        try (DataDirectory directory = DataDirectory.open(work, () -> plain.with(origin))) {
            fill(file, directory.identity());
        }
        DirectoryMove.rename(work.resolve(MEMBER), dataDir.resolve(MEMBER));
    }

    private void deleteUnfinished() throws IOException {
        if (disk.exists(dataDir.resolve(MEMBER))) {
            disk.syncDirectory(dataDir); // A failed rename may still have moved the member out.
        } else if (hasUnusedLog()) {
            DirectoryLock lock = disk.lock(walDir);
            try {
                for (Path file : contents(walDir)) {
                    DirectoryMove.delete(file);
                }
            } finally {
                lock.close();
            }
        }
        for (Path file : DirectoryMove.contents(work)) {
            if (!file.endsWith(RenameLock.FILE)) {
                DirectoryMove.delete(file);
            }
        }
    }

    private void deleteWorkUnlessLocked() throws IOException {
        try {
            disk.delete(work);
            disk.syncDirectory(dataDir);
        } catch (DirectoryNotEmptyException _) {
            // Another restore has taken the lock, and will delete the directory.
        }
    }

    private boolean hasUnusedLog() throws IOException {
        List<Path> files = contents(walDir);
        return !files.isEmpty() && files.stream().map(DirectoryMove::name)
                .allMatch(OF_AN_UNUSED_LOG.asMatchPredicate().or(StoppedHost::isMarker));
    }

    private void fill(SnapshotFile file, DataDirectory.Identity identity) throws IOException {
        RestoredMember restored = new RestoredMember(identity.members());
        Path member = work.resolve(MEMBER);
        try (MvccStore store = MvccStore
                .open(RocksBackend.open(member.resolve("db"), Sizes.ofProcess().database()))) {
            restored.writeState(store, file, bump);
        }
        try (Wal wal = Wal.open(disk, unfinishedWalDir(), WalConfig.DEFAULT,
                new WalIdentity(identity.clusterId(), identity.memberId())).wal()) {
            restored.writeLog(wal, DataDirectory.GROUP);
        }
        StoppedHost host = StoredMember.host(disk, member, unfinishedWalDir(), identity);
        host.beginHistory(DataDirectory.GROUP, RestoredMember.BEGINNING);
        host.mark(new SecureRandom().nextLong());
        disk.syncDirectory(member);
    }

    /** The directory of the unfinished log: inside the unfinished member, if the log belongs into the member's directory. */
    private Path unfinishedWalDir() {
        return walDir.startsWith(dataDir.resolve(MEMBER))
                ? work.resolve(dataDir.relativize(walDir))
                : walDir;
    }

    private void requireEmpty(Path directory, String what) throws StartException, IOException {
        // The remains of an interrupted restore are replaced, and the log's directory is checked separately.
        if (!contents(directory).stream().allMatch(file -> file.equals(work)
                || (walDir.startsWith(file) && !file.endsWith(MEMBER)))) {
            throw new StartException(what + " " + directory
                    + " is not empty: choose a directory that is empty or does not exist yet");
        }
    }

    /** The content of {@code directory}, without the {@code lost+found} of a file system's root. */
    private static List<Path> contents(Path directory) throws IOException {
        return DirectoryMove.contents(directory).stream()
                .filter(file -> !file.endsWith("lost+found")).toList();
    }
}
