// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A log file, pipe or device that is open for appending. A regular file stays locked until its channel closes, because two members would
 * mix their long lines and their rotations. For one thread at a time.
 *
 * @param key tells this file from a later one with the same path; null on Windows
 */
record OpenFile(FileChannel file, LineChannel lines, @Nullable Object key) {
    /** Beyond the end of any file, because a lock on Windows also keeps readers out. */
    private static final long LOCKED_POSITION = Long.MAX_VALUE - 1;
    /* S_IFMT and S_IFIFO (inode(7)). */
    private static final int TYPE_BITS = 0xf000;
    private static final int TYPE_PIPE = 0x1000;
    /**
     * The files that this process has locked. Closing any descriptor of a file releases the process's lock (fcntl(2)), so a second embedded
     * member must not even open the file. Guarded by itself.
     */
    private static final Map<Object, FileChannel> LOCKED = new HashMap<>();

    /**
     * Opens the existing file at the real {@code path}.
     *
     * @throws IOException also if another member has locked it, or if it is a pipe without a reader
     */
    static OpenFile at(Path path) throws IOException {
        BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
        if (found.isRegularFile()) {
            return locked(path, found.fileKey());
        }
        FileChannel file = isPipe(path) ? openPipe(path) : append(path);
        return new OpenFile(file, new LineChannel(file, false), found.fileKey());
    }

    private static OpenFile locked(Path path, @Nullable Object key) throws IOException {
        Object identity = Objects.requireNonNullElse(key, path);
        synchronized (LOCKED) {
            LOCKED.values().removeIf(file -> !file.isOpen());
            if (LOCKED.containsKey(identity)) {
                throw inUse();
            }
            boolean isTorn = isTorn(path); // Before the lock, because it closes a descriptor.
            FileChannel file = append(path);
            try {
                if (file.tryLock(LOCKED_POSITION, 1, false) == null) {
                    throw inUse();
                }
            } catch (IOException | OverlappingFileLockException failed) {
                file.close();
                throw failed instanceof IOException reason ? reason : inUse();
            }
            LOCKED.put(identity, file);
            return new OpenFile(file, new LineChannel(file, isTorn), key);
        }
    }

    private static IOException inUse() {
        return new IOException("another member has locked it; give each member a file of its own");
    }

    /** Whether a crash has left a part of a line at the end. */
    private static boolean isTorn(Path path) {
        ByteBuffer last = ByteBuffer.allocate(1);
        try (FileChannel file = FileChannel.open(path)) {
            return file.size() > 0 && file.read(last, file.size() - 1) == 1 && last.get(0) != '\n';
        } catch (IOException _) {
            return true; // An empty line does less harm than two lines in one.
        }
    }

    private static boolean isPipe(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                && ((int) Files.getAttribute(path, "unix:mode") & TYPE_BITS) == TYPE_PIPE;
    }

    /* Opening a pipe for writing waits for a reader (fifo(7)), and Java has no O_NONBLOCK. So this process is a reader for that moment.
     * Afterwards a write fails unless another reader exists. JSON allows a space before the first line. */
    private static FileChannel openPipe(Path path) throws IOException {
        FileChannel pipe;
        try (var _ = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            pipe = append(path);
        }
        try {
            pipe.write(ByteBuffer.wrap(new byte[]{' '}));
            return pipe;
        } catch (IOException broken) {
            pipe.close();
            throw new IOException("it is a pipe without a reader; start the reader first", broken);
        }
    }

    private static FileChannel append(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.APPEND);
    }
}
