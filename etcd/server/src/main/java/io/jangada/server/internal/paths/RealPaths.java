// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.paths;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Follows symbolic links, also to files that do not exist yet. Thread-safe; reads the disk. */
public final class RealPaths {
    private RealPaths() {}

    /** The absolute path of the file that opening {@code path} would find or create. If that file has no path, as a pipe, the link stays. */
    public static Path of(Path path) {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        try {
            if (parent == null || !Files.notExists(absolute)) {
                return absolute.toRealPath();
            }
            return Files.isSymbolicLink(absolute)
                    ? of(parent.resolve(Files.readSymbolicLink(absolute)))
                    : of(parent).resolve(absolute.getFileName()).normalize();
        } catch (IOException _) {
            return absolute; // If the path is unusable, opening it will say why.
        }
    }

    /** Whether both paths lead to one file, or will once it exists. */
    public static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(of(one), of(other));
        } catch (IOException _) {
            return false; // The paths differ, and one of the files is missing.
        }
    }
}
