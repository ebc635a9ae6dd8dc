// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;

/** Counts what the calls of probes and scripts load, with the distribution's launcher and the classes that the build has recorded. */
@Tag("thorough")
@Tag("program")
class ProbeIT {
    /** About a tenth more than a probe loads on JDK 25. */
    private static final int CLASSES_MAX = 4_100;
    /** Classes that do not come from the recording. The JVM generates most of them. */
    private static final int UNRECORDED_MAX = 200;

    private final Path folder;

    ProbeIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void probeLoadsFewClassesAndNearlyAllAreRecorded() throws Exception {
        try (var server = new ServerHere(folder.resolve("data"))) {
            for (String call : List.of("endpoint health", "put k v", "get k")) {
                List<String> log = classLog(server, call);
                List<String> classes = log.stream().filter(line -> line.contains(" source: "))
                        .toList();

                assertThat(classes).as(call).hasSizeLessThan(CLASSES_MAX)
                        .noneMatch(line -> line.contains("picocli.CommandLine$Model"))
                        .noneMatch(line -> line.contains("sun.security.ssl.SSLEngineImpl"));
                assertThat(classes).as(call).filteredOn(line -> !line.contains("shared objects"))
                        .hasSizeLessThan(UNRECORDED_MAX);
                assertThat(log).as(call).filteredOn(line -> line.contains(" Initializing 'java/"))
                        .isNotEmpty().noneMatch(line -> line.contains("'java/math/BigDecimal'"));
            }
        }
    }

    @Test
    void healthyEndpointNeedsNoChannel() throws Exception {
        try (var server = new ServerHere(folder.resolve("data"))) {
            assertThat(classLog(server, "endpoint health"))
                    .anyMatch(line -> line.contains("client.SmallConnection source: shared"))
                    .noneMatch(line -> line.contains("Initializing 'io/netty/"));
        }
    }

    /* picocli builds each command that an argument names, so the probe's jars must do for all of them. */
    @Test
    void unusualCallWorksWithTheJarsOfAProbe() {
        var args = new ArrayList<>(List.of("get", "--help"));
        Tool.JANGADA.commands().forEach(type -> args.add(type.getAnnotation(Command.class).name()));
        String[] words = args.toArray(new String[0]);

        assertThat(Program.jangada(words)).isEqualTo(Program.here(words));
    }

    private List<String> classLog(ServerHere server, String call) throws IOException {
        Path log = folder.resolve(call.replace(' ', '-'));
        var command = new ArrayList<>(List.of(Program.path(), "etcdctl", "--command-timeout=60s",
                "--endpoints", server.endpoint()));
        command.addAll(List.of(call.split(" ")));
        Program.Result result = Program
                .run(Map.of("JANGADA_JAVA_OPTS", "-Xlog:class+load,class+init:file=" + log),
                        command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.readAllLines(log);
    }
}
