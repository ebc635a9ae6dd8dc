// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.raft.model.Bytes;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.cluster.ClusterIds;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.DirectoryLockedException;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's data directory. The file {@code member/identity} and its copy name the cluster, its origin and the member;
 * {@code member/lock} keeps other processes out. Thread-safe: one lock, held while it writes.
 */
public final class DataDirectory implements AutoCloseable {
    /** The ID of the server's only Raft group, in the log and in messages. */
    public static final long GROUP = 1;
    /** The directory in which a restore works. While it exists without a member beside it, no member starts in the data directory. */
    public static final String RESTORING = "member.restoring";
    /** etcd's member during a rollback. While it exists, no member starts in the data directory. */
    public static final String RETURNING = "member.returning";

    private static final Logger LOGGER = LoggerFactory.getLogger(DataDirectory.class);
    private static final String FORMAT = "jangada-member 1";
    /** Has one more line, for the origin. A plain origin keeps the first format, so the member can go back to a release that knows none. */
    private static final String FORMAT_WITH_ORIGIN = "jangada-member 2";
    private static final String FORCING = " forcing";
    private static final String LOCK = "lock";
    private static final String IDENTITY = "identity";

    private final DirectoryLock lock;
    private final TextCopies file;
    /** Written under the lock, read by any thread. */
    private volatile Identity identity;
    private boolean closed;

    /**
     * The cluster and the member to which the data belongs.
     *
     * @param peerUrls of the initial members, by ID
     * @param names of the initial members, by ID
     * @param isForcing whether the origin is that of a forced cluster, while the log may still have the other members
     */
    public record Identity(long clusterId, long memberId, Map<Long, List<String>> peerUrls,
            Map<Long, String> names, Origin origin, boolean isForcing) {
        /** Copies the maps. The members have the same order in every process. */
        public Identity {
            peerUrls = Collections.unmodifiableMap(new TreeMap<>(peerUrls));
            names = Map.copyOf(names);
        }

        /** With a plain origin. */
        public Identity(long clusterId, long memberId, Map<Long, List<String>> peerUrls,
                Map<Long, String> names) {
            this(clusterId, memberId, peerUrls, names, Origin.PLAIN, false);
        }

        /** This identity with another origin. */
        public Identity with(Origin next) {
            return new Identity(clusterId, memberId, peerUrls, names, next, isForcing);
        }

        /** This identity with another {@link #isForcing}. */
        public Identity forcing(boolean value) {
            return new Identity(clusterId, memberId, peerUrls, names, origin, value);
        }

        /** The initial members, as the state lists them. */
        public List<Member> members() {
            List<Member> members = new ArrayList<>();
            peerUrls.forEach((id, urls) -> members.add(Member.newBuilder().setID(id)
                    .setRaftAttributes(RaftAttributes.newBuilder().addAllPeerUrls(urls)).build()));
            return members;
        }

        /** The identity that the flags for the initial cluster give a founder. */
        public static Identity of(ServerConfig config) {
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

    private DataDirectory(DirectoryLock lock, TextCopies file, Identity identity) {
        this.lock = lock;
        this.file = file;
        this.identity = identity;
    }

    /** Determines the identity for a new directory. */
    public interface Beginning {
        /** Throws if the configuration is wrong. Called before anything is written. */
        default void check() throws StartException {}

        /** The identity to store. It may ask other members, and block. */
        Identity identity() throws StartException, IOException;

        /** Whether the member listens with the scheme of {@code peerUrl}. An import or a restore does not know that. */
        default boolean hasSchemeOf(String peerUrl) {
            return false;
        }
    }

    /** Creates the log's directory if it is outside {@code dataDir}. If that fails, nothing is written to {@code dataDir}. */
    public static void makeWalDirectory(Path walDir, Path dataDir) throws StartException {
        if (!walDir.startsWith(dataDir)) {
            try {
                new FileDisk().createDirectories(walDir);
            } catch (IOException failed) {
                throw new StartException("--wal-dir cannot be used: "
                        + reason(failed, walDir), failed);
            }
        }
    }

    /** Opens {@code dataDir}. If it is new, it gets the identity from {@code beginning}. */
    public static DataDirectory open(Path dataDir, Beginning beginning) throws StartException {
        Path directory = dataDir.resolve("member");
        TextCopies file = new TextCopies(directory, IDENTITY);
        Disk disk = new FileDisk();
        try {
            refuseForeignData(dataDir);
            if (!file.exists()) {
                beginning.check();
            }
            disk.createDirectories(directory);
            // An import or a restore may have ended before the name of its result was durable.
            disk.syncDirectory(dataDir);
            disk.protect(directory);
            DirectoryLock lock = lock(directory, dataDir);
            boolean opened = false;
            try {
                // A rollback releases this lock before it moves the member.
                refuseDuringRollback(dataDir);
                refuseForeignData(dataDir);
                Identity identity = identity(directory, file, beginning);
                opened = true;
                return new DataDirectory(lock, file, identity);
            } finally {
                if (!opened) {
                    lock.close();
                }
            }
        } catch (IOException failed) {
            throw unusable(dataDir, failed);
        }
    }

    /** The refusal to start after {@code failed} has happened in {@code dataDir}. */
    public static StartException unusable(Path dataDir, IOException failed) {
        return new StartException("data directory " + dataDir + " cannot be used: "
                + reason(failed, dataDir), failed);
    }

    private static String reason(IOException failed, Path directory) {
        return FileErrors.denial(failed, directory)
                .orElseGet(() -> failed.getClass().getSimpleName() + ": " + failed.getMessage());
    }

    /** Throws if {@link #open} would find foreign data, or another process. Changes nothing. */
    public static void check(Path dataDir) throws StartException, IOException {
        refuseForeignData(dataDir);
        Optional<DirectoryLock> lock = lockIfUsed(dataDir);
        if (lock.isPresent()) {
            lock.get().close();
        }
    }

    /** Locks the member's directory, unless that would create the lock's file. */
    public static Optional<DirectoryLock> lockIfUsed(Path dataDir)
            throws StartException, IOException {
        Path directory = dataDir.resolve("member");
        return Files.exists(directory.resolve(LOCK))
                ? Optional.of(lock(directory, dataDir))
                : Optional.empty();
    }

    /** Throws if a rollback to etcd is running, or was interrupted. */
    public static void refuseDuringRollback(Path dataDir) throws StartException, IOException {
        if (new FileDisk().exists(dataDir.resolve(RETURNING))) {
            throw new StartException(
                    "data directory " + dataDir + " is on its way back to etcd (a rollback is"
                            + " unfinished): run jangada back-to-etcd again, then start etcd");
        }
    }

    private static void refuseForeignData(Path dataDir) throws StartException, IOException {
        Path directory = dataDir.resolve("member");
        if (!hasMember(dataDir) && new FileDisk().exists(dataDir.resolve(RESTORING))) {
            throw new StartException(
                    "data directory " + dataDir + " has an unfinished restore: run the same"
                            + " snapshot restore command again");
        }
        if (!hasMember(dataDir) && Files.isDirectory(directory) && !hasNoMember(directory)) {
            throw new StartException("data directory " + dataDir
                    + " has data that is not Jangada's: choose another --data-dir");
        }
    }

    /** Whether {@code dataDir} has a member, which continues when the program starts. */
    public static boolean hasMember(Path dataDir) throws IOException {
        return new TextCopies(dataDir.resolve("member"), IDENTITY).exists();
    }

    /** Whether {@code dataDir} holds no member, and no part of an import or a restore. Other files do not count. */
    public static boolean isEmpty(Path dataDir) throws StartException {
        Path directory = dataDir.resolve("member");
        try (var files = Files.list(dataDir)) {
            return files
                    .allMatch(file -> file.equals(directory)
                            || !String.valueOf(file.getFileName()).startsWith("member"))
                    && (Files.notExists(directory) || hasNoMember(directory));
        } catch (NoSuchFileException _) {
            return true;
        } catch (IOException failed) {
            throw unusable(dataDir, failed);
        }
    }

    /** The identity of the member in {@code dataDir}. Changes nothing. */
    public static Identity read(Path dataDir) throws IOException, StartException {
        TextCopies file = new TextCopies(dataDir.resolve("member"), IDENTITY);
        return decode(lines(file), file.path());
    }

    private static String lines(TextCopies file) throws IOException, StartException {
        return file.load().orElseThrow(() -> new StartException(file.path()
                + " is damaged, and so is its copy (the .copy file next to it). If the other members accept"
                + " writes, move the data directory away, and restart this member. Otherwise keep the data"
                + " directory, and restore a backup"));
    }

    private static Identity identity(Path directory, TextCopies file, Beginning beginning)
            throws IOException, StartException {
        if (file.exists()) {
            String lines = lines(file);
            Identity known = decode(lines, file.path());
            file.mend(lines);
            LOGGER.info(
                    "the data directory is already initialized: --initial-cluster and the other bootstrap"
                            + " flags have no effect member={} cluster={}",
                    Long.toHexString(known.memberId), Long.toHexString(known.clusterId));
            return known;
        }
        Identity identity = beginning.identity();
        recordSchemes(new PeerUrlsFile(directory), identity, beginning);
        file.store(encode(identity));
        return identity;
    }

    /* Without that file, the member would connect to all peers as it listens. */
    private static void recordSchemes(PeerUrlsFile file, Identity identity, Beginning beginning)
            throws IOException {
        List<String> urls = identity.peerUrls().values().stream().flatMap(List::stream).toList();
        file.store(urls.stream().allMatch(beginning::hasSchemeOf)
                ? Optional.empty()
                : Optional.of(new PeerUrlsFile.Content(PeerUrlsFile.Content.INITIAL, urls)));
    }

    /** Whether the directory has no member yet. An earlier start may have left its lock, the peer URLs, and a part of the identity. */
    private static boolean hasNoMember(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.allMatch(
                    file -> file.endsWith(LOCK) || file.endsWith(IDENTITY + TextCopies.PART)
                            || String.valueOf(file.getFileName()).startsWith(PeerUrlsFile.NAME));
        }
    }

    /** Locks {@code directory}, which has the member of {@code dataDir}. */
    public static DirectoryLock lock(Path directory, Path dataDir)
            throws IOException, StartException {
        try {
            return new FileDisk().lock(directory, LOCK);
        } catch (DirectoryLockedException locked) {
            throw inUse(dataDir, locked);
        }
    }

    /** Throws if the unfinished member in {@code directory} is locked. Earlier releases take that lock, but no {@link RenameLock}. */
    public static void refuseIfLocked(Path directory, Path dataDir)
            throws IOException, StartException {
        if (new FileDisk().exists(directory)) {
            lock(directory, dataDir).close();
        }
    }

    static StartException inUse(Path dataDir, DirectoryLockedException locked) {
        return new StartException(
                "data directory " + dataDir + " is in use by another process: stop that process,"
                        + " or choose a different --data-dir",
                locked);
    }

    private static String encode(Identity identity) {
        String head = identity.origin.equals(Origin.PLAIN)
                ? FORMAT
                : FORMAT_WITH_ORIGIN + '\n'
                        + HexFormat.of().formatHex(identity.origin.encode().toByteArray())
                        + (identity.isForcing ? FORCING : "");
        StringBuilder text = new StringBuilder(head).append('\n')
                .append(Long.toHexString(identity.clusterId)).append(' ')
                .append(Long.toHexString(identity.memberId)).append('\n');
        new TreeMap<>(identity.peerUrls).forEach((id, urls) -> text.append(Long.toHexString(id))
                .append(' ').append(String.join(",", urls)).append(' ')
                .append(identity.names.get(id)).append('\n'));
        return text.toString();
    }

    private static Identity decode(String text, Path file) throws StartException {
        String[] lines = text.split("\n", -1);
        boolean hasOrigin = lines[0].equals(FORMAT_WITH_ORIGIN);
        if (!hasOrigin && !lines[0].equals(FORMAT)) {
            throw new StartException(file + " has format \"" + lines[0] + "\", but this program"
                    + " reads \"" + FORMAT + "\" and \"" + FORMAT_WITH_ORIGIN
                    + "\": start the version that wrote it");
        }
        int idLine = hasOrigin ? 2 : 1;
        Map<Long, List<String>> urls = new TreeMap<>();
        Map<Long, String> names = new TreeMap<>();
        for (int i = idLine + 1; i < lines.length - 1; i++) {
            String[] parts = lines[i].split(" ", 3);
            long id = Long.parseUnsignedLong(parts[0], 16);
            urls.put(id, List.of(parts[1].split(",", -1)));
            names.put(id, parts[2]);
        }
        String[] ids = lines[idLine].split(" ", 2);
        return new Identity(Long.parseUnsignedLong(ids[0], 16),
                Long.parseUnsignedLong(ids[1], 16), urls, names,
                hasOrigin ? origin(lines[1].split(" ", 2)[0], file) : Origin.PLAIN,
                hasOrigin && lines[1].endsWith(FORCING));
    }

    private static Origin origin(String hex, Path file) throws StartException {
        return Origin.decode(Bytes.wrap(HexFormat.of().parseHex(hex)))
                .orElseThrow(() -> new StartException(file
                        + " records how the cluster was created in a format"
                        + " that this release cannot read: start the version that wrote it"));
    }

    /** The identity that was stored last. */
    public Identity identity() {
        return identity;
    }

    /** Stores {@code next}, durably and atomically. Blocks. */
    public synchronized void replace(Identity next) throws IOException {
        if (closed) {
            throw new IOException(
                    "cannot update the identity file, because the member has stopped");
        }
        file.store(encode(next));
        identity = next;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        lock.close();
    }
}
