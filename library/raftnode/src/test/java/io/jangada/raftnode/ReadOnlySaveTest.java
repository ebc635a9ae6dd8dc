// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Root may write to any file. So the scenario runs in its own process, where root has no capabilities. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class ReadOnlySaveTest {
    @Test
    void readOnlyFileFailsOnlyTheSave(@TempDir Path home) throws Exception {
        List<String> command = new ArrayList<>();
        if (Files.getAttribute(home, "unix:uid").equals(0)) {
            assumeTrue(Files.exists(Path.of("/usr/bin/setpriv")), "needs setpriv");
            command.addAll(
                    List.of("/usr/bin/setpriv", "--bounding-set", "-all", "--inh-caps", "-all"));
        }
        command.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp",
                System.getProperty("java.class.path"), Scenario.class.getName(), home.toString()));

        Process scenario = new ProcessBuilder(command).redirectErrorStream(true).start();

        String output = new String(scenario.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(!output.contains("Could not find or load main class"),
                "needs a checkout that root can read without capabilities");
        assertThat(scenario.waitFor()).as(output).isZero();
    }

    static final class Scenario {
        private Scenario() {}

        public static void main(String[] arguments) throws IOException {
            try (var group = new DirectoryGroup(Path.of(arguments[0]), 1, FileDisk::new)) {
                Peer only = group.leader();
                group.write("a");
                only.state.afterSave = directory -> {
                    Path folder = Files.createDirectory(directory.resolve("tables"));
                    assertThat(Files.writeString(folder.resolve("first"), "row").toFile()
                            .setReadOnly()).isTrue();
                    assertThat(folder.toFile().setReadOnly()).isTrue();
                };

                assertThatThrownBy(only::save)
                        .hasMessageContaining("read-only file \"tables/first\"");

                assertThat(only.problems(GroupProblem.SAVE_FAILED)).contains("make it writable");
                group.write("b");
                assertThat(only.saves()).as("the refused save is deleted").hasSize(1);
            }
        }
    }
}
