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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tool as a user runs it: a correct cluster passes, and a faulty one is detected. */
@Tag("thorough")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class TortureIT {
    private static final long SECONDS_MAX = 330;

    private record Ended(int code, String output) {}

    /** With this seed, all three kinds of faults start within 4 s, however long the members need to recover. */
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

    /** When a member starts for the second time, the test copies its data. At each later start, the copy replaces the data. */
    @Test
    void membersThatLoseDataAreDetected(@TempDir Path folder) throws Exception {
        Path server = Files.writeString(folder.resolve("forgetful"), """
                #!/usr/bin/env bash
                set -eu
                for ((i = 1; i < $#; i++)); do
                  if [ "${!i}" = --data-dir ]; then next=$((i + 1)); data=${!next}; fi
                done
                if [ -e "$data.old" ]; then
                  rm -rf "$data"
                  cp -a "$data.old" "$data"
                elif [ -e "$data" ]; then
                  cp -a "$data" "$data.old"
                fi
                exec "%s" server "$@"
                """.formatted(System.getProperty("jangada.server")));
        Files.setPosixFilePermissions(server, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path picture = folder.resolve("picture.html");
        Ended ended = killAll(folder.resolve("short"), server, "30s", picture);
        // Only the second kill loses data. On a busy machine, the members may need the whole run to recover from the first.
        if (ended.output.contains(" kill-all 1\n")) {
            ended = killAll(folder.resolve("long"), server, "120s", picture);
        }
        assertThat(ended.output).contains("violated: ");
        assertThat(ended.code).as(ended.output).isEqualTo(1);
        assertThat(picture).content().contains("<html");
    }

    private static Ended killAll(Path folder, Path server, String time, Path picture)
            throws IOException, InterruptedException {
        return torture(Files.createDirectory(folder), "--server", server.toString(), "--faults",
                "kill-all", "--seed", "2", "--time", time, "--html", picture.toString());
    }

    @Test
    void clusterThatCannotStartIsReported(@TempDir Path folder) throws Exception {
        assertThat(torture(folder, "--server", "/bin/false", "--time", "1s").code).isEqualTo(2);
        assertThat(Proof.run("torture", "--faults", "flood")).isEqualTo(2);
        assertThat(Proof.run("torture", "--flood")).isEqualTo(2);
    }

    /** The run takes longer than {@link Program} waits. */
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
        if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
            process.destroy();
            throw new AssertionError("still runs: " + Files.readString(output));
        }
        return new Ended(process.exitValue(), Files.readString(output));
    }
}
