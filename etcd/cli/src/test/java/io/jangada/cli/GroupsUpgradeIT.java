// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.Release.THIS_BUILD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts of the library with many groups go from a release to this build: one at a time and back, or all at once. */
@Tag("thorough")
class GroupsUpgradeIT {
    private static final int HOST_COUNT = 3;
    private static final String VOTES_AGAIN = "member has caught up and votes again";

    private final List<String> addresses;
    private final Map<Integer, Process> hosts = new TreeMap<>();
    private int wordCount;
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    GroupsUpgradeIT() throws IOException {
        addresses = FreePorts.reserve(HOST_COUNT).stream().map(port -> "127.0.0.1:" + port)
                .toList();
    }

    @AfterEach
    void kill() throws InterruptedException {
        for (Process host : hosts.values()) {
            host.destroyForcibly().waitFor();
        }
    }

    /* Each host leads a third of the groups. So if the peers of host 2 differ, leaders of both releases repair it. */
    @Test
    void mixedHostsServeBalanceRepairAndSleep() throws Exception {
        Release earlier = Release.last();
        startAll(earlier);

        // Old and new leaders repair a new host, which then rolls back.
        restart(1, THIS_BUILD);
        replaceDisk(2, THIS_BUILD);
        rollBackRepaired(2, earlier);
        restart(3, THIS_BUILD);

        // New hosts repair a new one, which then rolls back.
        restart(2, THIS_BUILD);
        replaceDisk(2, THIS_BUILD);
        rollBackRepaired(2, earlier);
        restart(1, earlier);

        // Old and new leaders repair an old host.
        replaceDisk(2, earlier);
        restart(3, earlier);
    }

    /** 0.3.0 is the first release whose groups sleep. Each of these releases records a repair differently. */
    @ParameterizedTest
    @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0"})
    @Tag("older-upgrades")
    void olderHostsUpgradeWhileAllAreStoppedAndRepairAgain(String name) throws Exception {
        Release earlier = Release.named(name);
        startAll(earlier);
        replaceDisk(2, earlier);

        kill();
        startAll(THIS_BUILD);

        restart(1, THIS_BUILD);
        replaceDisk(2, THIS_BUILD);
    }

    private void startAll(Release release) throws Exception {
        for (int id = 1; id <= HOST_COUNT; id++) {
            start(id, release);
        }
        writeAndSleep();
    }

    /** The host keeps its directory. */
    private void restart(int id, Release release) throws Exception {
        stop(id);
        start(id, release);
        writeAndSleep();
    }

    /* Another repair would hide that the release cannot use the directory. */
    private void rollBackRepaired(int id, Release earlier) throws Exception {
        stop(id);
        String before = Files.readString(log(id));
        assertThat(before).contains(VOTES_AGAIN);
        start(id, earlier);
        writeAndSleep();
        assertThat(Files.readString(log(id)).substring(before.length()))
                .doesNotContain(VOTES_AGAIN);
    }

    /** Stops the host cleanly. The following writes need both other hosts. */
    private void stop(int id) throws Exception {
        Process old = requireNonNull(hosts.remove(id));
        old.getOutputStream().close();
        assertThat(old.waitFor()).isZero();
        write();
    }

    /** The host dies in its sleep, and starts with an empty directory. */
    private void replaceDisk(int id, Release release) throws Exception {
        requireNonNull(hosts.remove(id)).destroyForcibly().waitFor();
        Files.move(folder.resolve("host" + id), folder.resolve("lost after word" + wordCount));
        write();
        start(id, release);
        writeAndSleep();
    }

    private void start(int id, Release release) throws Exception {
        Path classes = Path.of(
                GroupsProgram.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        StringBuilder path = new StringBuilder(classes.toString());
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(
                release.launcher().resolveSibling("../lib"),
                "{jangada-raft,jangada-wal,jangada-network,netty,jctools}*.jar")) {
            jars.forEach(jar -> path.append(File.pathSeparator).append(jar));
        }
        List<String> program = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
                "-Xlog:disable", LoggedProcess.JAVA_OPTIONS, "-XX:+UseSerialGC", "-cp",
                path.toString(), GroupsProgram.class.getName(),
                folder.resolve("host" + id).toString(), Integer.toString(id));
        hosts.put(id, new LoggedProcess(log(id)).pipeOutput()
                .start(program, addresses).process());
    }

    private Path log(int id) {
        return folder.resolve(id + ".log");
    }

    /** Each host writes a word to each group. */
    private void write() {
        for (Process host : hosts.values()) {
            await(host, "word" + ++wordCount, "applied=true");
        }
    }

    private void writeAndSleep() {
        write();
        for (Process host : hosts.values()) {
            await(host, "status", "leaders=" + GroupsProgram.GROUP_COUNT / HOST_COUNT
                    + " leaderless=0 awake=0 abstaining=0 failed=0 voters=[[1, 2, 3]] words=["
                    + wordCount + "]");
        }
    }

    private static void await(Process host, String line, String answer) {
        Polling.until(() -> answer + ", not " + ask(host, line), Polling.PATIENCE,
                () -> ask(host, line).endsWith(answer));
    }

    private static String ask(Process host, String line) {
        try {
            host.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
            return requireNonNull(host.inputReader(StandardCharsets.UTF_8).readLine(),
                    "the host has ended");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
