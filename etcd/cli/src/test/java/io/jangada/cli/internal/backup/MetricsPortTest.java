// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.run.BackupSettings;
import io.jangada.backup.run.BackupStatus;
import io.jangada.harness.FreePorts;
import io.jangada.toolclient.output.CommandFailure;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsPortTest {
    private final PrometheusRegistry registry = new BackupMetrics(new BackupStatus(),
            new BackupSettings(Duration.ofMillis(2500), Duration.ofHours(1), Duration.ofDays(1),
                    Path.of(""), InstantSource.system()))
            .registry();
    private final int number = FreePorts.reserve(1).getFirst();
    private final String address = "127.0.0.1:" + number;
    private final MetricsPort port = new MetricsPort(address, registry);

    MetricsPortTest() throws IOException {}

    @AfterEach
    void close() {
        port.close();
    }

    private HttpURLConnection request(String method, String path) throws IOException {
        var request = (HttpURLConnection) URI.create("http://" + address + path).toURL()
                .openConnection();
        request.setRequestMethod(method);
        return request;
    }

    @Test
    void aNewBackupShowsZeroesWhileAnotherClientStalls() throws IOException {
        try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), number)) {
            stalled.getOutputStream().write("GET /met".getBytes(StandardCharsets.UTF_8));

            HttpURLConnection scrape = request("GET", "/metrics");

            assertThat(scrape.getContentType()).startsWith("text/plain; version=0.0.4");
            assertThat(scrape.getInputStream()).asString(StandardCharsets.UTF_8).contains(
                    "jangada_backup_restorable_timestamp_seconds 0.0",
                    "jangada_backup_failures_total 0.0",
                    "jangada_backup_max_lag_seconds 2.5",
                    "jangada_backup_snapshot_interval_seconds 3600.0");
        }
    }

    @Test
    void otherPathsAndMethodsAreRefused() throws IOException {
        assertThat(request("GET", "/health").getResponseCode()).isEqualTo(404);
        assertThat(request("DELETE", "/metrics").getResponseCode()).isEqualTo(405);
    }

    @Test
    void aTakenPortIsRefusedByName() {
        assertThatThrownBy(() -> new MetricsPort(address, registry))
                .isInstanceOf(CommandFailure.class)
                .hasMessageStartingWith("cannot listen at --metrics-address \"" + address + "\": ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2382", "localhost", "localhost:0", "localhost:65536", "localhost:x",
        "http://localhost:2382", "[::1"})
    void anInvalidAddressIsRefusedByName(String invalid) {
        assertThatThrownBy(() -> new MetricsPort(invalid, registry))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("\"" + invalid + "\", but must be HOST:PORT");
    }
}
