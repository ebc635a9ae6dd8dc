// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;
import java.nio.file.Path;

/** A state's save has returned files that are incomplete or unusable, or look so. The message names the remedy. */
final class BadSaveException extends IOException {
    private static final long serialVersionUID = 1;
    private static final String REMEDY = "make save() wait for that thread, or implement DirectoryState.saveAsync";

    private BadSaveException(String message) {
        super(message);
    }

    static BadSaveException blank() {
        return new BadSaveException(
                "DirectoryState.save wrote nothing, or only empty files. If that is the whole state, return true from"
                        + " DirectoryState.maySaveNothing. If another thread writes the files, "
                        + REMEDY);
    }

    static BadSaveException withoutDirectory() {
        return new BadSaveException(
                "DirectoryState.save deleted its target directory. The directory must exist when save() returns."
                        + " If another thread re-creates the directory, "
                        + REMEDY);
    }

    static BadSaveException readOnly(Path file) {
        return new BadSaveException("DirectoryState.save wrote the read-only file \""
                + printable(file)
                + "\". The host needs write permission to fsync it: make it writable, or save a copy instead of a hard link");
    }

    private static String printable(Path file) {
        return file.toString().replaceAll("\\p{Cc}", "?");
    }

    static BadSaveException lateInLastSave(Path file) {
        return new BadSaveException(late(file).getMessage()
                + ". If another program created that file, move the file away");
    }

    static BadSaveException late(Path file) {
        return new BadSaveException("the file " + printable(file)
                + " was written after DirectoryState.save had finished. If another thread of your state machine writes it, "
                + REMEDY);
    }
}
