// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.benchmarks.servers.Certificates;
import io.jangada.benchmarks.servers.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs one server's commands, one at a time.
 *
 * @param output a file that each command overwrites
 */
record Tools(Program program, Certificates tls, Path output) {
    /** The fields cutime and cstime of {@code /proc/self/stat}, counted from the state, which follows the name. */
    private static final int CHILDREN_FIELD = 13;
    private static final long TICK_MICROS = 10_000;

    /** Returns the standard output. Throws unless the command succeeds. */
    String etcdctl(List<String> endpoints, String... words)
            throws IOException, InterruptedException {
        return run(List.of(program.tool("etcdctl"), List.of(words),
                List.of("--endpoints=" + String.join(",", endpoints)), tls.clientFlags()));
    }

    void restore(Path snapshot, List<String> flags) throws IOException, InterruptedException {
        run(List.of(program.tool("etcdutl"), List.of("snapshot", "restore", snapshot.toString()),
                flags));
    }

    String run(List<List<String>> words) throws IOException, InterruptedException {
        Path errors = output.resolveSibling("errors");
        Process process = new ProcessBuilder(words.stream().flatMap(List::stream).toList())
                .redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(words.getFirst() + " exited with " + process.exitValue()
                        + ": " + Files.readString(errors) + Files.readString(output));
            }
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    /** The CPU time of all child processes that have exited, with their own children. */
    static long exitedMicros() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return TICK_MICROS * (Long.parseLong(fields[CHILDREN_FIELD])
                + Long.parseLong(fields[CHILDREN_FIELD + 1]));
    }
}
