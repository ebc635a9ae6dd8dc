// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the {@link ModestClient} in its own JVM, so that the garbage collections of the heavy clients do not count as its latency. */
final class ModestProcess implements AutoCloseable {

    private final LoggedProcess process;

    ModestProcess(Path folder) {
        process = new LoggedProcess(folder.resolve("modest.log"));
    }

    /** Starts the client, and waits until it has its lock. */
    void start(LimitedCluster cluster, long ttlSeconds) throws IOException {
        Identity identity = cluster.identity("modest");
        List<String> java = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx64m",
                "-XX:+UseSerialGC",
                LoggedProcess.JAVA_OPTIONS, "-cp", System.getProperty("java.class.path"),
                ModestClient.class.getName());
        process.start(java,
                List.of(identity.caFile().toString(), identity.certificateFile().toString(),
                        identity.keyFile().toString(),
                        cluster.members().get(0).urls().endpoint(),
                        cluster.members().get(1).urls().endpoint(), Long.toString(ttlSeconds)))
                .says(ModestClient.READY);
    }

    Duration cpuTime() {
        return process.process().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Lets the client wait for its last event, and returns its report. */
    Outcome.Modest finish() throws IOException {
        process.process().getOutputStream().close();
        return parse(process.awaitExit(), process.output());
    }

    static Outcome.Modest parse(int exitCode, String output) {
        List<String> failures = new ArrayList<>(textsAfter(ModestClient.FAILURE, output).toList());
        if (exitCode != 0) {
            failures.add("the modest client exited with code " + exitCode);
        }
        long[] nanos = Stream
                .of(textsAfter(ModestClient.LATENCY, output).findFirst().orElse("0 0 0").split(" "))
                .mapToLong(Long::parseLong).toArray();
        return new Outcome.Modest(nanos[0], nanos[1], nanos[2], failures);
    }

    private static Stream<String> textsAfter(String mark, String output) {
        return output.lines().filter(line -> line.contains(mark))
                .map(line -> line.substring(line.indexOf(mark) + mark.length()));
    }

    @Override
    public void close() {
        process.close();
    }
}
