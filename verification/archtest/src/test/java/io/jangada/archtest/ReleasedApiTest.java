// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that were written against the jars of any release still compile and link. */
@Tag("slow")
class ReleasedApiTest {
    private static final int NAME_LENGTH = 8;

    /** The released commits, oldest first. */
    static List<String> releases() throws IOException {
        return Checkout.releases().stream().map(Checkout.Release::commit).toList();
    }

    /** The short test compiles the last release, so that release is compared again only if its jars were kept. */
    static List<String> earlierOrKeptReleases() throws IOException {
        String last = releases().getLast();
        return releases().stream()
                .filter(release -> !release.equals(last) || keptJars(release).isPresent())
                .toList();
    }

    @Test
    void nothingOfTheLastReleaseIsGoneOrChanged(@TempDir Path directory) throws Exception {
        String release = releases().getLast();
        compare(release, ReleasedSources.build(release, directory), directory);
    }

    /** Compares with the jars that users have. If nobody has kept them, it compiles the sources. */
    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("earlierOrKeptReleases")
    void nothingOfAnyReleaseIsGoneOrChanged(String release, @TempDir Path directory)
            throws Exception {
        Optional<Path> kept = keptJars(release);
        compare(release, kept.isPresent()
                ? Jars.in(kept.get())
                : ReleasedSources.build(release, directory), directory);
    }

    /** The release's directory below {@code -Dcompat.dir}, if that property is set and the release is there. */
    private static Optional<Path> keptJars(String release) {
        String named = System.getProperty("compat.dir");
        if (named == null) {
            return Optional.empty();
        }
        Path releases = Checkout.ROOT.resolve(named);
        assertThat(releases).as("-Dcompat.dir").isDirectory();
        return Optional.of(releases.resolve(release.substring(0, NAME_LENGTH)))
                .filter(Files::isDirectory);
    }

    /* Where two releases differ, a type cannot have both shapes. It keeps the shape of the last release, and the page tells the users of the
     * earlier one. */
    private static void compare(String release, Jars jars, Path directory) throws IOException {
        ApiChanges changes = new ApiChanges(jars, Jars.present(directory));

        assertThat(changes.typeCount()).isGreaterThan(300);
        assertThat(changes.breaks()).isEmpty();
        if (release.equals(releases().getLast())) {
            assertThat(changes.reshapedTypes())
                    .as("changes that break a complete switch or a record pattern").isEmpty();
            List<String> api = ApiPage.api();
            // A deprecated type is not new: it has come back for the users of an earlier release.
            assertThat(changes.addedTypes())
                    .filteredOn(type -> !type.isAnnotationPresent(Deprecated.class))
                    .filteredOn(type -> !api.contains(type.getPackageName()))
                    .as("new public wiring, which belongs in a package named internal").isEmpty();
        } else {
            String page = Files.readString(Checkout.ROOT.resolve("CHANGELOG.md"));
            assertThat(changes.reshapedTypes().keySet()).allSatisfy(type -> assertThat(page)
                    .contains("`" + type.replaceFirst(".*\\.", "").replace('$', '.') + "`"));
        }
    }
}
