// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts on systems that differ from the one that runs the tests. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherPlatformTest {
    private final Launcher launcher;

    LauncherPlatformTest(@TempDir Path folder) throws IOException {
        launcher = new Launcher(folder);
    }

    @Test
    void memberStartsOnASystemWithoutTheSignalsOfLinux() {
        Path system = launcher.write("system.bash", """
                OSTYPE=darwin
                trap() { [[ ! $* =~ PWR|STKFLT|RTM ]] && builtin trap "$@"; }
                """);
        assertThat(launcher.with("BASH_ENV", system.toString()).options("etcd"))
                .contains("-Xss512k");
    }

    @Test
    void memberLooksForIdleMonitorsOnlyEveryFiveSeconds() {
        assertThat(launcher.options("etcd")).containsSubsequence("-XX:+UnlockDiagnosticVMOptions",
                "-XX:AsyncDeflationInterval=5000");
    }

    @Test
    void javaIsFoundBehindTheShimOfAVersionManager() throws IOException {
        Path jdk = Files.move(launcher.file("runtime"), launcher.file("a managed jdk"));
        launcher.tool("java", "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\" 2>&1"
                + " | sed 's|java.home = .*|java.home = " + jdk + "|' >&2");
        launcher.with("JAVA_HOME", "").with("THEN", "echo \"runs $0\"");
        assertThat(launcher.run("etcdctl", "version").output())
                .contains("runs " + jdk + "/bin/java");
    }

    /** The JVM's log warns about the sizes of the first row. With those of the last row, the JVM cannot start. */
    @ParameterizedTest
    @CsvSource({"etcdctl get k, -XX:NewSize=64m -XX:MaxNewSize=8m, , [warning]",
        "etcdctl get k, -XX:NewSize=64m -XX:MaxNewSize=8m, -Xlog:gc:file=gc.log, [warning]",
        "etcd --version, -XX:NewSize=64m -XX:MaxNewSize=8m, , [warning]",
        "etcdctl get k, -Xms64m -Xmx32m, , Error occurred"})
    void complaintsOfTheJvmGoToStandardError(String command, String options,
            @Nullable String toolOptions, String complaint) {
        launcher.realJvm();
        Program.Result result = Program.run(
                Map.of("JANGADA_JAVA_OPTS", options, "JAVA_TOOL_OPTIONS",
                        Objects.toString(toolOptions, "")),
                List.of("bash", "-c", "cd \"$0\" && bash bin/" + command + " >out",
                        launcher.file("").toString()));
        assertThat(result.output()).contains(complaint);
        assertThat(launcher.file("out")).isEmptyFile();
    }
}
