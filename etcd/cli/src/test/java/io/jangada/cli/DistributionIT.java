// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the distribution's {@code bin/etcd} with an almost empty environment, as supervisors and test suites run it. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class DistributionIT {
    private final List<LoggedProcess> started = new ArrayList<>();
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @AfterEach
    void killWhatIsLeft() {
        started.forEach(LoggedProcess::close);
    }

    private static Path etcd() {
        return Path.of(Program.path()).resolveSibling("etcd");
    }

    /* The environment may lack even PATH; a shell has a default for it. */
    @ParameterizedTest
    @ValueSource(strings = {"PATH=/usr/bin:/bin", "NOTHING=1"})
    void firstLineOfTheVersionIsThatOfEtcd(String variable) throws Exception {
        String[] pair = variable.split("=", 2);
        List<String> lines = start(etcd(), Map.of(pair[0], pair[1]), "--version").exits(0).lines()
                .toList();
        assertThat(lines.getFirst()).matches("etcd Version: 3\\.7\\.\\d+");
        assertThat(lines.subList(1, lines.size())).allMatch(line -> line.contains(": "));
    }

    @Test
    void versionNamesTheReleaseAndItsCommit() throws Exception {
        String commit = Files.exists(Path.of("../../.git")) ? "[0-9a-f]{8}(-dirty)?" : "unknown";
        assertThat(start(Path.of(Program.path()), Map.of(), "version").exits(0).lines())
                .anyMatch(line -> line.matches("Jangada Version: \\d+\\.\\d+\\.\\d+(-SNAPSHOT)?"))
                .anyMatch(line -> line.matches("Git SHA: " + commit));
    }

    @Test
    void jarsOfAMemberHaveNoS3Client() throws IOException {
        try (var jars = Files.newDirectoryStream(etcd().resolveSibling("../lib"), "*.jar")) {
            for (Path jar : jars) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    assertThat(zip.stream().map(ZipEntry::getName)).as("%s", jar)
                            .noneMatch(name -> name.startsWith("software/amazon/")
                                    || name.startsWith("org/apache/hc/"));
                }
            }
        }
    }

    @Test
    void unknownFlagExitsWithTwoAndUnknownSubcommandWithOne() throws Exception {
        assertThat(start(etcd(), Map.of(), "--nope").awaitExit()).isEqualTo(2);
        assertThat(start(etcd(), Map.of(), "gateway", "start").awaitExit()).isEqualTo(1);
    }

    @Tag("thorough")
    @Test
    void memberServesUntilItIsStopped() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("etcd"), etcd());
        LoggedProcess member = start(link,
                Map.of("ETCD_DATA_DIR", folder.resolve("data").toString(),
                        "JANGADA_JAVA_OPTS",
                        LoggedProcess.JAVA_OPTIONS + " -XX:MaxRAM=768m -XX:ActiveProcessorCount=8"),
                "-listen-client-urls", "http://127.0.0.1:0", "-advertise-client-urls",
                "http://127.0.0.1:1", "-listen-peer-urls=http://127.0.0.1:0",
                "--unsafe-no-fsync", "--warning-apply-duration=1h");
        Process process = member.says(LoggedProcess.READY).process();
        assertThat(process.info().command()).as("the process that was started is the server itself")
                .hasValueSatisfying(command -> assertThat(command).endsWith("/java"));
        Path onLinux = Path.of("/proc/" + process.pid());
        if (Files.exists(onLinux)) {
            assertThat(Files.readString(onLinux.resolve("comm"))).isEqualTo("etcd\n");
            assertThat(Files.readString(onLinux.resolve("cmdline"))).startsWith("etcd\0")
                    .contains("--unsafe-no-fsync").hasSizeLessThan(4096);
        }

        member.signal("STOP");
        member.signal("CONT");
        member.signal("TERM");
        List<JsonObject> log = member.exits(0).lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject()).toList();
        assertThat(log).allSatisfy(line -> {
            assertThat(line.get("ts").getAsString())
                    .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");
            assertThat(line.get("level").getAsString()).isIn("info", "warn");
            assertThat(line.has("caller")).isTrue();
        });
        assertThat(log.stream().filter(line -> line.get("level").getAsString().equals("warn")
                && !line.toString().contains("the disk is slow")))
                .as("the flag that has no effect is logged").hasSize(1)
                .allMatch(line -> line.toString().contains("--unsafe-no-fsync"));
        assertThat(log.stream().filter(line -> line.get("msg").getAsString().equals("sizes")))
                .singleElement().asString().contains("\"memory\":\"768MiB\"", "SerialGC",
                        "\"block-cache\":\"24MiB\"", "\"client-loops\":4");
        assertThat(folder.resolve("data/member")).isDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"simulate", "torture", "conformance", "check-history"})
    void commandOfJangadaProofIsPassedOnToThatProgram(String command) throws Exception {
        Path proof = Files.writeString(folder.resolve("jangada-proof"),
                "#!/bin/sh\nprintf '<%s>' \"$@\"\nexit 3\n");
        assertThat(proof.toFile().setExecutable(true)).isTrue();

        LoggedProcess process = start(Path.of(Program.path()),
                Map.of("PATH", folder + ":/usr/bin:/bin"),
                command, "a b");

        assertThat(process.exits(3)).isEqualTo("<" + command + "><a b>");
    }

    @Tag("thorough")
    @Test
    void archiveContainsTheProgram() throws Exception {
        Program.Result listed = Program.run(Map.of(), List.of("tar", "-tvzf",
                System.getProperty("jangada.archive", "target/jangada-0.8.0-SNAPSHOT.tar.gz")));
        assertThat(listed.exitCode()).as(listed.output()).isZero();
        for (String program : List.of("etcd", "etcdctl", "etcdutl", "jangada")) {
            assertThat(listed.output().lines()).anyMatch(line -> line.startsWith("-rwxr-xr-x")
                    && line.matches(".* jangada-[^/]+/bin/" + program));
        }
        assertThat(listed.output()).contains("/lib/jangada-cli-", "/lib/native/librocksdbjni-",
                "/LICENSE", "/docs/server/running.md").doesNotContain(".aot");
        assertThat(listed.output()).as("what only tests need")
                .doesNotContain("simulation", "checker", "conformance", "proof");
    }

    private LoggedProcess start(Path program, Map<String, String> environment, String... arguments)
            throws IOException {
        var process = new LoggedProcess(folder.resolve("log"));
        started.add(process);
        process.environment().clear();
        process.environment().putAll(environment);
        return process.start(List.of(program.toString()), List.of(arguments));
    }
}
