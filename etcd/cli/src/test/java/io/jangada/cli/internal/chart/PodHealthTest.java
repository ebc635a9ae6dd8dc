// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodHealthTest {
    @ParameterizedTest
    @CsvSource({"running, True, 10, 200, AVAILABLE", "running, True, 9, 200, READY",
        "running, True, 600, 503, UNREADY", "running, False, 59, 200, UNREADY",
        "running, False, 60, 503, STUCK", "waiting, False, 0, 503, STOPPED"})
    void aPodIsReadyOnlyIfItsStatusAndItsMemberSaySo(String state, String ready, int sinceSeconds,
            int answer, Release.Health expected) throws IOException {
        HttpServer member = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/readyz", call -> {
                    call.sendResponseHeaders(answer, -1);
                    call.close();
                });
        var pod = new Fields(JsonParser.parseString(
                """
                        {"spec": {"containers": [{"name": "sidecar"}, {"name": "jangada", "ports": [{"name": "metrics", "containerPort": %d}]}]},
                         "status": {"podIP": "%s", "containerStatuses": [{"name": "jangada", "state": {"%s": {}}}],
                                    "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "1970-01-01T00:00:00Z"}]}}
                        """
                        .formatted(member.getAddress().getPort(),
                                InetAddress.getLoopbackAddress().getHostAddress(), state, ready)));
        member.start();
        try {
            assertThat(
                    PodHealth.of(pod, Duration.ofSeconds(10), Instant.ofEpochSecond(sinceSeconds)))
                    .isEqualTo(expected);
        } finally {
            member.stop(0);
        }
    }
}
