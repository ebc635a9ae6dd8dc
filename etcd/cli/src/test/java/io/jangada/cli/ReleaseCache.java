// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The distributions of earlier commits, which {@code verification/build-release} builds and keeps. Immutable.
 *
 * @param checkout the clone that has the commits
 * @param folder where the script keeps the distributions; empty for its default
 * @param environment more variables for the script
 */
record ReleaseCache(Path checkout, String folder, Map<String, String> environment) {

    private static final Path SCRIPT = Path.of("../../verification/build-release").toAbsolutePath();
    /** Ends a build that hangs. The first build on a machine also downloads the libraries. */
    private static final Duration TIME_MAX = Duration.ofMinutes(20);

    ReleaseCache {
        environment = Map.copyOf(environment);
    }

    /**
     * The folder with {@code bin} and {@code lib} of {@code commit}. If another process is building it, waits for that build.
     *
     * @throws IOException if the clone lacks the commit, or the build fails
     */
    Path distribution(String commit) throws IOException, InterruptedException {
        Path output = Files.createTempFile("build-release", ".log");
        ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString(), commit, folder)
                .directory(checkout.toFile()).redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            if (!process.waitFor(TIME_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("the build of release " + commit + " did not end in "
                        + TIME_MAX.toMinutes() + " minutes:\n" + Files.readString(output));
            }
            if (process.exitValue() != 0) {
                throw new IOException(Files.readString(output));
            }
            return Path.of(Files.readAllLines(output).getLast());
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Files.delete(output);
        }
    }
}
