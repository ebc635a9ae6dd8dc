// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Programs that were written against the jars of any release still compile and link. */
class ReleasedApiTest {
    /** The released commits, oldest first. */
    static final List<String> RELEASES = List.of("ebb6afad", "33288d1e");
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path RELEASED = Path.of(System.getProperty("compat.dir",
            ROOT.resolveSibling("shared/compat").toString()));

    @ParameterizedTest
    @FieldSource("RELEASES")
    void nothingReleasedIsGoneOrChanged(String release, @TempDir Path directory)
            throws IOException {
        ApiChanges changes = since(release, directory);

        assertThat(changes.typeCount()).isGreaterThan(300);
        assertThat(changes.breaks()).isEmpty();
    }

    /* Where two releases differ, a type cannot have both shapes. It keeps the later one. */
    @Test
    void enumsRecordsAndSealedTypesAreAsInTheLastRelease(@TempDir Path directory)
            throws IOException {
        assertThat(since(RELEASES.getLast(), directory).reshapedTypes())
                .as("changes that break a complete switch or a record pattern").isEmpty();
    }

    private static ApiChanges since(String release, Path directory) throws IOException {
        Path folder = RELEASED.resolve(release);
        assumeTrue(Files.isDirectory(folder),
                "no released jars in " + folder + "; -Dcompat.dir names another folder");
        return new ApiChanges(Jars.in(folder), Jars.present(directory));
    }
}
