// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that were written against the jars of any release still compile and link. */
class ReleasedApiTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path KEPT = Path.of(System.getProperty("compat.dir",
            ROOT.resolveSibling("shared/compat").toString()));
    private static final int NAME_LENGTH = 8;
    /** The libraries in a distribution, without the generated classes: each new field of a message adds methods to an interface. */
    private static final Pattern LIBRARY = Pattern
            .compile("jangada-(?!cli|conformance|etcd-api).*");

    /** The released commits, oldest first. */
    static List<String> releases() throws IOException {
        return Files.readAllLines(ROOT.resolve("config/releases.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" ", 2)[0]).toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void nothingInTheKeptJarsIsGoneOrChanged(String release, @TempDir Path directory)
            throws IOException {
        Path folder = KEPT.resolve(release.substring(0, NAME_LENGTH));
        assumeTrue(Files.isDirectory(folder),
                "no released jars in " + folder + "; -Dcompat.dir names another folder");

        compare(release, Jars.in(folder), directory);
    }

    /* This needs nothing outside the clone: the thorough tests of cli have built the releases before. A distribution has no test kit. */
    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("releases")
    void nothingInTheBuildFromGitHistoryIsGoneOrChanged(String release, @TempDir Path directory)
            throws IOException {
        Path folder = builtReleases().resolve(release).resolve("lib");
        assumeTrue(Files.isDirectory(folder), "the tests of cli have not built " + folder);

        compare(release,
                new Jars(Jars.in(folder).files().stream()
                        .filter(jar -> LIBRARY.matcher(String.valueOf(jar.getFileName())).matches())
                        .toList()),
                directory);
    }

    /** The cache of cli's {@code Release}. */
    private static Path builtReleases() {
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path usual = caches.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".cache")
                : Path.of(caches);
        return Path.of(System.getProperty("jangada.releases",
                usual.resolve("jangada/releases").toString()));
    }

    /* Where two releases differ, a type cannot have both shapes. It keeps that of the last release, and the page tells the users of the
     * earlier one. */
    private static void compare(String release, Jars jars, Path directory) throws IOException {
        ApiChanges changes = new ApiChanges(jars, Jars.present(directory));

        assertThat(changes.typeCount()).isGreaterThan(300);
        assertThat(changes.breaks()).isEmpty();
        if (release.equals(releases().getLast())) {
            assertThat(changes.reshapedTypes())
                    .as("changes that break a complete switch or a record pattern").isEmpty();
        } else {
            String page = Files.readString(ROOT.resolve("docs/upgrading.md"));
            assertThat(changes.reshapedTypes().keySet()).allSatisfy(type -> assertThat(page)
                    .contains("`" + type.replaceFirst(".*\\.", "").replace('$', '.') + "`"));
        }
    }
}
