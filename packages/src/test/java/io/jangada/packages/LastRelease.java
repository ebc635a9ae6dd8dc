// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The last release of {@code config/releases.txt}. */
final class LastRelease {
    private LastRelease() {}

    /** Its program. The thorough tests of {@code cli} build it. */
    static Path dist() throws IOException {
        String caches = Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
                .filter(path -> !path.isEmpty())
                .orElse(System.getProperty("user.home") + "/.cache");
        Path dist = Path.of(System.getProperty("jangada.releases", caches + "/jangada/releases"),
                commit());
        assertThat(dist).as("UpgradeIT builds the release; run it first").isDirectory();
        return dist;
    }

    /** Packs its chart into {@code file}. */
    static void packChart(Path file) throws IOException, InterruptedException {
        Programs.run("git", "-C", "..", "archive", "--format=tgz", "--output=" + file,
                commit() + ":packages/helm");
    }

    private static String commit() throws IOException {
        return Files.readAllLines(Path.of("../config/releases.txt")).getLast().split(" ", 2)[0];
    }
}
