// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The machine's file system. Thread-safe: its only state is the locks of this process. A force
 * flushes the file's content and the metadata that is needed to read it (fdatasync). New
 * directories and files are only accessible to their owner.
 */
public final class FileDisk implements Disk {
    private static final Logger LOGGER = System.getLogger(FileDisk.class.getName());
    private static final String LOCK = "LOCK";
    private static final Set<PosixFilePermission> FILES_OWNER = PosixFilePermissions
            .fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORYS_OWNER = PosixFilePermissions
            .fromString("rwx------");

    /** Uses the JVM's default file system. */
    public FileDisk() {}

    @Override
    public void createDirectories(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        if (Files.isDirectory(absolute)) {
            return;
        }
        Path parent = absolute.getParent();
        if (parent != null) {
            createDirectories(parent);
        }
        try {
            Files.createDirectories(absolute, only(DIRECTORYS_OWNER, absolute));
        } catch (IOException e) {
            throw NoRoom.typed("cannot create the directory " + absolute, e);
        }
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    private static FileAttribute<?>[] only(Set<PosixFilePermission> owner, Path path) {
        return hasPermissions(path)
                ? new FileAttribute<?>[]{PosixFilePermissions.asFileAttribute(owner)}
                : new FileAttribute<?>[0];
    }

    private static boolean hasPermissions(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Removes the permissions of everybody except the owner. If the system refuses that, this is
     * logged.
     */
    @Override
    public void protect(Path path) {
        if (!hasPermissions(path)) {
            return;
        }
        try {
            Set<PosixFilePermission> present = Files.getPosixFilePermissions(path);
            Set<PosixFilePermission> owners = new HashSet<>(present);
            owners.retainAll(DIRECTORYS_OWNER);
            if (!owners.equals(present)) {
                Files.setPosixFilePermissions(path, owners);
            }
        } catch (NoSuchFileException _) {
            // A link without a target. Opening it reports the problem.
        } catch (IOException refused) {
            LOGGER.log(Level.WARNING,
                    "other users of the machine may be able to read {0}: {1}"
                            + " hint=\"the permissions could not be restricted; make the path accessible only to its owner\"",
                    path, refused);
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        // A path that cannot be examined may be a file, so it stays in the list. Opening it
        // reports the problem.
        return names(directory, path -> !Files.isDirectory(path));
    }

    @Override
    public List<String> listDirectories(Path directory) throws IOException {
        return names(directory, path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS));
    }

    private static List<String> names(Path directory, Predicate<Path> isWanted) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.filter(isWanted).map(FileDisk::name).sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    @Override
    public boolean exists(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    @Override
    public DiskFile create(Path path) throws IOException {
        return new ChannelFile(path, open(path, StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return new ChannelFile(path,
                open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private static FileChannel open(Path path, OpenOption... options) throws IOException {
        try {
            return FileChannel.open(path, Set.of(options), only(FILES_OWNER, path));
        } catch (IOException e) {
            throw NoRoom.typed("cannot open or create " + path, e);
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw NoRoom.typed("cannot rename " + from + " to " + to, e);
        }
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        try {
            Files.createLink(link, existing);
        } catch (IOException e) {
            throw NoRoom.typed("cannot link " + link + " to " + existing, e);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) { // On copy-on-write file systems, even a deletion needs room.
            throw NoRoom.typed("deleting " + path, e);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!hasPermissions(directory)) {
            return; // Windows cannot open directories, and orders changes of names by itself.
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            throw NoRoom.typed("cannot fsync the directory " + directory, e);
        }
    }

    @Override
    public DirectoryLock lock(Path directory) throws IOException {
        return lock(directory, LOCK);
    }

    /**
     * Like {@link #lock(Path)}, with another file name.
     *
     * @throws DirectoryLockedException if the file is already locked
     */
    public DirectoryLock lock(Path directory, String name) throws IOException {
        return LockFile.take(directory, name, () -> open(directory.resolve(name),
                StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    }

    @Override
    public long freeBytes(Path directory) {
        File file = directory.toFile();
        boolean isKnown = file.getTotalSpace() > 0; // An in-memory file system may report no size.
        return isKnown ? file.getUsableSpace() : Long.MAX_VALUE;
    }
}
