// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import java.io.IOException;
import java.nio.file.Path;

/** The last release whose chart has no rollout job. The upgrade from it changes the image, the version of the state and the chart. */
final class EarlierRelease {
    private static final String COMMIT = "33288d1efd4a060134ee1a4f771954b81d1079c1";

    private EarlierRelease() {}

    /** Its program. Builds it, unless the cache has it; the tests of {@code cli} use the same cache. */
    static Path dist() throws IOException, InterruptedException {
        return Path.of(Programs.run("env", "JAVA_HOME=" + System.getProperty("java.home"),
                "../verification/build-release", COMMIT, System.getProperty("jangada.releases", ""))
                .lines().toList().getLast());
    }

    /** Packs its chart into {@code file}. */
    static void packChart(Path file) throws IOException, InterruptedException {
        Programs.run("git", "-C", "..", "archive", "--format=tgz", "--output=" + file,
                COMMIT + ":packages/helm");
    }
}
