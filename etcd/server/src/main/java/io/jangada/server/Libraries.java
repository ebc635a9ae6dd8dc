// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static io.jangada.network.internal.JarCheck.require;

import com.google.gson.GsonBuilder;
import com.google.protobuf.Struct;
import io.grpc.stub.ClientCalls;
import io.jangada.network.internal.JarCheck;
import io.jangada.server.internal.text.StartErrors;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.yaml.snakeyaml.LoaderOptions;

/**
 * The oldest libraries that the server works with. Each method below is at least as new as everything that the server calls in its library;
 * the test kit's {@code OldJarsTest} checks that, and docs/library/versions.md lists the versions. Any thread.
 */
final class Libraries {
    private static final String PROMETHEUS = "Prometheus client 1.3.6";
    private static final String PROMETHEUS_BOM = "io.prometheus:prometheus-metrics-bom";

    private Libraries() {}

    /** Refuses a jar that is missing or too old. Call this before the disk changes, and before any thread starts. */
    static void check() throws StartException {
        try {
            JarCheck.requireNetty();
            require(ClientCalls.class, "blockingV2UnaryCall", "gRPC 1.74.0", "io.grpc:grpc-bom");
            require(Struct.Builder.class, "putFieldsBuilderIfAbsent", "protobuf 3.25.0",
                    "com.google.protobuf:protobuf-bom");
            require(RocksDB.class, "isClosed", "RocksDB 9.4.0", "org.rocksdb:rocksdbjni");
            require(Logger.class, "atWarn", "SLF4J 2.0.0", "org.slf4j:slf4j-api");
            require(GsonBuilder.class, "setStrictness", "Gson 2.11.0", "com.google.code.gson:gson");
            require(LoaderOptions.class, "setTagInspector", "SnakeYAML 2.0", "org.yaml:snakeyaml");
            require(CounterDataPoint.class, "get", PROMETHEUS, PROMETHEUS_BOM);
            require(PrometheusRegistry.class, "clear", PROMETHEUS, PROMETHEUS_BOM);
        } catch (IllegalStateException | LinkageError unusable) {
            throw StartErrors.because(unusable);
        }
    }
}
