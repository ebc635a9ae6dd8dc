// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ReloadedFilesTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mkfifo")
    void pipeIsReadOnlyOnce(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        Path file = Files.writeString(folder.resolve("file"), "old");
        run("mkfifo", pipe.toString());
        var files = new ReloadedFiles<>(List.of(file, pipe), new AtomicInteger()::incrementAndGet);

        run("touch", "-t", "200001010000", pipe.toString());
        assertThat(files.check(() -> {}, _ -> {})).isEmpty();
        Files.writeString(file, "renewed");

        assertThat(files.check(() -> {}, _ -> {}).orElseThrow()).startsWith(pipe + " is a pipe");
        assertThat(files.latest()).isOne();
    }

    private static void run(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }
}
