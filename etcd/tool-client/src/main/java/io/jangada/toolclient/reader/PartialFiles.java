// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished files of one command, in a directory that only their owner can enter. The command deletes the directory when it exits.
 * After {@code kill -9}, the next command in the same place does that; a lock shows which directories are still in use.
 *
 * <p>The lock has its own file, because a process loses a lock when it closes any descriptor of the file (fcntl(2)). For one thread, and
 * the shutdown hook.
 */
public final class PartialFiles implements AutoCloseable {
    private static final String PREFIX = ".jangada-partial-";
    private static final String LOCK = "lock";

    private final Path directory;
    private final @Nullable DirectoryLock lock;
    private final Thread atExit = new Thread(this::discard, "partial-files");
    /** Guarded by this object. */
    private boolean isDiscarded;

    private PartialFiles(Path directory) {
        this.directory = directory;
        lock = tryLock(directory);
    }

    /** Makes a directory in {@code parent}, and deletes those that this user's killed commands have left there. */
    public static PartialFiles in(Path parent) throws IOException {
        PartialFiles files = new PartialFiles(Files.createTempDirectory(parent, PREFIX));
        Runtime.getRuntime().addShutdownHook(files.atExit);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "[0-9]*")) {
            all.forEach(files::deleteIfAbandoned);
        } catch (IOException | DirectoryIteratorException _) {
            // A user may have the right to write to a directory, but not to list it.
        }
        return files;
    }

    /** The same in the directory of {@code target}, so that a rename can publish a file. */
    public static PartialFiles beside(Path target) throws IOException {
        return in(target.toAbsolutePath().resolveSibling(""));
    }

    private void deleteIfAbandoned(Path other) {
        try {
            if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS)
                            .equals(Files.getOwner(directory))
                    && hasBegun(other)) {
                new FileDisk().lock(other, LOCK).close();
                DirectoryMove.delete(other);
            }
        } catch (IOException | UncheckedIOException _) {
            // Its command still runs, or another one is deleting it.
        }
    }

    /* A command takes its lock before it creates a file. Until then, a free lock proves nothing. */
    private static boolean hasBegun(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.anyMatch(file -> !file.endsWith(LOCK));
        }
    }

    private static @Nullable DirectoryLock tryLock(Path directory) {
        try {
            return new FileDisk().lock(directory, LOCK);
        } catch (IOException _) {
            return null; // Some file systems have no locks. No other command gets this one then.
        }
    }

    /** A new empty file. Only its owner may read it, because a snapshot holds secrets. */
    public Path create() throws IOException {
        return Files.createTempFile(directory, "snapshot-", ".part");
    }

    /** Makes the complete {@code file} durable under the name {@code target}. */
    public void publish(Path file, Path target, CopyOption... options) throws IOException {
        try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
            written.force(true);
        }
        synchronized (this) {
            if (isDiscarded) { // The hook may have deleted a part of the input.
                throw new InterruptedIOException("interrupted");
            }
            Files.move(file, target, options);
        }
        Path parent = directory.resolveSibling("");
        if (Files.isReadable(parent)) {
            new FileDisk().syncDirectory(parent);
        }
    }

    @Override
    public void close() {
        discard();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException _) {
            // The process is exiting.
        }
    }

    private synchronized void discard() {
        if (isDiscarded) {
            return;
        }
        isDiscarded = true;
        try {
            if (lock != null) {
                lock.close(); // NFS cannot delete the directory of an open file.
            }
            DirectoryMove.delete(directory);
        } catch (IOException | UncheckedIOException _) {
            // Another command is deleting it, or the next one will.
        }
    }
}
