// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import static io.opentelemetry.sdk.trace.samplers.Sampler.parentBased;
import static io.opentelemetry.sdk.trace.samplers.Sampler.traceIdRatioBased;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.TracingConfig;
import io.jangada.server.internal.trace.Sampler;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's connection to an OpenTelemetry collector. If a client sends a {@code traceparent} header, that decides whether its call is
 * traced; otherwise the sampling rate does (etcd: newTracingExporter). Thread-safe. A thread of the SDK sends the spans in batches, and
 * drops them if the collector is away or slow.
 */
public final class Collector implements Sampler, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Collector.class);
    private static final long LAST_BATCH_MILLIS = 1_000;

    private final ManagedChannel channel;
    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final RpcConventions conventions;

    /**
     * Prepares the connection, with the process's {@code OTEL_*} variables; the collector need not run.
     *
     * @throws ConfigException if the address or a file for TLS is invalid
     */
    public Collector(TracingConfig config) throws ConfigException {
        this(config, config.instanceId());
    }

    /**
     * As {@link #Collector(TracingConfig)}.
     *
     * @param instanceFlag the value of {@code --distributed-tracing-instance-id}; if it is empty, a variable may set the instance ID
     */
    public Collector(TracingConfig config, String instanceFlag) throws ConfigException {
        this(config, instanceFlag, new OtelVariables(System.getenv(), LOGGER::warn));
    }

    Collector(TracingConfig config, String instanceFlag, OtelVariables variables)
            throws ConfigException {
        SdkSettings settings = new SdkSettings(variables);
        channel = CollectorChannel.to(config.collector(), variables);
        provider = SdkTracerProvider.builder().setResource(settings.resource(config, instanceFlag))
                .setSampler(parentBased(traceIdRatioBased(
                        (double) config.samplesPerMillion() / TracingConfig.MILLION)))
                .setSpanLimits(settings.limits()).addSpanProcessor(settings.batches(channel))
                .build();
        tracer = provider.get("io.jangada");
        conventions = RpcConventions.of(variables);
    }

    @Override
    public Optional<Sample> sample(String method, Metadata headers) {
        Instant begun = Instant.now();
        Span span = tracer.spanBuilder(method).setSpanKind(SpanKind.SERVER)
                .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), headers,
                        Collector::header))
                .setStartTimestamp(begun).startSpan();
        if (!span.isRecording()) {
            return Optional.empty();
        }
        conventions.name(span, method);
        return Optional.of(new CallSpan(tracer, span, begun, conventions));
    }

    /** Sends the spans that still wait, for at most a second. */
    @Override
    public void close() {
        provider.shutdown().join(LAST_BATCH_MILLIS, TimeUnit.MILLISECONDS);
        channel.shutdownNow();
    }

    private static @Nullable String header(@Nullable Metadata headers, String key) {
        return headers == null
                ? null
                : headers.get(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER));
    }
}
