// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The bugs that {@code verification/simulation/mutants} plants: that each can still be planted; whether it dies, the command finds out. */
class MutantsTest {
    private static final Path PATCHES = Path.of("src/mutants");
    private static final Path ROOT = Path.of("../..");
    private static final int COUNT_MIN = 40;

    static List<Path> patches() throws IOException {
        try (Stream<Path> files = Files.list(PATCHES)) {
            return files.sorted().toList();
        }
    }

    @Test
    void thereAreMany() throws IOException {
        assertThat(patches()).hasSizeGreaterThanOrEqualTo(COUNT_MIN);
    }

    @ParameterizedTest
    @MethodSource("patches")
    void saysInWordsWhatIsBroken(Path patch) throws IOException {
        assertThat(PlantedBug.read(patch).what()).matches("[A-Z].*[^|].*\\.");
        assertThat(patch.getFileName().toString()).matches("\\d{3}-[a-z-]+\\.patch");
    }

    @ParameterizedTest
    @MethodSource("patches")
    void applies(Path patch) throws IOException {
        Map<Path, List<String>> planted = PlantedBug.read(patch).sources(ROOT);
        assertThat(planted).isNotEmpty();
        for (Path file : planted.keySet()) {
            assertThat(planted.get(file)).isNotEqualTo(Files.readAllLines(ROOT.resolve(file)));
        }
    }
}
