// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.datadir.RenameLock;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the data directory of etcd into a member. The etcd must be stopped; its directory may also come from
 * {@code etcdutl snapshot restore}. {@link EtcdMember} says what the new member holds; this class makes and moves the files.
 * {@link EtcdRollback} moves them back.
 *
 * <p>Each step is durable before the next one begins:
 * <ol>
 * <li>The new member is written in {@code member.importing}, and becomes {@code member.imported} when it is complete.
 * <li>etcd's {@code member} is renamed to {@code member.etcd} and kept.
 * <li>If the log has its own directory, etcd's files move to a subdirectory {@code etcd} there, and the new log takes their place.
 * <li>{@code member.imported} is renamed to {@code member}.
 * </ol>
 *
 * <p>After an interruption before step 2, the next start begins again: etcd may have run, and accepted writes, in the meantime. After a
 * later interruption, the next start finishes the import. For the starting thread.
 */
public final class EtcdImport {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdImport.class);

    private final ServerConfig config;
    private final ImportPlaces places;
    private final Path dataDir;
    private final Path member;
    private final Path importing;
    private final Path imported;
    private final Disk disk = new FileDisk();

    private EtcdImport(ServerConfig config) {
        this.config = config;
        this.places = ImportPlaces.of(config);
        this.dataDir = places.dataDir();
        this.member = places.member();
        this.importing = dataDir.resolve("member.importing");
        this.imported = places.imported();
    }

    /** Whether the data directory has data of etcd, or an interrupted import or rollback. */
    public static boolean isDue(ServerConfig config) throws IOException {
        return new EtcdImport(config).isDue();
    }

    private boolean isDue() throws IOException {
        return disk.exists(places.returning()) || (!DataDirectory.hasMember(dataDir)
                && (disk.exists(imported) || disk.exists(ImportPlaces.database(member))));
    }

    /**
     * Imports the data of etcd. Does nothing if {@linkplain #isDue there is none}.
     *
     * @throws StartException if etcd uses the directory, data is missing or damaged, or a rollback is unfinished; nothing has changed then
     * @throws IOException for the same reasons, or if the disk fails
     */
    public static void run(ServerConfig config) throws StartException, IOException {
        EtcdImport one = new EtcdImport(config);
        if (one.isDue() || RenameLock.exists(one.dataDir)) {
            RenameLock lock = RenameLock.take(one.dataDir, one.dataDir);
            try (lock) {
                if (one.isDue()) {
                    one.run();
                }
            }
        }
    }

    /** Throws if an import that {@linkplain #isDue is due} would be refused before it writes. Changes nothing. */
    public static void check(ServerConfig config) throws StartException, IOException {
        EtcdImport one = new EtcdImport(config);
        one.refuseIfNotOurs();
        if (!one.disk.exists(one.imported) || one.keptByInterruptedImport().isEmpty()) {
            one.openEtcd().close();
        }
    }

    private void run() throws StartException, IOException {
        refuseIfNotOurs();
        DataDirectory.refuseIfLocked(importing.resolve("member"), dataDir);
        DataDirectory.refuseIfLocked(imported, dataDir);
        DirectoryMove.delete(importing);
        if (disk.exists(imported) && maybeResume()) {
            return;
        }
        LOGGER.info("importing the data of etcd data-dir={}", dataDir);
        try (EtcdMember etcd = openEtcd()) {
            make(etcd);
        }
        finish(places.next(ImportPlaces.KEPT_ETCD));
    }

    private void refuseIfNotOurs() throws StartException, IOException {
        DataDirectory.refuseDuringRollback(dataDir);
        refuseIfEtcdRuns();
    }

    private EtcdMember openEtcd() throws StartException, IOException {
        RocksBackend.checkPath(dataDir);
        places.requireOneVolume("import");
        refuseEarlierLog();
        return EtcdMember.open(config, ImportPlaces.database(member));
    }

    /* etcd locks the files of its log with a kind of lock that other processes can see (etcd: lock_linux.go). */
    private void refuseIfEtcdRuns() throws StartException, IOException {
        for (Path file : ImportPlaces.etcdLog(places.walDir())) {
            try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE);
                    FileLock lock = open.tryLock()) {
                if (lock == null) {
                    throw new StartException("data directory " + dataDir
                            + " is in use by another process: etcd. Stop etcd before Jangada imports its data");
                }
            }
        }
    }

    /** Finishes an interrupted import if etcd's member is out of use, and otherwise discards it. Returns whether it finished it. */
    private boolean maybeResume() throws StartException, IOException {
        Optional<Path> kept = keptByInterruptedImport();
        if (kept.isPresent()) {
            finish(kept.get());
            return true;
        }
        DirectoryMove.rename(imported, importing);
        DirectoryMove.delete(importing);
        return false;
    }

    /** Where an interrupted import keeps etcd's member; empty if etcd could still run. */
    private Optional<Path> keptByInterruptedImport() throws StartException, IOException {
        Path kept = places.latest(ImportPlaces.KEPT_ETCD);
        if (DirectoryMove.isMoved(member, kept)) {
            places.requireEtcdLog(kept);
            return Optional.of(kept);
        }
        // Earlier releases began step 3 before step 2 was durable.
        return places.isLogApart() && !ImportPlaces.etcdLog(places.keptLog()).isEmpty()
                ? Optional.of(places.next(ImportPlaces.KEPT_ETCD))
                : Optional.empty();
    }

    /* The new log would mix with the segments of an earlier one, and etcd's files with those that an earlier import has kept. */
    private void refuseEarlierLog() throws StartException, IOException {
        if (!places.isLogApart()) {
            return;
        }
        for (Path file : DirectoryMove.contents(places.walDir())) {
            String name = DirectoryMove.name(file);
            boolean isJangadas = name.equals("member") || name.endsWith(".segments")
                    || StoppedHost.isMarker(name)
                    || (name.endsWith(".wal") && !EtcdLog.isFile(name));
            if (isJangadas
                    || (file.equals(places.keptLog()) && !ImportPlaces.etcdLog(file).isEmpty())) {
                throw new StartException(
                        file + " is left from an earlier import: move it out of --wal-dir");
            }
        }
    }

    private void make(EtcdMember etcd) throws StartException, IOException {
        Path made = importing.resolve("member");
        DataDirectory directory = DataDirectory.open(importing, etcd::identity);
        try {
            try (directory) {
                try (MvccStore store = MvccStore
                        .open(RocksBackend.open(made.resolve("db"),
                                Sizes.ofProcess().database()))) {
                    etcd.writeState(store);
                }
                writeLog(places.logIn(made), directory.identity(), etcd);
                StoredMember.host(disk, made, places.logIn(made), directory.identity())
                        .mark(new SecureRandom().nextLong());
                disk.syncDirectory(made);
            }
            DirectoryMove.rename(made, imported);
        } finally {
            DirectoryMove.delete(importing);
        }
    }

    private void writeLog(Path into, DataDirectory.Identity identity, EtcdMember etcd)
            throws IOException {
        try (Wal wal = Wal.open(disk, into, WalConfig.DEFAULT,
                new WalIdentity(identity.clusterId(), identity.memberId())).wal()) {
            etcd.writeLog(wal);
            wal.force();
        }
    }

    /** Takes the steps 2 to 4. May be repeated. */
    private void finish(Path kept) throws IOException {
        DirectoryMove.move(member, kept);
        LOGGER.info("kept the original data of etcd directory={}", kept);
        if (places.isLogApart()) {
            moveLog();
        }
        DirectoryMove.rename(imported, member);
        LOGGER.info("imported the data of etcd data-dir={}", dataDir);
        LOGGER.warn("member/snap/db no longer exists hint=\"{}\"",
                "if a script tests for that file, let it test for member/identity and member.etcd too");
    }

    private void moveLog() throws IOException {
        disk.createDirectories(places.keptLog());
        for (Path file : ImportPlaces.etcdLog(places.walDir())) {
            DirectoryMove.moveInto(file, places.keptLog());
        }
        Path made = places.logIn(imported);
        DirectoryMove.copyContents(made, places.walDir());
        DirectoryMove.delete(made);
    }
}
