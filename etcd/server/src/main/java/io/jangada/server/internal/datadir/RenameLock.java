// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.server.StartException;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.DirectoryLockedException;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps other processes out while a restore, an import or a rollback renames a member's directory. The member's own lock cannot do that,
 * because Windows and SMB shares refuse to rename a directory with an open file. This lock's file lies beside the member's directory, and
 * its holder deletes it. For one thread.
 */
public final class RenameLock implements DirectoryLock {
    /** The name of the lock file. */
    public static final String FILE = "member.lock";
    private static final FileDisk DISK = new FileDisk();

    private final Path directory;
    private final DirectoryLock lock;
    /** Stays open, because a process loses its lock when it closes any descriptor of the file (fcntl(2)). */
    private final FileChannel reopened;

    private RenameLock(Path directory, DirectoryLock lock, FileChannel reopened) {
        this.directory = directory;
        this.lock = lock;
        this.reopened = reopened;
    }

    /** Whether a process holds the lock of {@code directory}, or was killed while it held the lock. */
    public static boolean exists(Path directory) throws IOException {
        return DISK.exists(directory.resolve(FILE));
    }

    /**
     * Locks {@code directory}, and creates it if necessary.
     *
     * @param dataDir the data directory that errors name
     * @throws StartException if another process holds the lock, or the disk fails
     */
    public static RenameLock take(Path directory, Path dataDir) throws StartException {
        try {
            DISK.createDirectories(directory);
            return confirm(directory, DISK.lock(directory, FILE));
        } catch (DirectoryLockedException locked) {
            throw DataDirectory.inUse(dataDir, locked);
        } catch (IOException failed) {
            throw DataDirectory.unusable(dataDir, failed);
        }
    }

    /**
     * Releases {@code lock} and throws, unless the locked file still has its name. The previous holder may have deleted the file after this
     * process opened it, and a lock on a deleted file keeps nobody out.
     */
    static RenameLock confirm(Path directory, DirectoryLock lock) throws IOException {
        try {
            return new RenameLock(directory, lock, reopenLockedFile(directory));
        } catch (IOException failed) {
            lock.close();
            throw failed instanceof NoSuchFileException
                    ? new DirectoryLockedException(directory)
                    : failed;
        }
    }

    /* Java cannot ask which file a channel has open. But the JVM reports a second lock on the same file. */
    private static FileChannel reopenLockedFile(Path directory) throws IOException {
        FileChannel named = FileChannel.open(directory.resolve(FILE), StandardOpenOption.WRITE);
        try {
            named.tryLock();
            throw new DirectoryLockedException(directory);
        } catch (OverlappingFileLockException _) {
            return named;
        } catch (IOException failed) {
            named.close();
            throw failed;
        }
    }

    @Override
    public void close() throws IOException {
        if (reopened.isOpen()) {
            try (lock; reopened) {
                DISK.delete(directory.resolve(FILE));
            }
        }
    }
}
