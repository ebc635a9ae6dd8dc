// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The archive that {@code verification/release-data} has recorded for a release.
 *
 * @param version the release's {@code Applier.VERSION}
 */
record ReleasedData(String name, int version) {

    /** One for each line of config/releases.txt, whether or not its archive exists. */
    static List<ReleasedData> all() throws IOException {
        return Files.readAllLines(Path.of("../../config/releases.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" ", 3))
                .map(words -> new ReleasedData(words[2], Integer.parseInt(words[1]))).toList();
    }

    /** The release with that name, and the later ones. */
    static List<ReleasedData> since(String name) throws IOException {
        return all().stream().dropWhile(release -> !release.name().equals(name)).toList();
    }

    /** Extracts the files whose paths start with one of the {@code prefixes}. */
    void extract(Path directory, String... prefixes) throws IOException {
        Path archive = Path.of("src/test/releases", name + ".zip");
        assertThat(archive)
                .as("each release needs its data: run verification/release-data %s", name).exists();
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (Stream.of(prefixes).noneMatch(entry.getName()::startsWith)) {
                    continue;
                }
                if (entry.isDirectory()) {
                    Files.createDirectories(directory.resolve(entry.getName()));
                } else {
                    Files.copy(zip.getInputStream(entry), directory.resolve(entry.getName()));
                }
            }
        }
    }
}
