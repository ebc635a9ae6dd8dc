// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.chain;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** The destination answers, but a file is missing or wrong. Unlike other failures, this one does not pass. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient FileName file;

    DamagedFileException(FileName file, String problem) {
        super(file + " " + problem);
        this.file = file;
    }

    DamagedFileException(FileName file, IOException cause) {
        this(file, cause instanceof NoSuchFileException
                ? "is missing"
                : "is damaged: " + (cause instanceof EOFException
                        ? "it ends too early"
                        : cause.getMessage()));
        initCause(cause);
    }

    FileName file() {
        return file;
    }

    /** Whether the file does not exist. */
    public boolean isMissing() {
        return getCause() instanceof NoSuchFileException;
    }
}
