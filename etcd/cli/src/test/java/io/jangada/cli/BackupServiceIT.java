// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a service manager and Prometheus see of {@code backup run}. After its first round, only a signal starts another one. */
@Tag("thorough")
@Tag("backups")
class BackupServiceIT {
    private static final String NOT_STORED = "jangada: stopped, but could not store the latest revisions";

    @TempDir
    Path folder;

    private LoggedProcess start(String endpoint, String... flags) throws IOException {
        return new LoggedProcess(folder.resolve("backup.log")).start(
                List.of(Program.path(), "backup", "run",
                        Files.createDirectories(folder.resolve("dest")).toString(),
                        "--max-lag=2h",
                        "--endpoints=" + endpoint, "--command-timeout=60s", "--dial-timeout=60s"),
                List.of(flags));
    }

    @Test
    void aSignalStoresTheLastWritesAndExitsWithZero() throws Exception {
        String address = "127.0.0.1:" + FreePorts.reserve(1).getFirst();
        long startSeconds = Instant.now().getEpochSecond();
        try (ServerHere server = new ServerHere(folder);
                LoggedProcess backup = start(server.endpoint(), "--metrics-address=" + address)) {
            backup.says("saved a snapshot");
            server.output("put", "last", "write");
            assertThat(metric(address, "restorable_revision")).isEqualTo(1);
            for (String name : List.of("restorable", "segment", "snapshot")) {
                assertThat(metric(address, name + "_timestamp_seconds")).as(name)
                        .isBetween(startSeconds, Instant.now().getEpochSecond());
            }

            assertThat(backup.stop()).as(backup::output).isZero();
        }
        assertThat(Program.here("backup", "verify", folder.resolve("dest").toString()).output())
                .contains("ends at revision 2");
    }

    private static long metric(String address, String name) throws IOException {
        Properties samples = new Properties();
        try (InputStream in = URI.create("http://" + address + "/metrics").toURL().openStream()) {
            samples.load(in);
        }
        return (long) Double.parseDouble(samples.getProperty("jangada_backup_" + name));
    }

    @Test
    void aSignalWithoutTheDestinationExitsWithOne() throws Exception {
        try (ServerHere server = new ServerHere(folder);
                LoggedProcess backup = start(server.endpoint())) {
            backup.says("saved a snapshot");
            Files.move(folder.resolve("dest"), folder.resolve("unmounted"));

            backup.signal("TERM");

            assertThat(backup.exits(1)).contains(NOT_STORED);
        }
    }

    @Test
    void aSignalWithoutTheClusterExitsWithOneAndThePortHasLimits() throws Exception {
        List<Integer> ports = FreePorts.reserve(2);
        try (LoggedProcess backup = start("127.0.0.1:" + ports.getFirst(), "--dial-timeout=1s",
                "--command-timeout=1s",
                "--metrics-address=127.0.0.1:" + ports.getLast())) {
            backup.says("trying again");
            assertThat(metric("127.0.0.1:" + ports.getLast(), "failures_total")).isPositive();
            assertThat(answeredOf(65, ports.getLast())).isBetween(1, 64);

            backup.signal("TERM");

            assertThat(backup.exits(1)).contains(NOT_STORED);
        }
    }

    /** Keeps {@code count} connections open, and counts those that get a response. */
    private static int answeredOf(int count, int port) throws IOException {
        if (count == 0) {
            return 0;
        }
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n"
                    .getBytes(StandardCharsets.UTF_8));
            return client.getInputStream().read() < 0 ? 0 : 1 + answeredOf(count - 1, port);
        } catch (SocketException _) {
            return 0;
        }
    }
}
