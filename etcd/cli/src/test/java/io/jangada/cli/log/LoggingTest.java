// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.LogRotation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggingTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @AfterEach
    void toStandardErrorAgain() {
        Logging.configure("error", "console");
    }

    @Test
    void eachOutputGetsAllLinesOfTheLevel() throws Exception {
        Path one = folder.resolve("one.log");
        Path other = Files.writeString(folder.resolve("other.log"), "kept\n");
        Logging.configure("warn", "json", List.of(one.toString(), other.toString()));
        LoggerFactory.getLogger(LoggingTest.class).info("not this");
        LoggerFactory.getLogger(LoggingTest.class).warn("\"this\"");
        assertThat(Files.readAllLines(flushed(one))).hasSize(1).allMatch(
                line -> line.startsWith("{\"level\":\"warn\",\"ts\":\"")
                        && line.endsWith(
                                "\"caller\":\"log/LoggingTest\",\"msg\":\"\\\"this\\\"\"}"));
        assertThat(Files.readAllLines(other)).hasSize(2).startsWith("kept");
    }

    /** As in etcd's logger: values that differ between lines are fields, not parts of the message. */
    @Test
    void detailsAreJsonFields() throws Exception {
        Path json = folder.resolve("json.log");
        Logging.configure("info", "json", List.of(json.toString()));
        Logger logger = LoggerFactory.getLogger(LoggingTest.class);
        logger.info("3 of {} are there took={}ms index={} reason=\"{}\" last={}", 5, 30, 7L,
                "no \"way\"", true, new IOException("x"));
        logger.atWarn().addKeyValue("time spent", "2s").log("request stats");
        System.getLogger("io.jangada.Some").log(System.Logger.Level.INFO,
                "it''s sent to={1} bytes={0}", 1_234_567, "m");
        System.getLogger("io.jangada.Some").log(System.Logger.Level.INFO,
                () -> "lost peer=1f byte=7 reason=\"no way\"");
        assertThat(Files.readAllLines(flushed(json)).stream()
                .map(line -> line.replaceAll("\"ts\":\"[^\"]*\",", ""))).containsExactly(
                        "{\"level\":\"info\",\"caller\":\"log/LoggingTest\",\"msg\":\"3 of 5 are"
                                + " there\",\"took\":\"30ms\",\"index\":7,\"reason\":\"no \\\"way"
                                + "\\\"\",\"last\":true,\"error\":\"java.io.IOException: x\"}",
                        "{\"level\":\"warn\",\"caller\":\"log/LoggingTest\",\"msg\":\"request stats"
                                + "\",\"time spent\":\"2s\"}",
                        "{\"level\":\"info\",\"caller\":\"jangada/Some\",\"msg\":\"it's sent\","
                                + "\"to\":\"m\",\"bytes\":1234567}",
                        "{\"level\":\"info\",\"caller\":\"jangada/Some\",\"msg\":\"lost\","
                                + "\"peer\":\"1f\",\"byte\":7,\"reason\":\"no way\"}");
        Path console = folder.resolve("console.log");
        Logging.configure("info", "console", List.of(console.toString()));
        logger.info("done index={} by={}", 7, "m");
        logger.info("done");
        assertThat(
                Files.readAllLines(flushed(console)).stream().map(line -> line.split("\t", 2)[1]))
                .containsExactly("info\tlog/LoggingTest\tdone\t{\"index\": 7, \"by\": \"m\"}",
                        "info\tlog/LoggingTest\tdone");
    }

    @Test
    void debugLevelShowsNoSecrets() throws Exception {
        Path log = folder.resolve("log");
        Logging.configure("debug", "json", List.of(log.toString()));

        for (String library : List.of("io.grpc.netty.NettyClientHandler",
                "org.apache.hc.client5.http.wire", "software.amazon.awssdk.request")) {
            LoggerFactory.getLogger(library).debug("sending a secret");
        }
        LoggerFactory.getLogger(LoggingTest.class).debug("dialing {} proxy={}",
                "http://u:secret@a", "http://u:secret@b");

        assertThat(Files.readAllLines(flushed(log))).singleElement().asString()
                .endsWith("\"dialing http://u:***@a\",\"proxy\":\"http://u:***@b\"}");
    }

    @Test
    void aDeniedFileIsLoggedWithItsOwner() throws Exception {
        Path log = folder.resolve("log");
        Logging.configure("warn", "json", List.of(log.toString()));

        LoggerFactory.getLogger(LoggingTest.class).warn("not written",
                new AccessDeniedException(folder + "/file"));

        assertThat(Files.readString(flushed(log))).doesNotContain("Exception")
                .contains("belongs to user " + Files.getOwner(folder).getName(), "SELinux");
    }

    @Test
    void aNameIsTextInTheMessageAndInAFieldOfBothFormats() throws Exception {
        String name = "a\u001b[31m\nb" + Character.toString(0x9b);
        for (String format : List.of("console", "json")) {
            Path file = folder.resolve(format);
            Logging.configure("info", format, List.of(file.toString()));

            LoggerFactory.getLogger(LoggingTest.class).info("met {} user={}", name, name);

            assertThat(Files.readAllLines(flushed(file))).singleElement().asString()
                    .containsSubsequence(
                            "met a\\u001b[31m\\nb\\u009b", "\"a\\u001b[31m\\nb\\u009b\"");
        }
    }

    @Test
    void fullFileIsReplacedByANewOne() throws Exception {
        Path active = folder.resolve("jangada.log");
        Logging.configure("info", "console", List.of(active.toString()),
                new LogRotation(1, 0, 0, false, false));
        String filler = "x".repeat(100_000);
        for (int i = 0; i < 30; i++) {
            LoggerFactory.getLogger(LoggingTest.class).info("line {} {}", i, filler);
            Logging.flush(PATIENCE);
        }
        List<String> lines = new ArrayList<>();
        try (var files = Files.list(folder)) {
            List<Path> inOrder = files.sorted().toList();
            assertThat(inOrder).hasSize(3).endsWith(active);
            for (Path file : inOrder) {
                assertThat(Files.size(file)).isLessThan((1 << 20) + 101_000);
                lines.addAll(Files.readAllLines(file));
            }
        }
        assertThat(lines).hasSize(30);
        for (int i = 0; i < 30; i++) {
            assertThat(lines.get(i)).contains("line " + i + " x");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs links")
    void rotatesTheFileThatALinkLeadsTo() throws Exception {
        Path full = Files.write(Files.createDirectory(folder.resolve("volume")).resolve("a.log"),
                new byte[1 << 20]);
        Path link = Files.createSymbolicLink(folder.resolve("link.log"), full);
        Logging.configure("info", "console", List.of(link.toString()),
                new LogRotation(1, 0, 0, false, false));

        LoggerFactory.getLogger(LoggingTest.class).info("next");

        assertThat(Files.size(flushed(full))).isBetween(1L, 1_000L);
        assertThat(link).isSymbolicLink();
    }

    @Test
    void fileOutputPrintsNothingToTheTerminal() {
        PrintStream out = System.out;
        PrintStream err = System.err;
        var printed = new ByteArrayOutputStream();
        var recorder = new PrintStream(printed, true, StandardCharsets.UTF_8);
        System.setOut(recorder);
        System.setErr(recorder);
        try {
            Logging.configure("info", "console", List.of(folder.resolve("a.log").toString()),
                    new LogRotation(1, 0, 0, false, false));
            LoggerFactory.getLogger(LoggingTest.class).info("to the file");
            Logging.flush(PATIENCE);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void fileThatIsFullAtTheStartIsRotatedFirst() throws Exception {
        Path active = folder.resolve("jangada.log");
        Files.write(active, new byte[1 << 20]);
        Logging.configure("info", "console", List.of(active.toString()),
                new LogRotation(1, 0, 0, false, false));
        LoggerFactory.getLogger(LoggingTest.class).info("the first");
        assertThat(Files.readString(flushed(active))).contains("the first").hasLineCount(1);
        assertThat(folder.toFile().list()).hasSize(2);
    }

    @Test
    void unwritableFileIsRefused() {
        String path = folder.toString();
        assertThatThrownBy(() -> Logging.configure("info", "json", List.of("stderr", path)))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining(path);
    }

    private static Path flushed(Path file) {
        Logging.flush(PATIENCE);
        return file;
    }

    @Test
    void levelNeverFallsWhileTheLogIsConfiguredAgain() {
        Logging.configure("error", "console");
        var logger = LoggerFactory.getLogger("io.netty.buffer");
        var configuring = CompletableFuture.runAsync(() -> IntStream.range(0, 2_000)
                .forEach(_ -> Logging.configure("error", "console")));
        boolean hasFallen = false;
        while (!configuring.isDone()) {
            hasFallen |= logger.isDebugEnabled();
        }
        configuring.join();
        assertThat(hasFallen).isFalse();
    }
}
