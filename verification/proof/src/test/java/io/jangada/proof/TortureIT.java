// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tool as a user runs it: a correct cluster passes, and a faulty one is detected. */
@Tag("thorough")
class TortureIT {
    private record Ended(int code, String output) {}

    /** The run lasts until each kind of fault has happened, however slow the machine is. */
    @Test
    void threeMembersPassUnderFaults(@TempDir Path folder) throws Exception {
        Path history = folder.resolve("history.jsonl");
        Ended ended = torture(folder, "--faults", "kill,pause,partition", "--seed", "53", "--time",
                "20s", "--history", history.toString());
        assertThat(ended.output).contains("seed 53\n").contains("begin kill ")
                .contains("begin pause ").contains("begin cut: ").contains("passed: ");
        assertThat(ended.code).as(ended.output).isZero();
        assertThat(Proof.run("check-history", history.toString())).isZero();
    }

    /** The server deletes its data at each start. The kill comes after a write, although the run's time is over by then. */
    @Test
    void membersThatLoseDataAreDetected(@TempDir Path folder) throws Exception {
        Path server = Files.writeString(folder.resolve("forgetful"), """
                #!/usr/bin/env bash
                set -eu
                for ((i = 1; i < $#; i++)); do
                  if [ "${!i}" = --data-dir ]; then next=$((i + 1)); rm -rf "${!next}"; fi
                done
                exec "%s" server "$@"
                """.formatted(System.getProperty("jangada.server")));
        Files.setPosixFilePermissions(server, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path picture = folder.resolve("picture.html");
        Ended ended = torture(folder, "--server", server.toString(), "--members", "1", "--faults",
                "kill-all", "--seed", "2", "--time", "1s", "--html", picture.toString());
        assertThat(ended.output).contains(" kill-all 1\n", "violated: ");
        assertThat(ended.code).as(ended.output).isEqualTo(1);
        assertThat(picture).content().contains("<html");
    }

    @Test
    void clusterThatCannotStartIsReported(@TempDir Path folder) throws Exception {
        Ended ended = torture(folder, "--server", "/bin/false", "--time", "1s");
        assertThat(ended.output).contains("exited before the first fault");
        assertThat(ended.code).isEqualTo(2);
        assertThat(Proof.run("torture", "--faults", "flood")).isEqualTo(2);
        assertThat(Proof.run("torture", "--flood")).isEqualTo(2);
    }

    private static Ended torture(Path folder, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(ProofDistributionIT.program(), "torture", "--dir",
                        folder.resolve("cluster").toString(), "--rate", "100"));
        command.addAll(List.of(options));
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .putAll(Map.of("JANGADA_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1"));
        Process process = builder.start();
        try {
            return new Ended(process.waitFor(), Files.readString(output));
        } catch (InterruptedException timedOut) {
            process.destroy();
            throw new AssertionError("still runs: " + Files.readString(output), timedOut);
        }
    }
}
