// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination;

import java.io.IOException;

/** The destination responds, but refuses to read one file. The file may be intact, and a retry does not help. */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean isArchived;

    private UnreadableFileException(String message, boolean isArchived) {
        super(message);
        this.isArchived = isArchived;
    }

    /** The store has moved the file to an archive. */
    public static UnreadableFileException archived(String message) {
        return new UnreadableFileException(message, true);
    }

    /** The user may not read the file, or may not use its encryption key. */
    public static UnreadableFileException denied(String message) {
        return new UnreadableFileException(message, false);
    }

    public boolean isArchived() {
        return isArchived;
    }
}
