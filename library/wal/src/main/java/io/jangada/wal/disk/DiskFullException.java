// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;

/**
 * Thrown if there is no room: the disk or the user's quota is full, or the file system cannot have
 * more files. The operation may succeed later, once there is room.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message the failed operation */
    public DiskFullException(String message) {
        super(message);
    }

    /**
     * @param message the failed operation
     * @param cause the system's error
     */
    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
