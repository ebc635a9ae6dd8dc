// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination;

import io.jangada.server.internal.text.FileErrors;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A directory as the destination. It is never created, because its volume may be unmounted. While it is missing, all calls fail. */
public final class DirectoryDestination implements Destination {
    private static final Pattern UNFINISHED = Pattern.compile("\\.jangada-[-0-9a-f]+\\.part");
    /** The JDK reports ENOSPC and EDQUOT only as text. The launcher's locale keeps that text in English. */
    private static final Pattern FULL = Pattern
            .compile("(No space left on device|[Qq]uota exceeded)$");

    private final Path root;
    /** An unmounted volume leaves an empty directory behind, which must not pass for an emptied backup. */
    private final boolean needsMount;
    private final String ownPrefix = ".jangada-" + UUID.randomUUID() + "-";

    /** Uses {@code root}, without a look at it. */
    public DirectoryDestination(Path root) {
        this(root, false);
    }

    private DirectoryDestination(Path root, boolean needsMount) {
        this.root = root;
        this.needsMount = needsMount;
    }

    /** Uses {@code root}, which must exist. If it is a mount point now, all calls fail while it is not. */
    public static DirectoryDestination openToWrite(Path root) throws IOException {
        if (Files.notExists(root)) {
            throw new IOException("the directory " + root
                    + " does not exist: mount its volume, or create it with mkdir");
        }
        return new DirectoryDestination(root, isMountPoint(existing(root)));
    }

    private static boolean isMountPoint(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().normalize().getParent();
        return parent != null
                && directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                && !Files.getAttribute(directory, "unix:dev")
                        .equals(Files.getAttribute(parent, "unix:dev"));
    }

    private Path presentRoot() throws IOException {
        existing(root);
        if (needsMount && !isMountPoint(root)) {
            throw new IOException("the volume at " + root + " is no longer mounted");
        }
        return root;
    }

    /* Makes the directory if it is missing, but not its parent. */
    private static void makeDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = existing(directory.toAbsolutePath().resolveSibling(""));
        try {
            if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createDirectory(directory, PosixFilePermissions
                        .asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            } else {
                Files.createDirectory(directory);
            }
        } catch (FileAlreadyExistsException _) {
            existing(directory);
        }
        new FileDisk().syncDirectory(parent);
    }

    private static Path existing(Path directory) throws IOException {
        try {
            if (!Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) {
                throw new IOException(directory + " is not a directory");
            }
            return directory;
        } catch (NoSuchFileException missing) {
            throw new IOException("the directory " + directory + " does not exist", missing);
        }
    }

    @Override
    public List<String> folders() throws IOException {
        return names("").stream().filter(name -> Files.isDirectory(root.resolve(name))).toList();
    }

    private List<String> names(String folder) throws IOException {
        try (Stream<Path> files = Files.list(presentRoot().resolve(folder))) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        } catch (NoSuchFileException _) {
            presentRoot();
            return List.of();
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    @Override
    public Map<String, Long> files(String folder, String after) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        for (String name : names(folder)) {
            try {
                if (name.compareTo(after) > 0 && !UNFINISHED.matcher(name).matches()) {
                    var file = Files.readAttributes(root.resolve(folder).resolve(name),
                            BasicFileAttributes.class);
                    if (file.isRegularFile()) {
                        sizes.put(name, file.size());
                    }
                }
            } catch (NoSuchFileException _) {
                presentRoot();
            }
        }
        return sizes;
    }

    @Override
    public InputStream read(String name) throws IOException {
        try {
            return Files.newInputStream(root.resolve(name));
        } catch (NoSuchFileException missing) {
            presentRoot();
            throw missing;
        } catch (AccessDeniedException denied) {
            throw UnreadableFileException.denied(FileErrors.message(denied));
        }
    }

    @Override
    public void create(String name, Content content) throws IOException {
        try {
            write(presentRoot().resolve(name), content);
        } catch (IOException failed) {
            String message = String.valueOf(failed.getMessage());
            throw FULL.matcher(message).find()
                    ? new DestinationFullException(message, failed)
                    : failed;
        }
    }

    private void write(Path file, Content content) throws IOException {
        Path folder = file.resolveSibling("");
        makeDirectory(folder);
        Path part = Files.createTempFile(folder, ownPrefix, ".part");
        try {
            try (FileChannel out = FileChannel.open(part, StandardOpenOption.WRITE)) {
                content.writeTo(Channels.newOutputStream(out));
                out.force(true);
            }
            publish(part, file);
        } catch (NoSuchFileException deleted) {
            throw new IOException(
                    "another process has deleted " + deleted.getFile()
                            + " while this command was writing a backup file",
                    deleted);
        } finally {
            Files.deleteIfExists(part);
        }
        new FileDisk().syncDirectory(folder);
    }

    /* link(2) never replaces a file. Some file systems lack it; there the JDK looks first, and then renames. */
    private static void publish(Path part, Path file) throws IOException {
        try {
            Files.createLink(file, part);
        } catch (FileAlreadyExistsException taken) {
            throw taken;
        } catch (FileSystemException | UnsupportedOperationException _) {
            Files.move(part, file);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = presentRoot().resolve(name);
        Files.deleteIfExists(file);
        try {
            if (Files.isDirectory(file.resolveSibling(""), LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(file.resolveSibling(""));
            }
        } catch (DirectoryNotEmptyException _) {
            // The folder has more files.
        }
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        for (String name : names(folder)) {
            if (UNFINISHED.matcher(name).matches() && !name.startsWith(ownPrefix)) {
                delete(folder + "/" + name);
            }
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
