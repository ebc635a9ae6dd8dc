// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves, copies and deletes directories. Each change is durable when its method returns, and a repeated call finishes an interrupted one.
 * If the disk cannot tell whether a file exists, a method throws; {@link Files#exists} would deny it.
 *
 * <p>Some directories cannot be renamed: an overlay file system refuses it for directories of a lower layer (Linux: overlayfs.rst,
 * redirect_dir), and a mount point cannot move. Then the content is copied, and the original content is deleted once the copy is durable.
 * Pure functions on the file system; they block.
 */
public final class DirectoryMove {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryMove.class);
    private static final String UNFINISHED = ".copy";
    private static final String SET_ASIDE = ".corrupt";
    private static final Disk DISK = new FileDisk();

    private DirectoryMove() {}

    /** Moves {@code from} to {@code NAME.corrupt}. If that has other data, it takes {@code NAME.2.corrupt}, and so on. */
    static void setAside(Path from) throws IOException {
        Path to = from.resolveSibling(name(from) + SET_ASIDE);
        for (int number = 2; DISK.exists(to) && !isMoved(from, to); number++) {
            to = from.resolveSibling(name(from) + "." + number + SET_ASIDE);
        }
        move(from, to);
    }

    /**
     * Moves {@code from} to {@code to}. Afterwards, {@code from} is missing or empty.
     *
     * @throws FileAlreadyExistsException if {@code to} exists, and does not come from an earlier attempt
     */
    public static void move(Path from, Path to) throws IOException {
        if (!isMoved(from, to)) {
            requireFree(from, to);
            try {
                DISK.rename(from, to);
            } catch (IOException fixed) { // The type of the exception depends on the system.
                LOGGER.info("cannot rename {}, copying it instead: {}", from, fixed.toString());
                copy(from, to);
            }
        }
        syncParents(from, to);
        empty(from);
    }

    /**
     * Moves {@code file} into another {@code directory} of the same disk.
     *
     * @throws FileAlreadyExistsException if the directory has a file of that name
     */
    public static void moveInto(Path file, Path directory) throws IOException {
        Path to = directory.resolve(name(file));
        requireFree(file, to);
        rename(file, to);
    }

    private static void requireFree(Path from, Path to) throws IOException {
        if (DISK.exists(to)) {
            throw new FileAlreadyExistsException(from.toString(), to.toString(),
                    "cannot rename, because the source and the destination both exist: move one of them away");
        }
    }

    /** Whether {@code to} has every file that is left in {@code from}, with the same content. */
    public static boolean isMoved(Path from, Path to) throws IOException {
        for (Path one : contents(from)) {
            Path twin = to.resolve(name(one));
            if (!DISK.exists(twin) || !isSame(one, twin)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSame(Path one, Path twin) throws IOException {
        BasicFileAttributes kind = attributes(one);
        if (kind.isSymbolicLink()) {
            return attributes(twin).isSymbolicLink()
                    && Files.readSymbolicLink(one).equals(Files.readSymbolicLink(twin));
        }
        return kind.isDirectory() ? isMoved(one, twin) : Files.mismatch(one, twin) < 0;
    }

    /** Renames {@code from} in one atomic step. If {@code to} is an empty directory, this deletes it first: Windows cannot replace one. */
    public static void rename(Path from, Path to) throws IOException {
        if (DISK.exists(to) && attributes(to).isDirectory()) {
            DISK.delete(to);
        }
        DISK.rename(from, to);
        syncParents(from, to);
    }

    private static void syncParents(Path from, Path to) throws IOException {
        DISK.syncDirectory(parent(to));
        if (!parent(from).equals(parent(to))) {
            DISK.syncDirectory(parent(from));
        }
    }

    /** Copies {@code from}. The copy gets the name {@code to} when it is complete. */
    private static void copy(Path from, Path to) throws IOException {
        Path copy = to.resolveSibling(name(to) + UNFINISHED);
        delete(copy);
        copyContents(from, copy);
        DISK.rename(copy, to);
    }

    /** Copies the content of {@code from} into {@code to}, which may be on another disk. This replaces files of the same name. */
    public static void copyContents(Path from, Path to) throws IOException {
        DISK.createDirectories(to);
        for (Path one : contents(from)) {
            Path target = to.resolve(name(one));
            BasicFileAttributes kind = attributes(one);
            if (kind.isDirectory()) {
                copyContents(one, target);
                continue;
            }
            Files.copy(one, target, StandardCopyOption.COPY_ATTRIBUTES,
                    StandardCopyOption.REPLACE_EXISTING, LinkOption.NOFOLLOW_LINKS);
            if (kind.isRegularFile()) {
                try (FileChannel written = FileChannel.open(target, StandardOpenOption.WRITE)) {
                    written.force(true);
                }
            }
        }
        DISK.syncDirectory(to);
    }

    /** Deletes {@code tree} if it exists. Does not follow links. */
    public static void delete(Path tree) throws IOException {
        if (DISK.exists(tree)) {
            deleteAll(tree);
            DISK.syncDirectory(parent(tree));
        }
    }

    private static void empty(Path directory) throws IOException {
        if (DISK.exists(directory)) {
            for (Path one : contents(directory)) {
                deleteAll(one);
            }
            DISK.syncDirectory(directory);
        }
    }

    private static void deleteAll(Path tree) throws IOException {
        if (attributes(tree).isDirectory()) {
            for (Path one : contents(tree)) {
                deleteAll(one);
            }
        }
        DISK.delete(tree);
    }

    /** The files and directories in {@code directory}, sorted; none if it does not exist. */
    public static List<Path> contents(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** The last part of {@code path}. */
    public static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** The attributes of {@code path} itself, also if it is a link. */
    public static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }
}
