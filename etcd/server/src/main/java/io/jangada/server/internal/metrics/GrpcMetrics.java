// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts calls by method and code, and their bytes. Optionally it measures their duration. Each call costs one look-up and a few additions.
 * Calls of unknown methods share one series, so that clients cannot create series.
 */
final class GrpcMetrics extends ServerStreamTracer.Factory {
    private static final String UNKNOWN = "unknown";
    private static final double NANOS_PER_SECOND = 1e9;

    private final Counter started;
    private final Counter handled;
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
        started = Counter.builder().name("grpc_server_started_total").withoutExemplars()
                .help("gRPC calls started on this member.")
                .labelNames("grpc_type", "grpc_service", "grpc_method").register(registry);
        handled = Counter.builder().name("grpc_server_handled_total").withoutExemplars()
                .help("gRPC calls completed on this member, by status code.")
                .labelNames("grpc_type", "grpc_service", "grpc_method", "grpc_code")
                .register(registry);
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
        messages(registry, "grpc_server_msg_received_total", "Messages received from clients.",
                Method::received);
        messages(registry, "grpc_server_msg_sent_total", "Messages sent to clients.",
                Method::sent);
        clients = new ClientVersions(registry);
        requests = new RequestTimes(registry);
        unknown = new Method(UNKNOWN, UNKNOWN, UNKNOWN);
        GaugeWithCallback.builder().name("etcd_disk_defrag_inflight")
                .help("1 during defragmentation.")
                .callback(gauge -> gauge
                        .call(method(MaintenanceGrpc.getDefragmentMethod()).isOpen() ? 1 : 0))
                .register(registry);
    }

    private void messages(PrometheusRegistry registry, String name, String help,
            ToDoubleFunction<Method> figure) {
        CounterWithCallback.builder().name(name).help(help)
                .labelNames("grpc_type", "grpc_service", "grpc_method")
                .callback(counter -> methods.values()
                        .forEach(one -> counter.call(figure.applyAsDouble(one), one.labels)))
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
        return (long) method(KVGrpc.getRangeMethod()).starts.get();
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
        private final CounterDataPoint starts;
        private final List<CounterDataPoint> ends;
        private final @Nullable DistributionDataPoint took;
        private final String[] labels;
        private final boolean isUnary;
        /** Only for streams; a unary call has one message in each direction. */
        private final LongAdder streamReceived = new LongAdder();
        private final LongAdder streamSent = new LongAdder();
        private final RequestTimes.Times request;

        Method(String type, String service, String name) {
            labels = new String[]{type, service, name};
            isUnary = type.equals("unary");
            request = requests.of(service, name);
            starts = started.labelValues(type, service, name);
            ends = Stream.of(Status.Code.values())
                    .map(code -> handled.labelValues(type, service, name, code(code))).toList();
            took = times == null ? null : times.labelValues(type, service, name);
        }

        double received() {
            return isUnary ? starts.get() : streamReceived.sum();
        }

        double sent() {
            return isUnary ? ends.get(Status.Code.OK.value()).get() : streamSent.sum();
        }

        boolean isOpen() {
            return starts.get() > ends.stream().mapToDouble(CounterDataPoint::get).sum();
        }

        void ended(Status.Code code, long nanos) {
            ends.get(code.value()).inc();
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
            of.starts.inc();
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
