// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** An error that the system may return for a {@link DiskCall}, with its name from errno(3). */
public enum DiskError {
    EACCES, EAGAIN, EBADF, EBUSY, EDEADLK, EDESTADDRREQ, EDQUOT, EEXIST, EFAULT, EFBIG, EINTR, EINVAL, EIO, EISDIR, ELOOP, EMFILE, EMLINK, ENAMETOOLONG, ENFILE, ENODEV, ENOENT, ENOLCK, ENOMEM, ENOSPC, ENOTDIR, ENOTEMPTY, ENXIO, EOPNOTSUPP, EOVERFLOW, EPERM, EPIPE, EROFS, ETXTBSY, EXDEV;

    /**
     * One error of each kind that callers can distinguish. Each {@link DiskCall} that can fail has
     * one of them.
     */
    public static final Set<DiskError> KINDS = Collections
            .unmodifiableSet(EnumSet.of(EACCES, EEXIST, EIO, ENOENT, ENOSPC));

    /** Whether the disk or the user's quota is full. */
    public boolean isNoRoom() {
        return this == ENOSPC || this == EDQUOT;
    }

    /** The exception that {@link FileDisk} throws for this error. The JDK has special types only for calls that take a path. */
    IOException exception(DiskCall call, Path path) {
        if (isNoRoom()) {
            return new DiskFullException(call + " of " + path + ": the disk is full: " + name());
        }
        boolean isOfOpenFile = switch (call) {
            case SIZE, READ, WRITE, PREALLOCATE, FORCE, CLOSE -> true;
            case SYNC_DIRECTORY -> this == EIO;
            case LOCK -> this == ENOLCK || this == EDEADLK;
            case CREATE_DIRECTORIES, LIST, EXISTS, CREATE, OPEN, RENAME, DELETE -> false;
        };
        return isOfOpenFile
                ? new IOException(call + " of " + path + ": " + name())
                : ofPath(call, path.toString());
    }

    private FileSystemException ofPath(DiskCall call, String path) {
        if (call == DiskCall.LIST && this == ENOTDIR) {
            return new NotDirectoryException(path);
        }
        return switch (this) {
            case EACCES -> new AccessDeniedException(path);
            case EEXIST -> new FileAlreadyExistsException(path);
            case ENOENT -> new NoSuchFileException(path);
            case EXDEV -> new AtomicMoveNotSupportedException(path, null, name());
            default -> new FileSystemException(path, null, call + ": " + name());
        };
    }
}
