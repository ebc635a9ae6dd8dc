// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClientVersionsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final ClientVersions versions = new ClientVersions(registry);

    private void call(String version) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER),
                version);
        versions.of(headers).called(true);
    }

    private Set<String> told() {
        return registry.scrape().stream()
                .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
                .filter(point -> point.getValue() > 0)
                .map(point -> String.valueOf(point.getLabels().get("client_api_version")))
                .collect(Collectors.toSet());
    }

    /** A long version would stay in memory, and in every answer to Prometheus. */
    @Test
    void longVersionIsCountedAsUnknown() {
        call("3.7.1");
        call("3".repeat(100));
        assertThat(told()).containsExactlyInAnyOrder("3.7.1", "unknown");
    }

    @Test
    void numberOfVersionsIsLimited() {
        for (int i = 0; i < 1_000; i++) {
            call("3." + i);
        }
        assertThat(told()).contains("3.0", "unknown")
                .hasSizeLessThanOrEqualTo(ClientVersions.VERSIONS_MAX + 1);
    }
}
