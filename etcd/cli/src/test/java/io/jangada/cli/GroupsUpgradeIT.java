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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Hosts of the library with many groups go from a release to this build and back, one after the other. */
@Tag("thorough")
class GroupsUpgradeIT {
    private static final int HOST_COUNT = 3;
    private static final String VOTES_AGAIN = "member has caught up and votes again";

    private final List<String> addresses = new ArrayList<>();
    private final Map<Integer, Process> hosts = new TreeMap<>();
    private int wordCount;
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @AfterEach
    void kill() throws InterruptedException {
        for (Process host : hosts.values()) {
            host.destroyForcibly().waitFor();
        }
    }

    @Test
    void mixedHostsServeBalanceRepairAndSleep() throws Exception {
        repairAndRollBack(Release.last());
    }

    /** That release does not bind a repaired member to its new log. */
    @Test
    @Tag("older-upgrades")
    void hostsMixWithTheLastReleaseWithoutBindings() throws Exception {
        repairAndRollBack(Release.named("0.5.0"));
    }

    /* Each host leads a third of the groups. So if the peers of host 2 differ, leaders of both releases repair it. */
    private void repairAndRollBack(Release earlier) throws Exception {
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

    /** That release asks its peers which groups a lost disk had. */
    @Test
    @Tag("older-upgrades")
    void hostsMixWithTheFirstReleaseOfVersionFour() throws Exception {
        upgradeAndGoBack(Release.withVersion(4));
    }

    /** That release does not know the limits of sessions in the log and in the table (ADR 28). */
    @Test
    @Tag("older-upgrades")
    void hostsMixWithTheFirstReleaseWhoseGroupsSleep() throws Exception {
        upgradeAndGoBack(Release.withVersion(3));
    }

    private void upgradeAndGoBack(Release earlier) throws Exception {
        startAll(earlier);
        for (Release next : List.of(THIS_BUILD, earlier)) {
            restart(1, next);
            replaceDisk(2, next);
            restart(3, next);
        }
    }

    private void startAll(Release earlier) throws Exception {
        FreePorts.reserve(HOST_COUNT).forEach(port -> addresses.add("127.0.0.1:" + port));
        for (int id = 1; id <= HOST_COUNT; id++) {
            start(id, earlier);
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
