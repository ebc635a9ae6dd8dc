// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.files.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;

/** Explains why the system has denied this process a file: the owner, the process's user, and the remedy. Thread-safe; reads the disk. */
public final class Denial {
    private static final String DENIED = "permission denied";
    private static final Path PROCESS = Path.of("/proc/self");
    private static final int LINKS_MAX = 40;

    private Denial() {}

    /** A user. Commands take the ID, because a container and its host may have different names for it. */
    private record User(String name, String id) {
        static User ofProcess() throws IOException {
            if (!Files.exists(PROCESS)) {
                String name = System.getProperty("user.name", "");
                return new User(name, name);
            }
            return new User(Files.getOwner(PROCESS).getName(),
                    Integer.toUnsignedString((Integer) Files.getAttribute(PROCESS, "unix:uid")));
        }
    }

    /**
     * The reason to print behind the name of {@code file}.
     *
     * @param ownDirectories directories whose whole content should belong to this process. The remedy changes no other directory
     */
    public static String reason(Path file, List<Path> ownDirectories) {
        try {
            Path reached = reached(file.toAbsolutePath(), LINKS_MAX);
            // To rename or delete a file, a process must be able to write its directory.
            Path obstacle = isUsable(reached) ? parent(reached) : reached;
            PosixFileAttributes found = Files.readAttributes(obstacle, PosixFileAttributes.class);
            User user = User.ofProcess();
            String owner = found.owner().getName();
            return "%s: %s belongs to user %s (group %s, %s), and this process runs as user %s. %s"
                    .formatted(DENIED, obstacle, owner, found.group().getName(),
                            PosixFilePermissions.toString(found.permissions()), user.name(),
                            remedy(obstacle, owner, user, ownDirectories));
        } catch (IOException | UnsupportedOperationException _) {
            return DENIED;
        }
    }

    /** The last file or directory that this process can see on its way to {@code path}. */
    private static Path reached(Path path, int linksLeft) throws IOException {
        if (Files.exists(path) || path.getParent() == null) {
            return path.toRealPath();
        }
        return Files.isSymbolicLink(path) && linksLeft > 0
                ? reached(path.resolveSibling(Files.readSymbolicLink(path)), linksLeft - 1)
                : reached(parent(path), linksLeft);
    }

    private static String remedy(Path obstacle, String owner, User user, List<Path> ownDirectories)
            throws IOException {
        if (isUsable(obstacle)) {
            return "These permissions allow the access, so check whether SELinux or AppArmor denies it";
        }
        if (owner.equals(user.name())) {
            return "Change the mode: chmod u+rwX " + word(obstacle);
        }
        String runAsOwner = "Run it as user " + owner + ", or ";
        for (Path own : ownDirectories) {
            if (Files.exists(own) && obstacle.startsWith(own.toRealPath())) {
                // An open directory may hold the files of others, if somebody named it by mistake.
                boolean isOpen = Files.isSameFile(obstacle, own) && Files.isExecutable(own);
                return runAsOwner + "change the owner: chown " + (isOpen ? "" : "-R ") + user.id()
                        + " " + word(own.toRealPath());
            }
        }
        if (!Files.isDirectory(obstacle)) {
            return runAsOwner + "change the owner: chown " + user.id() + " " + word(obstacle);
        }
        return runAsOwner + "use a directory that user " + user.name() + " may "
                + (Files.isExecutable(obstacle) ? "write" : "enter");
    }

    private static boolean isUsable(Path path) {
        return Files.isReadable(path) && Files.isWritable(path)
                && (!Files.isDirectory(path) || Files.isExecutable(path));
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.getParent(), path);
    }

    /** The path as one word for a shell. */
    private static String word(Path path) {
        String text = path.toString();
        return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
