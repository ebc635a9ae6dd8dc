// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.server.apply.Applier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A program that a member can run: an earlier release, or this build. Immutable.
 *
 * @param name the short name of its commit
 * @param version its {@link Applier#VERSION}
 * @param launcher its {@code bin/jangada}
 */
record Release(String name, int version, Path launcher) {

    static final Release THIS_BUILD = new Release("this build", Applier.VERSION,
            Path.of(Program.path()));

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final int NAME_LENGTH = 8;

    /** The releases of {@code config/releases.txt}, oldest first. Builds those that are not in the cache, which takes minutes. */
    static List<Release> earlier() throws IOException, InterruptedException {
        var cache = new ReleaseCache(ROOT, cacheFolder());
        var releases = new ArrayList<Release>();
        for (String line : Files.readAllLines(ROOT.resolve("config/releases.txt"))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] words = line.split(" ", 2);
                releases.add(new Release(words[0].substring(0, NAME_LENGTH),
                        Integer.parseInt(words[1]),
                        cache.distribution(words[0]).resolve("bin/jangada")));
            }
        }
        return releases;
    }

    /* Outside the clone, so that the builds outlast "mvn clean" and serve all clones. */
    private static Path cacheFolder() {
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path usual = caches.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".cache")
                : Path.of(caches);
        return Path.of(System.getProperty("jangada.releases",
                usual.resolve("jangada/releases").toString()));
    }

    @Override
    public String toString() {
        return name;
    }
}
