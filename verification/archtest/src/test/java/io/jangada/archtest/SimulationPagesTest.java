// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pages of the module {@code simulation} name tests, planted bugs and promises that exist. */
class SimulationPagesTest {
    private static final Path MODULE = Path.of("../simulation");
    private static final String SECTION = "## Bugs of other implementations";
    private static final int BUGS = 10;
    private static final Pattern PATCH = Pattern.compile("`(\\d{3}-[a-z-]+)`");
    private static final Pattern PROMISE = Pattern
            .compile("(?:new BrokenPromise|broken)\\(\"([^\"]+)\"");

    @Test
    void everyBugOfOtherImplementationsHasTestsAndIsPlanted() throws IOException {
        NamedTests tests = NamedTests.read();
        List<String> rows = NamedTests.rows(section());
        assertThat(rows).hasSize(BUGS);
        for (String row : rows) {
            String[] cells = row.split("\\|", -1);
            assertThat(cells).as(row).hasSize(6);
            assertThat(tests.checked(cells[3])).as(row).isPositive();
            List<MatchResult> planted = PATCH.matcher(cells[4]).results().toList();
            assertThat(planted).as(row).isNotEmpty();
            for (MatchResult one : planted) {
                assertThat(MODULE.resolve("src/mutants/" + one.group(1) + ".patch")).exists();
            }
        }
    }

    @Test
    void everyPromiseIsExplained() throws IOException {
        String page = Files.readString(MODULE.resolve("README.md"));
        assertThat(promises()).hasSizeGreaterThan(20)
                .allSatisfy(promise -> assertThat(page).contains("\n| " + promise + " |"));
    }

    private static List<String> section() throws IOException {
        return Files.readAllLines(MODULE.resolve("planted-bugs.md")).stream()
                .dropWhile(line -> !line.equals(SECTION)).skip(1)
                .takeWhile(line -> !line.startsWith("## ")).toList();
    }

    private static Set<String> promises() throws IOException {
        Set<String> promises = new TreeSet<>();
        try (Stream<Path> files = Files.walk(MODULE.resolve("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                PROMISE.matcher(Files.readString(file)).results().map(found -> found.group(1))
                        .forEach(promises::add);
            }
        }
        return promises;
    }
}
