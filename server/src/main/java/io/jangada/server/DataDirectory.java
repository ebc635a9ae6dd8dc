// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;
import io.jangada.server.cluster.ClusterIds;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.DirectoryLockedException;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's data directory. The file {@code member/identity} and its copy name the cluster and the member; {@code member/lock} keeps other
 * processes out. For the starting thread.
 */
final class DataDirectory implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdServer.class);
    private static final String FORMAT = "jangada-member 1";
    private static final String LOCK = "lock";
    private static final String IDENTITY = "identity";

    private final DirectoryLock lock;
    private final Identity identity;

    /**
     * The cluster and the member to which the data belongs.
     *
     * @param peerUrls of the initial members, by ID
     * @param names of the initial members, by ID
     */
    record Identity(long clusterId, long memberId, Map<Long, List<String>> peerUrls,
            Map<Long, String> names) {
        Identity {
            peerUrls = Map.copyOf(peerUrls);
            names = Map.copyOf(names);
        }

        static Identity of(ServerConfig config) {
            Map<Long, List<String>> urls = new TreeMap<>();
            Map<Long, String> names = new TreeMap<>();
            long own = 0;
            for (Map.Entry<String, List<ServerUrl>> member : config.initialCluster().entrySet()) {
                List<String> texts = member.getValue().stream().map(ServerUrl::text).sorted()
                        .toList();
                long id = ClusterIds.memberId(texts, config.initialClusterToken());
                urls.put(id, texts);
                names.put(id, member.getKey());
                own = member.getKey().equals(config.name()) ? id : own;
            }
            return new Identity(ClusterIds.clusterId(urls.keySet()), own, urls, names);
        }
    }

    private DataDirectory(DirectoryLock lock, Identity identity) {
        this.lock = lock;
        this.identity = identity;
    }

    /** Determines the identity for a new directory. */
    interface Beginning {
        /** Throws if the configuration is wrong. Called before anything is written. */
        default void check() throws StartException {}

        Identity identity() throws StartException;
    }

    /** Creates the log's directory if it is outside {@code dataDir}. If that fails, nothing is written to {@code dataDir}. */
    static void makeWalDirectory(Path walDir, Path dataDir) throws StartException {
        if (!walDir.startsWith(dataDir)) {
            try {
                new FileDisk().createDirectories(walDir);
            } catch (IOException failed) {
                throw new StartException("--wal-dir cannot be used: "
                        + failed.getClass().getSimpleName() + ": " + failed.getMessage(), failed);
            }
        }
    }

    /** Opens {@code dataDir}. If it is new, it gets the identity from {@code beginning}. */
    static DataDirectory open(Path dataDir, Beginning beginning) throws StartException {
        Path directory = dataDir.resolve("member");
        TwinFile file = new TwinFile(directory, IDENTITY);
        Disk disk = new FileDisk();
        try {
            refuseForeignData(dataDir);
            if (!file.exists()) {
                beginning.check();
            }
            disk.createDirectories(directory);
            disk.protect(directory);
            DirectoryLock lock = lock(directory, dataDir);
            boolean opened = false;
            try {
                Identity identity = identity(file, beginning);
                opened = true;
                return new DataDirectory(lock, identity);
            } finally {
                if (!opened) {
                    lock.close();
                }
            }
        } catch (IOException failed) {
            throw new StartException("data directory " + dataDir + " cannot be used: "
                    + failed.getClass().getSimpleName() + ": " + failed.getMessage(), failed);
        }
    }

    /** Throws if {@link #open} would find foreign data, or another process. Changes nothing. */
    static void check(Path dataDir) throws StartException, IOException {
        refuseForeignData(dataDir);
        Path directory = dataDir.resolve("member");
        if (Files.exists(directory.resolve(LOCK))) {
            lock(directory, dataDir).close();
        }
    }

    private static void refuseForeignData(Path dataDir) throws StartException, IOException {
        Path directory = dataDir.resolve("member");
        if (!hasMember(dataDir) && Files.isDirectory(directory) && !hasNoMember(directory)) {
            throw new StartException("data directory " + dataDir
                    + " has data that is not Jangada's: choose another --data-dir");
        }
    }

    /** Whether {@code dataDir} has a member, which continues when the program starts. */
    static boolean hasMember(Path dataDir) throws IOException {
        return new TwinFile(dataDir.resolve("member"), IDENTITY).exists();
    }

    private static Identity identity(TwinFile file, Beginning beginning)
            throws IOException, StartException {
        if (file.exists()) {
            String lines = file.read().orElseThrow(() -> new StartException(file.path()
                    + " is damaged, and so is its copy: restore the member from a backup, or"
                    + " remove it from the cluster and add it again"));
            Identity known = decode(lines, file.path());
            file.mend(lines);
            LOGGER.info("continuing with the member in the data directory: --initial-cluster and"
                    + " the other flags for a first start have no effect member={} cluster={}",
                    Long.toHexString(known.memberId), Long.toHexString(known.clusterId));
            return known;
        }
        Identity identity = beginning.identity();
        file.write(encode(identity));
        return identity;
    }

    /**
     * Whether the directory has no member yet. An earlier start may have left its lock, and a part of the identity if the disk was full.
     */
    private static boolean hasNoMember(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.allMatch(
                    file -> file.endsWith(LOCK) || file.endsWith(IDENTITY + TwinFile.PART));
        }
    }

    /** Locks {@code directory}, which has the member of {@code dataDir}. */
    static DirectoryLock lock(Path directory, Path dataDir) throws IOException, StartException {
        try {
            return new FileDisk().lock(directory, LOCK);
        } catch (DirectoryLockedException locked) {
            throw new StartException(
                    "data directory " + dataDir + " is in use by another process", locked);
        }
    }

    private static String encode(Identity identity) {
        StringBuilder text = new StringBuilder(FORMAT).append('\n')
                .append(Long.toHexString(identity.clusterId)).append(' ')
                .append(Long.toHexString(identity.memberId)).append('\n');
        new TreeMap<>(identity.peerUrls).forEach((id, urls) -> text.append(Long.toHexString(id))
                .append(' ').append(String.join(",", urls)).append(' ')
                .append(identity.names.get(id)).append('\n'));
        return text.toString();
    }

    private static Identity decode(String text, Path file) throws StartException {
        String[] lines = text.split("\n", -1);
        if (!lines[0].equals(FORMAT)) {
            throw new StartException(file + " has format \"" + lines[0] + "\", but this program"
                    + " reads \"" + FORMAT + "\": start the version that wrote it");
        }
        Map<Long, List<String>> urls = new TreeMap<>();
        Map<Long, String> names = new TreeMap<>();
        for (int i = 2; i < lines.length - 1; i++) {
            String[] parts = lines[i].split(" ", 3);
            long id = Long.parseUnsignedLong(parts[0], 16);
            urls.put(id, List.of(parts[1].split(",", -1)));
            names.put(id, parts[2]);
        }
        String[] ids = lines[1].split(" ", 2);
        return new Identity(Long.parseUnsignedLong(ids[0], 16),
                Long.parseUnsignedLong(ids[1], 16), urls, names);
    }

    Identity identity() {
        return identity;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
