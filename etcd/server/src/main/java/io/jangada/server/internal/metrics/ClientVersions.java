// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.grpc.Metadata;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts calls by the version that clients report. Thread-safe. */
final class ClientVersions {
    /** The maximum number of versions. Further ones count as unknown, so that clients cannot create any number of series. */
    static final int VERSIONS_MAX = 32;
    /** A longer version counts as unknown, too, since the series would stay in memory for ever. */
    private static final int VERSION_CHARS_MAX = 64;

    private static final Metadata.Key<String> KEY = Metadata.Key.of("client-api-version",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final String UNKNOWN = "unknown";

    private final Counter calls;
    private final Map<String, Version> versions = new ConcurrentHashMap<>();

    ClientVersions(PrometheusRegistry registry) {
        calls = Counter.builder().name("etcd_server_client_requests_total").withoutExemplars()
                .help("Client calls by API version. After 32 distinct versions, further ones are labeled unknown.")
                .labelNames("type", "client_api_version").register(registry);
    }

    /** The version of the client that sent {@code headers}. */
    Version of(Metadata headers) {
        String told = headers.get(KEY);
        String name = told == null || told.length() > VERSION_CHARS_MAX ? UNKNOWN : told;
        Version known = versions.get(name);
        return known != null
                ? known
                : versions.computeIfAbsent(versions.size() < VERSIONS_MAX ? name : UNKNOWN,
                        Version::new);
    }

    /** The calls of clients with one version. */
    final class Version {
        private final CounterDataPoint unary;
        private final CounterDataPoint streams;

        private Version(String name) {
            unary = calls.labelValues("unary", name);
            streams = calls.labelValues("stream", name);
        }

        void called(boolean isUnary) {
            (isUnary ? unary : streams).inc();
        }
    }
}
