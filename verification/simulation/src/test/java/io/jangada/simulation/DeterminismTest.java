// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A seed gives the same run each time. That includes another JVM, in which the heap, hash codes and the order of sets differ. */
@Tag("thorough")
@Tag("seeds")
class DeterminismTest {
    private static final int SEEDS = 6;
    private static final List<String> FIRST_RUNS = TraceHashes.lines(SEEDS);

    @Test
    void theSameSeedDoesTheSameAgain() {
        assertThat(TraceHashes.lines(SEEDS)).isEqualTo(FIRST_RUNS);
    }

    @Test
    void differentSeedsGiveDifferentRuns() {
        assertThat(FIRST_RUNS).extracting(line -> line.substring(line.indexOf(' ')))
                .doesNotHaveDuplicates();
    }

    @Test
    void theSameSeedDoesTheSameInAnotherProcess(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp",
                System.getProperty("java.class.path"), TraceHashes.class.getName(),
                Integer.toString(SEEDS))
                .redirectError(directory.resolve("log").toFile())
                .redirectOutput(output.toFile()).start();
        try {
            assertThat(java.waitFor()).isZero();
        } finally {
            java.destroyForcibly();
        }
        List<String> there = Files.readAllLines(output, StandardCharsets.UTF_8);
        assertThat(there).isEqualTo(FIRST_RUNS);
    }
}
