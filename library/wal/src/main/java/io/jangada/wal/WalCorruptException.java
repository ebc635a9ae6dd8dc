// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import java.nio.file.Path;

/**
 * Thrown if the log has damage that may affect acknowledged data. The log is unchanged. The member
 * must not start with it: its peers must replace the data. The message gives no such advice,
 * because the caller may start that recovery by itself.
 */
public final class WalCorruptException extends WalException {
    private static final long serialVersionUID = 1;

    private final transient Path file;
    private final long offset;

    WalCorruptException(Path file, long offset, String found) {
        super("log file " + file + " is corrupt at byte " + offset + ": " + found);
        this.file = file;
        this.offset = offset;
    }

    /** The damaged file. */
    public Path file() {
        return file;
    }

    /** The position of the damage in the file, in bytes. */
    public long offset() {
        return offset;
    }
}
