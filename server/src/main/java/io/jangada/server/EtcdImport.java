// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.server.backup.EtcdLog;
import io.jangada.server.config.ServerConfig;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the data directory of etcd into a member. The etcd must be stopped; its directory may also come from
 * {@code etcdutl snapshot restore}. {@link EtcdMember} says what the new member holds; this class makes and moves the files.
 *
 * <p>After an interrupted start, the next one continues or starts again:
 * <ol>
 * <li>{@code member.importing} is incomplete; it is deleted.
 * <li>{@code member.imported} is complete. From now on, the import is finished, not repeated.
 * <li>etcd's {@code member} is renamed to {@code member.etcd} and kept. If etcd's log is in another directory, its files move to a
 * subdirectory {@code etcd} there.
 * <li>{@code member.imported} is renamed to {@code member}.
 * </ol>
 *
 * <p>For the starting thread.
 */
final class EtcdImport {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdServer.class);
    private static final String KEPT = "member.etcd";

    private final ServerConfig config;
    private final Path dataDir;
    private final Path walDir;
    private final Path member;
    private final Path importing;
    private final Path imported;
    private final FileDisk disk = new FileDisk();

    private EtcdImport(ServerConfig config) {
        this.config = config;
        this.dataDir = config.dataDir().toAbsolutePath();
        this.walDir = config.walDir().toAbsolutePath();
        this.member = dataDir.resolve("member");
        this.importing = dataDir.resolve("member.importing");
        this.imported = dataDir.resolve("member.imported");
    }

    /** Whether the data directory has data of etcd, or an interrupted import. */
    static boolean isDue(ServerConfig config) throws IOException {
        EtcdImport one = new EtcdImport(config);
        return !DataDirectory.hasMember(one.dataDir)
                && (Files.exists(one.imported) || Files.exists(one.database()));
    }

    /**
     * Imports the data of etcd. Does nothing if {@linkplain #isDue there is none}.
     *
     * @throws StartException if etcd uses the directory, or data is missing or damaged; nothing has changed then
     * @throws IOException for the same reasons, or if the disk fails
     */
    static void run(ServerConfig config) throws StartException, IOException {
        if (isDue(config)) {
            new EtcdImport(config).run();
        }
    }

    private Path database() {
        return member.resolve("snap").resolve("db");
    }

    private void run() throws StartException, IOException {
        if (Files.exists(imported)) {
            DirectoryLock lock = DataDirectory.lock(imported, dataDir);
            try {
                finish();
            } finally {
                lock.close();
            }
            return;
        }
        LOGGER.info("importing the data of etcd data-dir={}", dataDir);
        refuseIfEtcdRuns();
        Path unfinished = importing.resolve("member");
        if (Files.exists(unfinished)) {
            DataDirectory.lock(unfinished, dataDir).close();
        }
        DirectoryMove.delete(importing);
        try (EtcdMember etcd = EtcdMember.open(config, database())) {
            make(etcd);
        }
    }

    /* etcd locks the files of its log with a kind of lock that other processes can see (etcd: lock_linux.go). */
    private void refuseIfEtcdRuns() throws StartException, IOException {
        for (Path file : etcdLog()) {
            try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE);
                    FileLock lock = open.tryLock()) {
                if (lock == null) {
                    throw new StartException("data directory " + dataDir
                            + " is in use by another process: etcd");
                }
            }
        }
    }

    private List<Path> etcdLog() throws IOException {
        if (!Files.isDirectory(walDir)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(walDir)) {
            // An empty file with such a name is Jangada's own.
            return files.filter(file -> EtcdLog.isFile(String.valueOf(file.getFileName()))
                    && file.toFile().length() > 0).sorted().toList();
        }
    }

    private void make(EtcdMember etcd) throws StartException, IOException {
        try (DataDirectory directory = DataDirectory.open(importing, etcd::identity)) {
            boolean done = false;
            try {
                Path made = importing.resolve("member");
                try (MvccStore store = MvccStore
                        .open(RocksBackend.open(made.resolve("db"), RocksLimits.DEFAULT))) {
                    etcd.writeState(store);
                }
                writeLog(made.resolve("wal"), directory.identity(), etcd);
                disk.syncDirectory(made);
                Files.move(made, imported, StandardCopyOption.ATOMIC_MOVE);
                disk.syncDirectory(dataDir);
                done = true;
                finish();
            } finally {
                if (!done) {
                    DirectoryMove.delete(importing);
                }
            }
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

    /** Replaces etcd's data by the imported member. May be repeated. */
    private void finish() throws IOException {
        DirectoryMove.delete(importing);
        if (Files.exists(member)) {
            Path kept = kept();
            DirectoryMove.replace(member, kept);
            LOGGER.info("kept the original data of etcd directory={}", kept);
        }
        if (!walDir.startsWith(member)) {
            moveLog();
        }
        Files.move(imported, member, StandardCopyOption.ATOMIC_MOVE);
        disk.syncDirectory(dataDir);
        LOGGER.info("imported the data of etcd data-dir={}", dataDir);
    }

    /* An existing directory is from an earlier import. */
    private Path kept() {
        Path kept = dataDir.resolve(KEPT);
        for (int i = 2; Files.exists(kept); i++) {
            kept = dataDir.resolve(KEPT + "-" + i);
        }
        return kept;
    }

    /** Moves the new log into {@code --wal-dir}, and etcd's log into a subdirectory there. */
    private void moveLog() throws IOException {
        Path made = imported.resolve("wal");
        if (!Files.exists(made)) {
            return;
        }
        Path kept = walDir.resolve("etcd");
        for (Path file : etcdLog()) {
            disk.createDirectories(kept);
            Files.move(file, kept.resolve(String.valueOf(file.getFileName())));
        }
        try (Stream<Path> files = Files.list(made)) {
            for (Path file : files.toList()) {
                Path copy = walDir.resolve(String.valueOf(file.getFileName()));
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel written = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                    written.force(true);
                }
            }
        }
        disk.syncDirectory(walDir);
        DirectoryMove.delete(made);
    }
}
