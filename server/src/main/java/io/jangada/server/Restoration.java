// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.HistoryImport;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.apply.RestoredCluster;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotFile;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.Origin;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates a member's data directory from a snapshot file. The member belongs to a new cluster; the IDs follow from the configuration. If
 * all members are restored from the same file with the same options, their cluster starts with the state in the file.
 *
 * <p>The new cluster may have the IDs of the old one. Its {@link Origin} keeps the two apart. Its log starts after a special entry, so a
 * member that joins with an empty directory gets a snapshot.
 *
 * <p>The directory {@code member} gets its name only when everything in it is durable. The data directory itself is not replaced, since it
 * may be a mount point or a link. For a command's thread, which it blocks.
 */
public final class Restoration {
    /** The entry before the first one in the log. */
    static final EntryId BEGINNING = new EntryId(1, 1_000);

    private static final String MEMBER = "member";

    private final ServerConfig config;
    private final RevisionBump bump;
    private final Path dataDir;
    private final Path walDir;
    /** A directory for the unfinished member. */
    private final Path work;
    /** Whether this restore has written the log there. A member that was started in the meantime may also have written one. */
    private boolean hasLog;

    private Restoration(ServerConfig config, RevisionBump bump) {
        this.config = config;
        this.bump = bump;
        this.dataDir = config.dataDir().toAbsolutePath();
        this.walDir = config.walDir().toAbsolutePath();
        this.work = dataDir.resolve("member.restoring");
    }

    /**
     * Restores one member.
     *
     * @param config of the member, made by {@link ServerConfig.Builder#buildForRestore}
     * @param snapshot the file
     * @param skipDigest accepts a file whose SHA-256 is wrong or missing, such as a copied database
     * @return the status of the file's content
     * @throws StartException if a directory is not empty, another process restores to it, or the flags for the initial cluster do not fit
     *     together
     * @throws IOException if the file is refused, or the disk fails; then the data directory has no member
     */
    public static SnapshotStatus restore(ServerConfig config, Path snapshot, boolean skipDigest,
            RevisionBump bump) throws StartException, IOException {
        try {
            config.checkInitialCluster();
        } catch (ConfigException refused) {
            throw StartException.because(refused);
        }
        try (SnapshotFile file = SnapshotFile.open(snapshot)) {
            if (!skipDigest) {
                file.checkDigest();
            }
            SnapshotStatus status = file.status();
            new Restoration(config, bump).restore(file, status);
            return status;
        }
    }

    private void restore(SnapshotFile file, SnapshotStatus status)
            throws StartException, IOException {
        requireEmpty(dataDir, "data directory");
        requireEmpty(walDir, "write-ahead log directory");
        deleteLeftOver();
        DataDirectory.Identity plain = DataDirectory.Identity.of(config);
        Origin origin = Origin.restored(status, bump, plain.peerUrls().keySet());
        try (DataDirectory directory = DataDirectory.open(work, () -> plain.with(origin))) {
            boolean done = false;
            try {
                fill(file, directory.identity());
                Files.move(work.resolve(MEMBER), dataDir.resolve(MEMBER),
                        StandardCopyOption.ATOMIC_MOVE);
                done = true;
                new FileDisk().syncDirectory(dataDir);
            } finally {
                if (!done && hasLog) {
                    clear(unfinishedWalDir());
                }
                delete(work);
            }
        }
    }

    /** Deletes the remains of an interrupted restore. If that restore still runs, it has the lock, and this method throws. */
    private void deleteLeftOver() throws StartException, IOException {
        Path unfinished = work.resolve(MEMBER);
        if (Files.exists(unfinished)) {
            DataDirectory.lock(unfinished, dataDir).close();
        }
        delete(work);
    }

    private void fill(SnapshotFile file, DataDirectory.Identity identity) throws IOException {
        AppliedState at = new AppliedState(BEGINNING,
                ConfState.ofVoters(identity.peerUrls().keySet().stream().sorted().toList()));
        Path member = work.resolve(MEMBER);
        try (MvccStore store = MvccStore
                .open(RocksBackend.open(member.resolve("db"), RocksLimits.DEFAULT))) {
            HistoryImport into = store.importHistory();
            RestoredCluster.write(into, at, EtcdServer.members(identity));
            file.restore(into, bump);
        }
        writeLog(new WalIdentity(identity.clusterId(), identity.memberId()), at);
        new FileDisk().syncDirectory(member);
    }

    private void writeLog(WalIdentity identity, AppliedState at) throws IOException {
        try (Wal wal = Wal.open(new FileDisk(), unfinishedWalDir(), WalConfig.DEFAULT, identity)
                .wal()) {
            hasLog = true;
            wal.mark(EtcdServer.GROUP, new SnapshotMark(at.last(), at.confState()));
            wal.append(EtcdServer.GROUP, new HardState(at.last().term(), 0, at.index()),
                    List.of());
            wal.force();
        }
    }

    /** The directory of the unfinished log: inside the unfinished member, if the log belongs into the member's directory. */
    private Path unfinishedWalDir() {
        return walDir.startsWith(dataDir.resolve(MEMBER))
                ? work.resolve(dataDir.relativize(walDir))
                : walDir;
    }

    private void requireEmpty(Path directory, String what) throws StartException, IOException {
        // The remains of an interrupted restore are replaced, and the log's directory is checked separately.
        if (!contents(directory).stream()
                .allMatch(file -> file.equals(work) || file.equals(walDir))) {
            throw new StartException(what + " " + directory + " is not empty");
        }
    }

    /** The content of {@code directory}, without the {@code lost+found} of a file system's root. */
    private static List<Path> contents(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith("lost+found")).toList();
        }
    }

    private static void clear(Path directory) throws IOException {
        for (Path file : contents(directory)) {
            delete(file);
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            List<Path> paths;
            try (Stream<Path> all = Files.walk(directory)) {
                paths = all.toList();
            }
            for (Path path : paths.reversed()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
