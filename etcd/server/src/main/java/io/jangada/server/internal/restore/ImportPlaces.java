// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where {@link EtcdImport} and {@link EtcdRollback} find the files of etcd and of Jangada. Immutable; the methods that throw read the disk.
 *
 * @param dataDir an absolute path
 * @param walDir an absolute path
 */
record ImportPlaces(Path dataDir, Path walDir) {
    /** The name under which the import keeps etcd's member. */
    static final String KEPT_ETCD = "member.etcd";

    static ImportPlaces of(ServerConfig config) {
        return new ImportPlaces(config.dataDir().toAbsolutePath().normalize(),
                config.walDir().toAbsolutePath().normalize());
    }

    /** The member that a start uses, in both programs. */
    Path member() {
        return dataDir.resolve("member");
    }

    /** The complete result of an import, before it becomes the member. */
    Path imported() {
        return dataDir.resolve("member.imported");
    }

    /** etcd's member during a rollback. */
    Path returning() {
        return dataDir.resolve(DataDirectory.RETURNING);
    }

    /** Whether the log is outside of the member's directory, and so does not move with it. */
    boolean isLogApart() {
        return !walDir.startsWith(member());
    }

    /** The log's directory inside {@code renamed}, which has been or will be the member's directory. */
    Path logIn(Path renamed) {
        return isLogApart() ? renamed.resolve("wal") : renamed.resolve(member().relativize(walDir));
    }

    /** Where the import keeps etcd's log, if the log is apart. */
    Path keptLog() {
        return walDir.resolve("etcd");
    }

    /** Where the import keeps the log of etcd's member {@code kept}. */
    Path keptLogOf(Path kept) {
        return isLogApart() ? keptLog() : logIn(kept);
    }

    /**
     * Throws if a part of the member is on a volume of its own. A rename of the member would take the link or the mount along. The new files
     * would then be on the data directory's volume, and the next boot would mount the old files over them.
     *
     * @param step "import" or "rollback"
     */
    void requireOneVolume(String step) throws StartException, IOException {
        for (Path part : parts()) {
            boolean isLink = DirectoryMove.attributes(part).isSymbolicLink();
            // Nobody reads the log through an old link, and nothing deletes through a link.
            boolean isUnusedLink = isLink && part.endsWith("wal") && !walDir.startsWith(part);
            if (isLink ? !isUnusedLink : Mounts.isMountPoint(part)) {
                throw new StartException(part + (isLink
                        ? " is a symbolic link to " + Files.readSymbolicLink(part)
                        : " is a mount point") + ", which the " + step + " cannot replace: "
                        + remedy(part, isLink));
            }
        }
        if (isLogApart() && Files.exists(walDir) && Files.exists(member())
                && walDir.toRealPath().startsWith(member().toRealPath())) {
            throw new StartException("--wal-dir " + walDir + " leads through a symbolic link into "
                    + member() + ", which the " + step + " renames: set --wal-dir to "
                    + member().resolve(member().toRealPath().relativize(walDir.toRealPath())));
        }
    }

    /* The member's existing directories and etcd's database, each after its parent. */
    private List<Path> parts() {
        Set<Path> parts = new TreeSet<>(List.of(member(), member().resolve("wal"),
                member().resolve("snap"), database(member()), member().resolve("db")));
        for (Path step = walDir; step != null
                && step.startsWith(member()); step = step.getParent()) {
            parts.add(step);
        }
        return parts.stream().filter(part -> Files.exists(part, LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    private String remedy(Path part, boolean isLink) {
        if (part.equals(member())) {
            return "make that volume the data directory, with these files in a subdirectory named member";
        }
        if (!walDir.startsWith(part) && !part.endsWith("wal")) {
            return "move the files into the data directory, or put the whole data directory on that volume";
        }
        return (isLink ? "set" : "mount the volume outside " + member() + ", and set")
                + " --wal-dir to the directory that has the log";
    }

    /** Throws unless the log of etcd's member {@code kept} is where this {@code --wal-dir} puts it, before or after its move. */
    void requireEtcdLog(Path kept) throws StartException, IOException {
        boolean isThere = !etcdLog(keptLogOf(kept)).isEmpty()
                || (isLogApart() && !etcdLog(walDir).isEmpty());
        if (!isThere) {
            throw new StartException("there is no write-ahead log of etcd in " + keptLogOf(kept)
                    + ": give the same --wal-dir as at the import");
        }
    }

    /** etcd's database in {@code member}. */
    static Path database(Path member) {
        return member.resolve("snap").resolve("db");
    }

    /** The files of etcd's log in {@code directory}, sorted. */
    static List<Path> etcdLog(Path directory) throws IOException {
        return DirectoryMove.contents(directory).stream()
                .filter(file -> EtcdLog.isFile(DirectoryMove.name(file))).toList();
    }

    /** The last one of {@code name}, {@code name-2}, {@code name-3} … in the data directory; {@code name} if there is none. */
    Path latest(String name) throws IOException {
        return numbered(name, lastNumber(name));
    }

    /** The unused name that follows {@link #latest}. */
    Path next(String name) throws IOException {
        return numbered(name, lastNumber(name) + 1);
    }

    private Path numbered(String name, int number) {
        return dataDir.resolve(number <= 1 ? name : name + "-" + number);
    }

    private int lastNumber(String name) throws IOException {
        Pattern names = Pattern.compile(Pattern.quote(name) + "(?:-([1-9]\\d{0,3}))?");
        return DirectoryMove.contents(dataDir).stream().map(DirectoryMove::name).map(names::matcher)
                .filter(Matcher::matches)
                .mapToInt(found -> found.group(1) == null ? 1 : Integer.parseInt(found.group(1)))
                .max().orElse(0);
    }
}
