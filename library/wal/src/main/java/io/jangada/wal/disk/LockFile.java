// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A file that is locked while its directory is in use. When a process closes any descriptor of a
 * file, it loses all its locks on this file (fcntl(2), "Advisory record locking"). So the process
 * opens each lock file only once, and checks its own list before it opens one. This list is state
 * of the process. Thread-safe.
 */
final class LockFile implements DirectoryLock {
    /** The open lock files. Guarded by itself. */
    private static final Map<Place, LockFile> OPEN = new HashMap<>();

    private final Place place;
    private final FileChannel channel;
    private @Nullable FileLock lock;

    /** A name in a directory, independent of the path to that directory. */
    private record Place(Object directory, String name) {
        static Place of(Path directory, String name) throws IOException {
            Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
            return new Place(key == null ? directory.toRealPath() : key, name);
        }
    }

    /** Opens a lock file. */
    interface Opening {
        FileChannel open() throws IOException;
    }

    private LockFile(Place place, FileChannel channel) {
        this.place = place;
        this.channel = channel;
    }

    /**
     * Locks the file {@code name} in {@code directory}.
     *
     * @throws DirectoryLockedException if it is already locked
     */
    static LockFile take(Path directory, String name, Opening opening) throws IOException {
        Place place = Place.of(directory, name);
        synchronized (OPEN) {
            LockFile file = OPEN.get(place);
            if (file == null) {
                file = new LockFile(place, opening.open());
                OPEN.put(place, file);
            }
            if (file.lock != null || !file.tryLock()) {
                throw new DirectoryLockedException(directory);
            }
            return file;
        }
    }

    private boolean tryLock() throws IOException {
        boolean mayClose = true;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException _) {
            // Code in another class loader has locked the file, and closing it here would release
            // that lock.
            mayClose = false;
        } finally {
            if (lock == null && mayClose) {
                end();
            }
        }
        return lock != null;
    }

    @Override
    public void close() throws IOException {
        synchronized (OPEN) {
            if (lock != null) {
                lock = null;
                end();
            }
        }
    }

    private void end() throws IOException {
        OPEN.remove(place);
        channel.close();
    }
}
