// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class GroupsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void systemAboveALimitIsKilledAndSkipsLargerNumbers(@TempDir Path directory) {
        int code = run("--systems=jangada", "--groups=3,2", "--threads-max=1",
                "--directory=" + directory);

        assertThat(code).isEqualTo(1);
        assertThat(out.toString())
                .contains("jangada, 2 groups", "gave up: a host had more than 1 threads")
                .doesNotContain("3 groups");
        assertThat(ProcessHandle.current().children()).isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void oneGroupIsRefused() {
        assertThat(run("--groups=1")).isEqualTo(2);
        assertThat(err.toString()).startsWith("--groups is 1, but must be at least 2");
    }

    @Test
    void totalWeighsProcessorTimeByWrites() {
        assertThat(Window.total(List.of(new Window(300, 10), new Window(100, 30))))
                .isEqualTo(new Window(200, 15));
    }

    private int run(String... arguments) {
        return Groups.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(arguments);
    }
}
