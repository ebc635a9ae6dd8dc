// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if another process, or another user in this process, uses the directory. */
public final class DirectoryLockedException extends IOException {
    private static final long serialVersionUID = 1;

    /** An exception for {@code directory}. */
    public DirectoryLockedException(Path directory) {
        super("directory " + directory
                + " is in use by another member: stop that member, or give this member a"
                + " directory of its own");
    }
}
