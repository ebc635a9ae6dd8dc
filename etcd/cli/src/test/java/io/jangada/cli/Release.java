// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.server.internal.apply.Applier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A program that a member can run: a release of {@code config/releases.txt}, or this build. Each method builds the releases that it returns,
 * unless the cache has them. Immutable.
 *
 * @param name such as 0.5.0
 * @param version its {@link Applier#VERSION}
 * @param launcher its {@code bin/jangada}
 */
record Release(String name, int version, Path launcher) {

    static final Release THIS_BUILD = new Release("this build", Applier.VERSION,
            Path.of(Program.path()));

    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String OLDEST_PEER = "0.7.0";

    /** A line of the list. */
    private record Listed(String commit, int version, String name) {
        Release build() throws IOException, InterruptedException {
            var cache = new ReleaseCache(ROOT, System.getProperty("jangada.releases", ""),
                    Map.of());
            return new Release(name, version, cache.distribution(commit).resolve("bin/jangada"));
        }
    }

    /** The last release. It may have the version of this build. */
    static Release last() throws IOException, InterruptedException {
        return listed().getLast().build();
    }

    /** The oldest release that can be in one cluster with this build. */
    static Release oldestPeer() throws IOException, InterruptedException {
        return named(OLDEST_PEER);
    }

    /** The first release with this {@code version}. */
    static Release withVersion(int version) throws IOException, InterruptedException {
        return listed().stream().filter(one -> one.version() == version).findFirst().orElseThrow()
                .build();
    }

    /** The release with this name, such as 0.5.0. */
    static Release named(String name) throws IOException, InterruptedException {
        return listed().stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow()
                .build();
    }

    /** All releases, oldest first. */
    static List<Release> all() throws IOException, InterruptedException {
        var releases = new ArrayList<Release>();
        for (Listed one : listed()) {
            releases.add(one.build());
        }
        return releases;
    }

    /** The names of all releases, such as 0.1.0, oldest first. */
    static List<String> names() throws IOException {
        return listed().stream().map(Listed::name).toList();
    }

    private static List<Listed> listed() throws IOException {
        return Files.readAllLines(ROOT.resolve("config/releases.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" ", 3))
                .map(words -> new Listed(words[0], Integer.parseInt(words[1]), words[2])).toList();
    }

    /** Whether this build refuses peers that run this release. */
    boolean isTooOld() throws IOException {
        List<String> names = names();
        return names.subList(0, names.indexOf(OLDEST_PEER)).contains(name);
    }

    @Override
    public String toString() {
        return name;
    }
}
