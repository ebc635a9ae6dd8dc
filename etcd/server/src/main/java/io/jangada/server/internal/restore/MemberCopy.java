// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.server.internal.datadir.DirectoryMove;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary copy of a stopped member without its log, which a command may change. It takes little space and time. The large files, the
 * database's tables and the snapshots, never change once they are written, so the copy has links to them. For one thread.
 *
 * @param dataDir only its owner may enter it
 */
record MemberCopy(Path dataDir) implements AutoCloseable {

    /**
     * Makes the copy.
     *
     * @param member the directory {@code member} of a data directory, which the caller has locked
     * @param beside the absolute path of a file; the copy is made in the same directory
     */
    static MemberCopy of(Path member, Path beside) throws IOException {
        MemberCopy copy = new MemberCopy(
                Files.createTempDirectory(beside.resolveSibling(""), beside.getFileName() + "-"));
        boolean isMade = false;
        try {
            copyFiles(member, copy.member());
            copyFiles(member.resolve("db"), copy.member().resolve("db"));
            copyFiles(member.resolve("snap"), copy.member().resolve("snap"));
            isMade = true;
            return copy;
        } finally {
            if (!isMade) {
                copy.close();
            }
        }
    }

    /** The copy of the directory {@code member}. */
    Path member() {
        return dataDir.resolve("member");
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        if (Files.notExists(from)) {
            return;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(from)) {
            files = all.filter(file -> !Files.isDirectory(file)).toList();
        }
        Files.createDirectory(to);
        for (Path file : files) {
            String name = String.valueOf(file.getFileName());
            if (name.endsWith(".sst") || name.endsWith(".snap")) {
                link(file, to.resolve(name));
            } else if (isNeeded(name)) {
                Files.copy(file, to.resolve(name));
            }
        }
    }

    /* To open the lock file would end this process's lock on it (fcntl(2), "Advisory record locking"). Unfinished snapshots may be large. */
    private static boolean isNeeded(String name) {
        return !name.equals("lock") && !name.endsWith(".tmp") && !name.endsWith(".broken");
    }

    private static void link(Path file, Path link) throws IOException {
        try {
            Files.createSymbolicLink(link, file.toAbsolutePath());
            Files.readSymbolicLink(link); // Wine reports success, but creates no link.
        } catch (FileSystemException | UnsupportedOperationException _) {
            Files.copy(file, link);
        }
    }

    /** Deletes the copy; of a link, only the link. */
    @Override
    public void close() throws IOException {
        DirectoryMove.delete(dataDir);
    }
}
