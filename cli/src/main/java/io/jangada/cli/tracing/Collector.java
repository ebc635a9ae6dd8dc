// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import static io.opentelemetry.sdk.trace.samplers.Sampler.parentBased;
import static io.opentelemetry.sdk.trace.samplers.Sampler.traceIdRatioBased;

import io.grpc.Metadata;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.TracingConfig;
import io.jangada.server.trace.Sampler;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A member's connection to an OpenTelemetry collector. If a client sends a {@code traceparent} header, that decides whether its call is
 * traced; otherwise the sampling rate does (etcd: newTracingExporter). Thread-safe. A thread of the SDK sends the spans in batches, and
 * drops them if the collector is away or slow.
 */
public final class Collector implements Sampler, AutoCloseable {
    /** Spans that may wait for the collector. */
    private static final int WAITING_MAX = 8_192;
    private static final long LAST_BATCH_MILLIS = 1_000;

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    /**
     * Prepares the connection; the collector need not run.
     *
     * @throws ConfigException if the SDK refuses the address
     */
    public Collector(TracingConfig config) throws ConfigException {
        provider = SdkTracerProvider.builder()
                .setResource(Resource.builder().put("service.name", config.serviceName())
                        .put("service.instance.id", config.instanceId()).build())
                .setSampler(parentBased(traceIdRatioBased(
                        (double) config.samplesPerMillion() / TracingConfig.MILLION)))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter(config))
                        .setMaxQueueSize(WAITING_MAX).build())
                .build();
        tracer = provider.get("io.jangada");
    }

    private static SpanExporter exporter(TracingConfig config) throws ConfigException {
        try {
            return OtlpGrpcSpanExporter.builder().setEndpoint(config.collector().text()).build();
        } catch (IllegalArgumentException refused) {
            throw new ConfigException("--distributed-tracing-address: " + refused.getMessage());
        }
    }

    @Override
    public Optional<Sample> sample(String method, Metadata headers) {
        Instant begun = Instant.now();
        Span span = tracer.spanBuilder(method).setSpanKind(SpanKind.SERVER)
                .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), headers,
                        Collector::header))
                .setStartTimestamp(begun).startSpan();
        return span.isRecording()
                ? Optional.of(new CallSpan(tracer, span, begun))
                : Optional.empty();
    }

    /** Sends the spans that still wait, for at most a second. */
    @Override
    public void close() {
        provider.shutdown().join(LAST_BATCH_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static @Nullable String header(@Nullable Metadata headers, String key) {
        return headers == null
                ? null
                : headers.get(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER));
    }
}
