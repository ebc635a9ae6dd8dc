// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CallsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** SOFAJRaft may lose its leader on a busy machine. */
    @Test
    @Tag("thorough")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void everyOperationHasRightResultsAndItsRows(@TempDir Path directory) {
        int code = run("--without-jraft", "--rounds=1", "--warm-up=0", "--window=0",
                "--directory=" + directory);

        assertThat(code).as(err.toString()).isZero();
        for (Case.Operation operation : Case.Operation.values()) {
            assertThat(out.toString().lines())
                    .filteredOn(line -> line.startsWith("| " + operation.title() + " |"))
                    .hasSize(operation.isAboutSnapshots() ? 2 : 4);
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void runWithoutRoundsIsRefused() {
        assertThat(run("--rounds=0")).isEqualTo(2);
        assertThat(err.toString()).startsWith("--rounds must be at least 1");
    }

    private int run(String... arguments) {
        return Calls.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(arguments);
    }
}
