// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A command that has ended.
 *
 * @param output its standard output and standard error
 */
record Ran(int exitCode, String output) {
    /** Runs {@code command} in {@code folder}. The programs in {@code folder/stubs} come first on its PATH. */
    static Ran in(Path folder, List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("output", "");
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile())
                .redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().merge("PATH", folder.resolve("stubs").toString(),
                (path, stubs) -> stubs + ":" + path);
        // Inside a hook of git, these variables would lead to the real repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        Process process = builder.start();
        try {
            return new Ran(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }

    /** Writes a shell script that stands in for a program. */
    static void stub(Path file, String script) throws IOException {
        Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** The output of a command that must have succeeded. */
    String success() {
        assertThat(exitCode).as(output).isZero();
        return output;
    }
}
