// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a pod's volume holds beside the data directory.
 *
 * <p>A member stores its identity before its log. If it is killed in between, its directory does not show whether it was founding or joining.
 * So a founder keeps the file {@code founding} until it is ready. Without that file, the member joins.
 */
record PodVolume(Path root) {
    private static final String FOUNDING = "founding";
    private static final int SEARCH_DEPTH_MAX = 4;

    boolean isFounding() {
        return Files.exists(root.resolve(FOUNDING));
    }

    void beginFounding() throws IOException {
        Files.writeString(Files.createDirectories(root).resolve(FOUNDING), "");
    }

    void endFounding() throws IOException {
        Files.deleteIfExists(root.resolve(FOUNDING));
    }

    /** Any data directory with a member. An earlier installation may have had another {@code --data-dir}. */
    Optional<File> findMember() {
        return membersBelow(root.toFile(), SEARCH_DEPTH_MAX).findFirst();
    }

    /* Unlike Files.walk, this skips unreadable directories such as lost+found. */
    private static Stream<File> membersBelow(File directory, int depth) {
        if (new File(directory, "member/identity").exists()) {
            return Stream.of(directory);
        }
        return depth == 0
                ? Stream.empty()
                : Stream.ofNullable(directory.listFiles(File::isDirectory)).flatMap(Stream::of)
                        .flatMap(child -> membersBelow(child, depth - 1));
    }
}
