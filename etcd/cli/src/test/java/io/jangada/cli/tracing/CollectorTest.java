// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TracingConfig;
import io.jangada.server.internal.trace.Trace;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status.StatusCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a collector receives of one call, with different variables. */
@Tag("thorough")
class CollectorTest {
    private final Map<String, String> environment = new HashMap<>(
            Map.of("OTEL_BSP_SCHEDULE_DELAY", "1"));
    private final List<String> warnings = new ArrayList<>();
    private ServerCredentials credentials = InsecureServerCredentials.create();
    private String instanceFlag = "";

    private static final class Received extends TraceServiceGrpc.TraceServiceImplBase
            implements
                ServerInterceptor {
        private final CompletableFuture<Metadata> headers = new CompletableFuture<>();
        private final CompletableFuture<ResourceSpans> batch = new CompletableFuture<>();

        @Override
        public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata sent,
                ServerCallHandler<A, B> next) {
            headers.complete(sent);
            return next.startCall(call, sent);
        }

        @Override
        public void export(ExportTraceServiceRequest request,
                StreamObserver<ExportTraceServiceResponse> out) {
            out.onNext(ExportTraceServiceResponse.getDefaultInstance());
            out.onCompleted();
            batch.complete(request.getResourceSpans(0));
        }

        Span span() {
            return batch.join().getScopeSpans(0).getSpans(0);
        }

        List<String> resource() {
            return texts(batch.join().getResource().getAttributesList());
        }
    }

    private static List<String> texts(List<KeyValue> attributes) {
        return attributes.stream().map(one -> one.getKey() + "=" + (one.getValue().hasIntValue()
                ? Long.toString(one.getValue().getIntValue())
                : one.getValue().getStringValue())).toList();
    }

    private Received call(Status status) throws Exception {
        Received received = new Received();
        Server server = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(received).intercept(received).build().start();
        TracingConfig config = new TracingConfig(
                ServerUrl.parse("address", "http://127.0.0.1:" + server.getPort()), "etcd", "m1",
                TracingConfig.MILLION);
        try (Collector collector = new Collector(config, instanceFlag,
                new OtelVariables(environment, warnings::add))) {
            Trace.Step step = new Trace.Step("received", "m1", "main", 0);
            collector.sample("etcdserverpb.KV/Put", new Metadata()).orElseThrow().ended(status,
                    new Trace("1", "Put", "key:k", "", "m1", "", 1, List.of(step, step)));
            received.batch.get();
            return received;
        } finally {
            server.shutdownNow();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "''            | rpc.method=etcdserverpb.KV/Put rpc.system.name=grpc",
        "http, rpc/old | rpc.method=Put rpc.service=etcdserverpb.KV rpc.system=grpc rpc.grpc.status_code=0",
        "rpc/dup       | rpc.method=etcdserverpb.KV/Put rpc.system.name=grpc rpc.service=etcdserverpb.KV rpc.system=grpc rpc.grpc.status_code=0"})
    void aVariableChoosesTheConventions(String choice, String names) throws Exception {
        environment.put("OTEL_SEMCONV_STABILITY_OPT_IN", choice);

        assertThat(texts(call(Status.OK).span().getAttributesList())).containsExactlyInAnyOrder(
                (names + " rpc.response.status_code=OK jangada.request=key:k").split(" "));
    }

    @Test
    void onlyTheServersOwnFailuresAreErrors() throws Exception {
        List<String> errors = new ArrayList<>();
        for (Status.Code code : Status.Code.values()) {
            Span span = call(code.toStatus()).span();
            assertThat(texts(span.getAttributesList()))
                    .contains("rpc.response.status_code=" + code);
            assertThat(span.getStatus().getMessage()).isEmpty();
            if (span.getStatus().getCode() == StatusCode.STATUS_CODE_ERROR) {
                assertThat(texts(span.getAttributesList())).contains("error.type=" + code);
                errors.add(code.name());
            }
        }
        assertThat(errors).containsExactly("UNKNOWN", "DEADLINE_EXCEEDED", "UNIMPLEMENTED",
                "INTERNAL", "UNAVAILABLE", "DATA_LOSS");
    }

    @ParameterizedTest
    @CsvSource({"'', pod7", "flag, flag"})
    void flagsWinOverVariables(String flag, String instance) throws Exception {
        instanceFlag = flag;
        environment.put("OTEL_RESOURCE_ATTRIBUTES",
                "service.name=other, service.instance.id=pod7,city = S%C3%A3o%2CPaulo");

        assertThat(call(Status.OK).resource()).containsExactlyInAnyOrder("service.name=etcd",
                "service.instance.id=" + instance, "city=São,Paulo");
    }

    @Test
    void headersTravelWithMutualTls(@TempDir Path folder) throws Exception {
        TestAuthority authority = new TestAuthority(folder, "authority");
        PeerTls own = authority.mutual("collector", "127.0.0.1");
        PeerTls member = authority.traditional("EC", 256);
        credentials = TlsServerCredentials.newBuilder().trustManager(authority.file().toFile())
                .keyManager(own.certificateFile().toFile(), own.keyFile().toFile())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE).build();
        Map.of("CERTIFICATE", authority.file(), "CLIENT_CERTIFICATE", member.certificateFile(),
                "CLIENT_KEY", member.keyFile(), "HEADERS", "x-general=1", "TRACES_HEADERS",
                "Authorization=Basic%20a+b==", "COMPRESSION", "gzip")
                .forEach((name, value) -> environment.put("OTEL_EXPORTER_OTLP_" + name,
                        value.toString()));

        assertThat(call(Status.OK).headers.get().toString()).doesNotContain("x-general")
                .contains("authorization=Basic a+b==", "grpc-encoding=gzip");
    }

    @ParameterizedTest
    @CsvSource({"CERTIFICATE, missing", "CERTIFICATE, text", "CLIENT_KEY, text"})
    void invalidTlsIsRefused(String setting, String file, @TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("text"), "no PEM");
        environment.put("OTEL_EXPORTER_OTLP_" + setting, folder.resolve(file).toString());

        assertThatThrownBy(() -> call(Status.OK)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("OTEL_EXPORTER_OTLP_" + setting);
    }

    @Test
    void limitsShortenASpan() throws Exception {
        environment.putAll(Map.of("OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT", "4",
                "OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", "1", "OTEL_SPAN_EVENT_COUNT_LIMIT", "1",
                "OTEL_EVENT_ATTRIBUTE_COUNT_LIMIT", "0", "OTEL_BSP_MAX_QUEUE_SIZE", "1"));

        Span span = call(Status.OK).span();

        assertThat(texts(span.getAttributesList())).containsExactly("rpc.method=etcd");
        assertThat(span.getEventsList()).map(Span.Event::getAttributesCount).containsExactly(0);
    }

    @ParameterizedTest
    @CsvSource({"BSP_MAX_QUEUE_SIZE, 1048577, from 1 to 1048576",
        "EXPORTER_OTLP_TIMEOUT, 5s, must be a number",
        "EXPORTER_OTLP_COMPRESSION, zip, gzip or none",
        "RESOURCE_ATTRIBUTES, 'a=b,c=%', item 2", "EXPORTER_OTLP_HEADERS, secret, item 1",
        "EXPORTER_OTLP_HEADERS, a b=secret, item 1", "EXPORTER_OTLP_HEADERS, a=secret%0A, item 1"})
    void anInvalidValueOnlyCausesAWarning(String name, String value, String advice)
            throws Exception {
        environment.put("OTEL_" + name, value);

        assertThat(call(Status.OK).span().getName()).isEqualTo("etcdserverpb.KV/Put");
        assertThat(warnings).singleElement().asString().contains("OTEL_" + name, advice)
                .doesNotContain("secret");
    }
}
