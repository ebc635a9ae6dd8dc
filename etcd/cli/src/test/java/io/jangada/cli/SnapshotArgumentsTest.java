// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the commands for snapshot files say about a directory or a pipe. */
class SnapshotArgumentsTest {
    @ParameterizedTest
    @ValueSource(strings = {"snapshot status", "snapshot verify", "snapshot restore", "hashkv"})
    void directoryIsRefusedWithTheWayToItsSnapshot(String command, @TempDir Path folder)
            throws IOException {
        Path ours = folder.resolve("ours");
        Files.createDirectories(ours.resolve("member/db"));
        for (String part : List.of("", "member", "member/db", "member/snap/db")) {
            assertThat(refusal(command, ours.resolve(part)))
                    .contains("jangada snapshot save --data-dir " + ours + " FILE");
        }
        assertThat(refusal(command, ours.resolve("backup"))).contains("there is no file");

        Path database = Files.createFile(
                Files.createDirectories(folder.resolve("etcd/member/snap")).resolve("db"));
        assertThat(refusal(command, folder.resolve("etcd"))).contains(database.toString());
        assertThat(refusal(command, folder)).contains("is a directory, not a snapshot file");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mkfifo")
    void pipeIsNotTakenForATruncatedSnapshot(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

        for (String command : List.of("snapshot status", "snapshot verify", "hashkv",
                "snapshot restore --data-dir=" + folder.resolve("new"))) {
            assertThat(refusal(command, pipe)).contains("is a pipe", "regular file");
        }
    }

    private static String refusal(String command, Path path) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.add(path.toString());
        Program.Result result = Program.here(arguments.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        return result.output();
    }
}
