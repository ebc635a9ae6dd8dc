// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Fails a test at a rename or deletion that Windows or an SMB share would refuse. It throws an {@link AssertionError}, so that no fallback
 * hides the mistake. Only Linux lists the open files for this check; the list includes RocksDB's files.
 */
final class WindowsRules {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    private WindowsRules() {}

    static void checkRename(Path from, Path to) throws IOException {
        assertThat(Files.isDirectory(to)).as("a rename replaces the directory %s", to).isFalse();
        if (Files.exists(to)) {
            assertThat(openFiles(to)).as("open files that a rename replaces").isEmpty();
        }
        checkRemoval(from);
    }

    /** A directory with an open file can be neither renamed nor deleted. */
    static void checkRemoval(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            assertThat(openFiles(path)).as("open files in %s", path).isEmpty();
        }
    }

    private static List<Path> openFiles(Path tree) throws IOException {
        if (!Files.isDirectory(DESCRIPTORS)) {
            return List.of();
        }
        List<Path> open = new ArrayList<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
            for (Path descriptor : descriptors) {
                try {
                    open.add(Files.readSymbolicLink(descriptor));
                } catch (NoSuchFileException _) {
                    // Another thread has closed the file.
                }
            }
        }
        Path real = tree.toRealPath();
        return open.stream().filter(file -> file.startsWith(real)).toList();
    }
}
