// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import io.grpc.ManagedChannel;
import io.jangada.server.config.TracingConfig;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporterBuilder;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.SpanLimitsBuilder;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessorBuilder;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures the SDK with the variables that have an effect in etcd 3.7. The SDK's own autoconfiguration would also let variables replace
 * the flags' address, protocol and sampler, and would refuse to start with an invalid value. Immutable.
 */
record SdkSettings(OtelVariables variables) {
    private static final Logger LOGGER = LoggerFactory.getLogger(SdkSettings.class);
    private static final String INSTANCE_ID = "service.instance.id";
    /** Spans that may wait for the collector. */
    private static final int WAITING_DEFAULT = 8_192;
    /** The SDK allocates its queue at the start. */
    private static final int WAITING_MAX = 1 << 20;
    private static final int BATCH_DEFAULT = 512;

    /**
     * Flags win over variables, and those win over the member's name.
     *
     * @param instanceFlag empty if the flag for the instance ID is not given
     */
    Resource resource(TracingConfig config, String instanceFlag) {
        ResourceBuilder resource = Resource.builder().put(INSTANCE_ID, config.instanceId());
        variables.attributes("OTEL_RESOURCE_ATTRIBUTES").forEach(resource::put);
        if (!instanceFlag.isEmpty()) {
            resource.put(INSTANCE_ID, instanceFlag);
        }
        return resource.put("service.name", config.serviceName()).build();
    }

    SpanLimits limits() {
        SpanLimitsBuilder limits = SpanLimits.builder();
        limit(variables.either("OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT",
                "OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT")).ifPresent(limits::setMaxAttributeValueLength);
        limit(variables.either("OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", "OTEL_ATTRIBUTE_COUNT_LIMIT"))
                .ifPresent(limits::setMaxNumberOfAttributes);
        limit("OTEL_SPAN_EVENT_COUNT_LIMIT").ifPresent(limits::setMaxNumberOfEvents);
        limit("OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT")
                .ifPresent(limits::setMaxNumberOfAttributesPerEvent);
        return limits.build();
    }

    private Optional<Integer> limit(String name) {
        return variables.number(name, 0, Integer.MAX_VALUE);
    }

    SpanProcessor batches(ManagedChannel channel) {
        int waiting = variables.number("OTEL_BSP_MAX_QUEUE_SIZE", 1, WAITING_MAX)
                .orElse(WAITING_DEFAULT);
        int batch = variables.number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1, WAITING_MAX)
                .orElse(BATCH_DEFAULT);
        BatchSpanProcessorBuilder batches = BatchSpanProcessor.builder(exporter(channel))
                .setMaxQueueSize(waiting).setMaxExportBatchSize(Math.min(batch, waiting));
        variables.millis("OTEL_BSP_SCHEDULE_DELAY").ifPresent(batches::setScheduleDelay);
        variables.millis("OTEL_BSP_EXPORT_TIMEOUT").ifPresent(batches::setExporterTimeout);
        return batches.build();
    }

    @SuppressWarnings("deprecation") // The sender for gRPC takes certificates only with a channel.
    private SpanExporter exporter(ManagedChannel channel) {
        OtlpGrpcSpanExporterBuilder exporter = OtlpGrpcSpanExporter.builder().setChannel(channel);
        variables.headers(variables.ofExporter("HEADERS")).forEach(exporter::addHeader);
        variables.choice(variables.ofExporter("COMPRESSION"), "gzip", "none")
                .ifPresent(exporter::setCompression);
        variables.millis(variables.ofExporter("TIMEOUT")).ifPresent(exporter::setTimeout);
        return new CountingExporter(exporter.build(), count -> LOGGER
                .warn("spans were dropped because exports to the OpenTelemetry collector failed; exporting has"
                        + " resumed count={}", count));
    }
}
