// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.toolclient.connection.EtcdClient;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real member with distributed tracing, and a collector in this test. */
@Tag("thorough")
@Tag("program")
class TracingIT {
    private static final String TRACE_ID = "0123456789abcdef0123456789abcdef";
    private static final String PARENT_ID = "00000000000000aa";
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY)
            .setValue(ByteString.copyFromUtf8("secret")).build();

    private final BlockingQueue<ResourceSpans> batches = new LinkedBlockingQueue<>();
    private final List<Span> spans = new ArrayList<>();
    private final Server collector;

    TracingIT() throws IOException {
        collector = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new TraceServiceGrpc.TraceServiceImplBase() {
                    @Override
                    public void export(ExportTraceServiceRequest request,
                            StreamObserver<ExportTraceServiceResponse> out) {
                        batches.addAll(request.getResourceSpansList());
                        out.onNext(ExportTraceServiceResponse.getDefaultInstance());
                        out.onCompleted();
                    }
                }).build().start();
    }

    @AfterEach
    void stop() {
        collector.shutdownNow();
    }

    private Cluster start(Path folder, int rate) throws Exception {
        Cluster cluster = new Cluster(1, folder, "--enable-distributed-tracing",
                "--distributed-tracing-address=127.0.0.1:" + collector.getPort(),
                "--distributed-tracing-service-name=orders",
                "--distributed-tracing-sampling-rate=" + rate);
        MemberProcess member = cluster.members().getFirst();
        member.environment("OTEL_RESOURCE_ATTRIBUTES", "k8s.pod.name=pod7");
        member.environment("OTEL_BSP_SCHEDULE_DELAY", "100");
        return cluster.start();
    }

    private List<Span> named(String name) {
        return spans.stream().filter(span -> span.getName().equals(name)).toList();
    }

    private List<Span> await(String name, int count) throws InterruptedException {
        while (named(name).size() < count) {
            ResourceSpans batch = batches.take();
            assertThat(batch.getResource().getAttributesList())
                    .map(one -> one.getKey() + "=" + one.getValue().getStringValue())
                    .contains("service.name=orders", "service.instance.id=m1", "k8s.pod.name=pod7");
            batch.getScopeSpansList().forEach(scope -> spans.addAll(scope.getSpansList()));
        }
        return named(name);
    }

    private static String hex(ByteString id) {
        return HexFormat.of().formatHex(id.toByteArray());
    }

    @Test
    void aCallContinuesTheTraceOfItsClientWithEachStep(@TempDir Path folder) throws Exception {
        try (Cluster cluster = start(folder, 0);
                EtcdClient etcd = new EtcdClient(List.of(cluster.endpoints()), 60_000)) {
            Metadata parent = new Metadata();
            parent.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
                    "00-" + TRACE_ID + "-" + PARENT_ID + "-01");
            KVGrpc.KVBlockingStub traced = etcd.kv()
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(parent));
            etcd.kv().put(PUT);
            traced.put(PUT);
            traced.range(RangeRequest.newBuilder().setKey(KEY).build());

            Span range = await("etcdserverpb.KV/Range", 1).getFirst();
            assertThat(await("etcdserverpb.KV/Put", 1)).as("not the put without a parent")
                    .hasSize(1);
            Span put = named("etcdserverpb.KV/Put").getFirst();
            assertThat(List.of(hex(put.getTraceId()), hex(put.getParentSpanId())))
                    .containsExactly(TRACE_ID, PARENT_ID);
            assertThat(put.getEventsList()).map(Span.Event::getName).containsSubsequence("received",
                    "proposed",
                    "appended", "written", "forced", "committed", "applied", "answered");
            assertThat(put.toString()).contains("value_size:6").doesNotContain("secret");
            var attributes = put.getAttributesList().stream()
                    .collect(Collectors.toMap(KeyValue::getKey, KeyValue::getValue));
            assertThat(cluster.endpoints())
                    .endsWith(requireNonNull(attributes.get("server.address")).getStringValue()
                            + ":" + requireNonNull(attributes.get("server.port")).getIntValue());
            assertThat(children(put)).containsExactly("commit", "force", "apply");
            assertThat(children(range)).containsExactly("read index");
        }
    }

    private List<String> children(Span parent) {
        List<Span> children = spans.stream()
                .filter(span -> span.getParentSpanId().equals(parent.getSpanId())).toList();
        assertThat(children)
                .allMatch(child -> parent.getStartTimeUnixNano() <= child.getStartTimeUnixNano()
                        && child.getStartTimeUnixNano() <= child.getEndTimeUnixNano()
                        && child.getEndTimeUnixNano() <= parent.getEndTimeUnixNano());
        return children.stream().map(Span::getName).toList();
    }

    @Test
    void aBurstOfSampledCallsHasAllSpansButNotAllSteps(@TempDir Path folder) throws Exception {
        try (Cluster cluster = start(folder, 1_000_000);
                EtcdClient etcd = new EtcdClient(List.of(cluster.endpoints()), 60_000)) {
            etcd.kv().put(PUT);
            var kv = KVGrpc.newFutureStub(etcd.channel());
            for (var answer : IntStream.range(0, 500).mapToObj(_ -> kv.put(PUT)).toList()) {
                answer.get();
            }
            assertThat(await("etcdserverpb.KV/Put", 501)).map(span -> span.getEventsCount() > 0)
                    .contains(true, false);
        }
    }
}
