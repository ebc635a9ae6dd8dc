// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The calls of a {@link Disk}, with the errors that Linux's manual pages list for the underlying
 * system calls. An error that a call returns as a normal answer is not listed: for example, that a
 * file does not exist.
 */
public enum DiskCall {
    /** mkdir(2). */
    CREATE_DIRECTORIES("EACCES EBADF EDQUOT EFAULT EINVAL ELOOP EMLINK ENAMETOOLONG ENOENT ENOMEM "
            + "ENOSPC ENOTDIR EPERM EROFS"),
    /** opendir(3), readdir(3). */
    LIST("EACCES EBADF EMFILE ENFILE ENOMEM ENOTDIR"),
    /** stat(2). */
    EXISTS("EACCES EBADF EFAULT EINVAL ELOOP ENAMETOOLONG ENOMEM ENOTDIR EOVERFLOW"),
    /** open(2). */
    CREATE("EACCES EBADF EBUSY EDQUOT EEXIST EFAULT EFBIG EINTR EINVAL EISDIR ELOOP "
            + "EMFILE ENAMETOOLONG ENFILE ENODEV ENOENT ENOMEM ENOSPC ENOTDIR ENXIO "
            + "EOPNOTSUPP EOVERFLOW EPERM EROFS ETXTBSY"),
    /** open(2). */
    OPEN("EACCES EBADF EBUSY EFAULT EFBIG EINTR EINVAL EISDIR ELOOP EMFILE "
            + "ENAMETOOLONG ENFILE ENODEV ENOENT ENOMEM ENOTDIR ENXIO EOPNOTSUPP "
            + "EOVERFLOW EPERM EROFS ETXTBSY"),
    /** rename(2). */
    RENAME("EACCES EBADF EBUSY EDQUOT EEXIST EFAULT EINVAL EISDIR ELOOP EMLINK "
            + "ENAMETOOLONG ENOENT ENOMEM ENOSPC ENOTDIR ENOTEMPTY EPERM EROFS EXDEV"),
    /** unlink(2), and ENOSPC: btrfs returns it if it has no room to write the directory. */
    DELETE("EACCES EBADF EBUSY EFAULT EINVAL EIO EISDIR ELOOP ENAMETOOLONG ENOMEM ENOSPC "
            + "ENOTDIR EPERM EROFS"),
    /** open(2), fsync(2). */
    SYNC_DIRECTORY("EACCES EBADF EBUSY EDQUOT EFAULT EFBIG EINTR EINVAL EIO EISDIR ELOOP "
            + "EMFILE ENAMETOOLONG ENFILE ENODEV ENOENT ENOMEM ENOSPC ENOTDIR ENXIO "
            + "EOPNOTSUPP EOVERFLOW EPERM EROFS ETXTBSY"),
    /** open(2), fcntl(2). */
    LOCK("EACCES EAGAIN EBADF EBUSY EDEADLK EDQUOT EFAULT EFBIG EINTR EINVAL EISDIR "
            + "ELOOP EMFILE ENAMETOOLONG ENFILE ENODEV ENOENT ENOLCK ENOMEM ENOSPC "
            + "ENOTDIR ENXIO EOPNOTSUPP EOVERFLOW EPERM EROFS ETXTBSY"),
    /** stat(2). */
    SIZE("EACCES EBADF EFAULT EINVAL ELOOP ENAMETOOLONG ENOENT ENOMEM ENOTDIR "
            + "EOVERFLOW"),
    /** read(2). */
    READ("EAGAIN EBADF EFAULT EINTR EINVAL EIO EISDIR"),
    /** write(2). */
    WRITE("EAGAIN EBADF EDESTADDRREQ EDQUOT EFAULT EFBIG EINTR EINVAL EIO ENOSPC "
            + "EPERM EPIPE"),
    /** write(2). */
    PREALLOCATE("EAGAIN EBADF EDESTADDRREQ EDQUOT EFAULT EFBIG EINTR EINVAL EIO ENOSPC "
            + "EPERM EPIPE"),
    /** fsync(2). */
    FORCE("EBADF EDQUOT EINTR EINVAL EIO ENOSPC EROFS"),
    /** close(2): after a force, its result has no meaning. */
    CLOSE("");

    private final String names;

    DiskCall(String names) {
        this.names = names;
    }

    /** The errors of each call, parsed once. */
    private static final class Errors {
        private static final Map<DiskCall, Set<DiskError>> OF = read();

        private static Map<DiskCall, Set<DiskError>> read() {
            Map<DiskCall, Set<DiskError>> all = new EnumMap<>(DiskCall.class);
            for (DiskCall call : DiskCall.values()) {
                Set<DiskError> errors = EnumSet.noneOf(DiskError.class);
                for (DiskError error : DiskError.values()) {
                    if ((" " + call.names + " ").contains(" " + error + " ")) {
                        errors.add(error);
                    }
                }
                all.put(call, Collections.unmodifiableSet(errors));
            }
            return all;
        }
    }

    /** The possible errors of this call. */
    public Set<DiskError> errors() {
        return Errors.OF.getOrDefault(this, Set.of());
    }
}
