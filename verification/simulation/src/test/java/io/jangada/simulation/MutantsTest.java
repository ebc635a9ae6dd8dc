// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the patches of all planted bugs still apply and compile. The commands {@code mutants} and {@code regressions} check that
 * the bugs are found.
 */
class MutantsTest {
    private static final Path MUTANTS = Path.of("src/mutants");
    private static final Path REGRESSIONS = Path.of("src/regressions");
    private static final Path ROOT = Path.of("../..");
    private static final int COUNT_MIN = 40;

    static List<Path> patches() throws IOException {
        return Stream.concat(list(MUTANTS).stream(), list(REGRESSIONS).stream()).toList();
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    @Test
    void mutantsAreManyAndNumbered() throws IOException {
        assertThat(list(MUTANTS)).hasSizeGreaterThanOrEqualTo(COUNT_MIN)
                .allMatch(
                        patch -> patch.getFileName().toString().matches("\\d{3}-[a-z-]+\\.patch"));
    }

    @Test
    void everyScenarioHasABugAndEveryBugAScenario() throws Exception {
        List<Method> named = new ArrayList<>();
        for (Path patch : list(REGRESSIONS)) {
            named.add(Regressions.scenario(PlantedBug.read(patch)));
        }
        assertThat(Stream.of(MemberScenariosTest.class, SimulatorScenariosTest.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Test.class))).hasSameElementsAs(named);
    }

    @ParameterizedTest
    @MethodSource("patches")
    void saysInWordsWhatIsBroken(Path patch) throws IOException {
        assertThat(PlantedBug.read(patch).what()).matches("[A-Z].*[^|].*\\.");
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

    /** A patch still applies after the removal of a method that only its new lines call. */
    @ParameterizedTest
    @MethodSource("patches")
    @Tag("thorough")
    void compiles(Path patch, @TempDir Path classes) throws IOException {
        Planting.compile(PlantedBug.read(patch), ROOT, classes);

        assertThat(classes).isDirectoryRecursivelyContaining("glob:**.class");
    }
}
