// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.backup.destination.UnreadableFileException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** The destination answers, but a file is missing, wrong or unreadable. Unlike other failures, this one does not pass. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient FileName file;

    DamagedFileException(FileName file, String problem) {
        super(file + " " + problem);
        this.file = file;
    }

    DamagedFileException(FileName file, IOException cause) {
        this(file, switch (cause) {
            case NoSuchFileException _ -> "is missing";
            case UnreadableFileException refused ->
                (refused.isArchived() ? "is archived: " : "is unreadable: ") + refused.getMessage();
            case EOFException _ -> "is damaged: it ends too early";
            default -> "is damaged: " + cause.getMessage();
        });
        initCause(cause);
    }

    public FileName file() {
        return file;
    }

    /** Whether the destination refuses to read the file, which may be intact. */
    public boolean isUnreadable() {
        return getCause() instanceof UnreadableFileException;
    }

    /** Whether the file is unreadable because the store has archived it. */
    public boolean isArchived() {
        return getCause() instanceof UnreadableFileException refused && refused.isArchived();
    }

    /** Whether the file does not exist. */
    public boolean isMissing() {
        return getCause() instanceof NoSuchFileException;
    }
}
