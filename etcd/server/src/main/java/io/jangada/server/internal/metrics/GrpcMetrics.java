// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts calls by method and code, and their bytes. Optionally it measures their duration. Each call costs one look-up and a few additions.
 * Calls of unknown methods share one series, so that clients cannot create series.
 */
final class GrpcMetrics extends ServerStreamTracer.Factory {
    private static final String UNKNOWN = "unknown";
    private static final double NANOS_PER_SECOND = 1e9;

    private final LabeledCounters started;
    private final LabeledCounters handled;
    private final LabeledCounters received;
    private final LabeledCounters sent;
    private final @Nullable Histogram times;
    private final Counter receivedBytes;
    private final Counter sentBytes;
    private final ClientVersions clients;
    private final RequestTimes requests;
    private final Map<String, Method> methods = new ConcurrentHashMap<>();
    private final Method unknown;

    /**
     * Registers the metrics in {@code registry}.
     *
     * @param isTimed whether there is a histogram of the duration of calls
     */
    GrpcMetrics(PrometheusRegistry registry, boolean isTimed) {
        started = LabeledCounters.register(registry, "grpc_server_started",
                "gRPC calls started on this member.");
        handled = LabeledCounters.register(registry, "grpc_server_handled",
                "gRPC calls completed on this member, by status code.");
        times = isTimed
                ? Histogram.builder().name("grpc_server_handling_seconds")
                        .help("Latency of gRPC calls; requires --metrics=extensive.").classicOnly()
                        .labelNames("grpc_type", "grpc_service", "grpc_method")
                        .withoutExemplars().register(registry)
                : null;
        receivedBytes = Counter.builder().name("etcd_network_client_grpc_received_bytes_total")
                .withoutExemplars().help("Message bytes received from clients.")
                .register(registry);
        sentBytes = Counter.builder().name("etcd_network_client_grpc_sent_bytes_total")
                .withoutExemplars().help("Message bytes sent to clients.").register(registry);
        received = LabeledCounters.register(registry, "grpc_server_msg_received",
                "Messages received from clients.");
        sent = LabeledCounters.register(registry, "grpc_server_msg_sent",
                "Messages sent to clients.");
        clients = new ClientVersions(registry);
        requests = new RequestTimes(registry);
        unknown = new Method(UNKNOWN, UNKNOWN, UNKNOWN);
        GaugeWithCallback.builder().name("etcd_disk_defrag_inflight")
                .help("1 during defragmentation.")
                .callback(gauge -> gauge
                        .call(method(MaintenanceGrpc.getDefragmentMethod()).isOpen() ? 1 : 0))
                .register(registry);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new Call(clients.of(headers));
    }

    /** Creates the series of the methods {@code served}, with the value 0. */
    void begin(Stream<MethodDescriptor<?, ?>> served) {
        served.forEach(this::method);
    }

    /** The number of calls of Range. */
    long ranges() {
        return method(KVGrpc.getRangeMethod()).starts.sum();
    }

    private Method method(MethodDescriptor<?, ?> descriptor) {
        if (descriptor.getType() == MethodType.UNKNOWN) {
            return unknown;
        }
        String name = descriptor.getFullMethodName();
        Method known = methods.get(name);
        return known != null
                ? known
                : methods.computeIfAbsent(name, _ -> new Method(type(descriptor.getType()),
                        String.valueOf(descriptor.getServiceName()),
                        String.valueOf(descriptor.getBareMethodName())));
    }

    private static String type(MethodType type) {
        return switch (type) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
            case UNKNOWN -> UNKNOWN;
        };
    }

    /** The name of a code in gRPC's Go library, which etcd's dashboards use. */
    static String code(Status.Code code) {
        if (code == Status.Code.OK) {
            return "OK";
        }
        if (code == Status.Code.CANCELLED) {
            return "Canceled";
        }
        StringBuilder text = new StringBuilder();
        boolean starts = true;
        for (char c : code.name().toCharArray()) {
            if (c != '_') {
                text.append(starts ? c : Character.toLowerCase(c));
            }
            starts = c == '_';
        }
        return text.toString();
    }

    /** The series of one method. */
    private final class Method {
        private final LongAdder starts;
        private final List<LongAdder> ends;
        private final @Nullable DistributionDataPoint took;
        private final boolean isUnary;
        /** Only for streams; a unary call has one message in each direction. */
        private final LongAdder streamReceived = new LongAdder();
        private final LongAdder streamSent = new LongAdder();
        private final RequestTimes.Times request;

        Method(String type, String service, String name) {
            Labels labels = Labels.of("grpc_type", type, "grpc_service", service, "grpc_method",
                    name);
            isUnary = type.equals("unary");
            request = requests.of(service, name);
            starts = started.add(labels);
            ends = Stream.of(Status.Code.values())
                    .map(code -> handled.add(labels.add("grpc_code", code(code)))).toList();
            took = times == null ? null : times.labelValues(type, service, name);
            if (!type.equals(UNKNOWN)) {
                received.add(labels, (isUnary ? starts : streamReceived)::sum);
                sent.add(labels, (isUnary ? ends.get(Status.Code.OK.value()) : streamSent)::sum);
            }
        }

        boolean isOpen() {
            return starts.sum() > ends.stream().mapToLong(LongAdder::sum).sum();
        }

        void ended(Status.Code code, long nanos) {
            ends.get(code.value()).increment();
            request.ended(code == Status.Code.OK, nanos);
            if (took != null) {
                took.observe(nanos / NANOS_PER_SECOND);
            }
        }
    }

    private final class Call extends ServerStreamTracer {
        /** The thread that starts the call writes it; any thread may end the call and read it. */
        private volatile @Nullable Method method;
        private final long startedNanos = System.nanoTime();
        private final ClientVersions.Version version;

        Call(ClientVersions.Version version) {
            this.version = version;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            Method of = method(call.getMethodDescriptor());
            method = of;
            of.starts.increment();
            version.called(of.isUnary);
        }

        @Override
        public void inboundMessage(int number) {
            Method of = method;
            if (of != null && !of.isUnary) {
                of.streamReceived.increment();
            }
        }

        @Override
        public void outboundMessage(int number) {
            Method of = method;
            if (of != null && !of.isUnary) {
                of.streamSent.increment();
            }
        }

        @Override
        public void streamClosed(Status status) {
            Method of = method;
            if (of != null) {
                of.ended(status.getCode(), System.nanoTime() - startedNanos);
            }
        }

        @Override
        public void inboundWireSize(long bytes) {
            receivedBytes.inc(bytes);
        }

        @Override
        public void outboundWireSize(long bytes) {
            sentBytes.inc(bytes);
        }
    }
}
