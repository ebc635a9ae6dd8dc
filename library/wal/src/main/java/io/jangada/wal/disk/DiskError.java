// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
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

    /** The exception that {@link FileDisk} throws for this error. */
    IOException exception(DiskCall call, Path path) {
        return switch (this) {
            case ENOSPC, EDQUOT ->
                new DiskFullException(call + " of " + path + ": the disk is full: " + name());
            case EACCES -> new AccessDeniedException(path.toString());
            case EEXIST -> new FileAlreadyExistsException(path.toString());
            case ENOENT -> new NoSuchFileException(path.toString());
            default -> new FileSystemException(path.toString(), null, call + ": " + name());
        };
    }
}
