// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCheckTest {
    /** The deployment is at generation 2, and its pod started at second 1,000. */
    @ParameterizedTest
    @CsvSource({"2, 1, Running, 200, 1.0015E3, Done", "2, 1, Running, 200, 0.0, nothing restorable",
        "2, 1, Running, 200, 1000.5, nothing restorable", "2, 1, Running, 503, 2000.0, cannot read",
        "2, 1, Pending, 200, 2000.0, no running", "1, 1, Running, 200, 2000.0, no running",
        "2, 0, Running, 200, 2000.0, no running"})
    void theBackupWorksOnceItsCurrentPodHasStoredAMoment(int observed, int updated, String phase,
            int answer, String restorable, String expected) throws IOException {
        HttpServer backup = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/metrics", call -> {
                    try (call) {
                        call.sendResponseHeaders(answer, 0);
                        call.getResponseBody().write(
                                ("jangada_backup_restorable_timestamp_seconds " + restorable + "\n")
                                        .getBytes(StandardCharsets.UTF_8));
                    }
                });
        Fields deployment = json(
                """
                        {"metadata": {"generation": 2}, "status": {"observedGeneration": %d, "replicas": 1, "updatedReplicas": %d}}
                        """
                        .formatted(observed, updated));
        Fields pod = json(
                """
                        {"spec": {"containers": [{"name": "backup", "ports": [{"name": "metrics", "containerPort": %d}]}]},
                         "status": {"podIP": "%s", "phase": "%s", "startTime": "1970-01-01T00:16:40Z"}}
                        """
                        .formatted(backup.getAddress().getPort(),
                                InetAddress.getLoopbackAddress().getHostAddress(), phase));
        backup.start();
        try {
            assertThat(new BackupCheck(deployment, List.of(pod)).step()).asString()
                    .contains(expected);
        } finally {
            backup.stop(0);
        }
    }

    private static Fields json(String text) {
        return new Fields(JsonParser.parseString(text));
    }
}
