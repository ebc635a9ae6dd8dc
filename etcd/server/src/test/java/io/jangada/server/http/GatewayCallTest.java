// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.error.EtcdError;
import io.jangada.server.grpc.GatedRegistry;
import io.jangada.server.grpc.ResponseBudget;
import io.jangada.server.internal.transport.LocalCall;
import io.jangada.server.internal.transport.Services;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests streams of a service that always has more to send, on an event loop that the test runs step by step. */
class GatewayCallTest {
    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private final LocalCall.Origin origin = new LocalCall.Origin(new Metadata(), null, loop::add,
            Context::withCancellation);
    private final Endless service = new Endless();
    private final Sink sink = new Sink();
    private static final ByteString LARGE = ByteString.copyFrom(new byte[300 << 10]);
    private boolean isBusy;

    private final GatedRegistry registry = new GatedRegistry();
    private final ResponseBudget budget = new ResponseBudget(1 << 20);
    private final LocalChannel services = new LocalChannel(registry,
            Services.UNTRACED, budget);
    private final GatewayRoute route = Objects.requireNonNull(
            GatewayRoutes.all().get("/v3/watch"));

    GatewayCallTest() {
        registry.open(List.of(service, new Large()), List.of());
    }

    @AfterEach
    void close() {
        services.close();
    }

    @Test
    void serviceWaitsForAClientThatDoesNotRead() {
        GatewayCall call = new GatewayCall(services, origin, route, sink);
        sink.writable = false;
        run();
        assertThat(sink.messages).hasSize(1);
        assertThat(service.said).as("messages that nobody reads").isLessThanOrEqualTo(2);

        sink.writable = true;
        sink.writableUntil = 50;
        call.resume();
        run();
        assertThat(sink.messages).hasSize(50);
        assertThat(service.said).isLessThanOrEqualTo(51);
    }

    @Test
    void serviceLearnsThatTheClientIsGone() {
        GatewayCall call = new GatewayCall(services, origin, route, sink);
        sink.writable = false;
        run();
        call.cancel();
        run();
        assertThat(service.canceled).isTrue();
        assertThat(sink.failure).isNull();
    }

    @Test
    void everyRequestOfABodyIsSent() {
        sink.writable = false;
        GatewayCall call = new GatewayCall(services, origin, route, sink);
        call.send("{\"create_request\":{}}\n{\"cancel_request\":{\"watch_id\":3}} {}");
        call.halfClose();
        run();
        assertThat(service.requests).hasSize(3);
        assertThat(service.requests.get(1).getCancelRequest().getWatchId()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"create_request\":{}} nonsense}", "[", "{\"create_request\":7}"})
    void malformedRequestEndsTheCall(String text) {
        sink.writable = false;
        GatewayCall call = new GatewayCall(services, origin, route, sink);
        call.send(text.equals("[") ? text.repeat(100_000) : text);
        run();
        assertThat(sink.failure).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(sink.reason).isNotBlank().doesNotContain("Exception", "http", "\n");
        assertThat(service.canceled).isTrue();
    }

    @Test
    void largeAnswerIsSentInPartsAndCountedUntilItIsSent() throws Exception {
        GatewayRoute range = Objects.requireNonNull(GatewayRoutes.all().get("/v3/kv/range"));
        GatewayCall call = new GatewayCall(services, origin, range, sink);
        call.send("{}");
        run();
        assertThat(budget.pendingBytes()).isGreaterThan(LARGE.size());
        while (!sink.ended) {
            loop.take().run();
        }
        assertThat(sink.messages).hasSizeGreaterThan(5).allMatch(part -> part.length() <= 64 << 10);
        assertThat(String.join("", sink.messages))
                .isEqualTo("{\"kvs\":[{\"value\":\""
                        + Base64.getEncoder().encodeToString(LARGE.toByteArray()) + "\"}]}");
    }

    /** As a stream, the range would bypass the limit on requests a second, and increase the load. */
    @Test
    void rangeRefusedForOverloadIsNotRetriedAsAStream() throws Exception {
        GatewayRoute range = Objects.requireNonNull(GatewayRoutes.all().get("/v3/kv/range"));
        isBusy = true;
        new GatewayCall(services, origin, range, sink).send("{}");
        while (sink.failure == null && !sink.ended) {
            loop.take().run();
        }
        assertThat(sink.failure).isEqualTo(Status.Code.UNKNOWN);
    }

    @Test
    void partsDoNotSplitACharacter() throws Exception {
        String text = "a\uD83D\uDEF6b"; // The emoji of a canoe, which needs two Java characters.
        PartWriter parts = new PartWriter(sink, Runnable::run);
        parts.write(text, 0, 2);
        parts.write(text, 2, 2);
        assertThat(sink.messages).containsExactly("a", "\uD83D\uDEF6b");
    }

    private void run() {
        for (Runnable task = loop.poll(); task != null; task = loop.poll()) {
            task.run();
        }
    }

    private final class Large extends KVGrpc.KVImplBase {
        @Override
        public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> answer) {
            answer.onCompleted();
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            if (isBusy) {
                answer.onError(EtcdError.TOO_MANY_REQUESTS.exception());
                return;
            }
            answer.onNext(RangeResponse.newBuilder()
                    .addKvs(KeyValue.newBuilder().setValue(LARGE)).build());
            answer.onCompleted();
        }
    }

    /** Sends answers as long as the call accepts them. */
    private static final class Endless extends WatchGrpc.WatchImplBase {
        private final List<WatchRequest> requests = new ArrayList<>();
        private int said;
        private boolean canceled;

        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
            var stream = (ServerCallStreamObserver<WatchResponse>) out;
            stream.setOnCancelHandler(() -> canceled = true);
            stream.setOnReadyHandler(() -> {
                while (stream.isReady() && said < 1_000) {
                    said++;
                    stream.onNext(WatchResponse.newBuilder().setWatchId(said).build());
                }
            });
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    requests.add(request);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private static final class Sink implements GatewaySink {
        private final List<String> messages = new ArrayList<>();
        private boolean writable = true;
        private int writableUntil = Integer.MAX_VALUE;
        private Status.@Nullable Code failure;
        private @Nullable String reason;
        private boolean ended;

        @Override
        public boolean isWritable() {
            return writable && messages.size() < writableUntil;
        }

        @Override
        public void message(String json) {
            messages.add(json);
        }

        @Override
        public void only(String json) {
            messages.add(json);
        }

        @Override
        public void part(String json, CompletableFuture<@Nullable Void> taken) {
            messages.add(json);
            if (writable) {
                taken.complete(null);
            } else {
                taken.cancel(false);
            }
        }

        @Override
        public void failed(Status status, String json) {
            failure = status.getCode();
            reason = status.getDescription();
        }

        @Override
        public void end() {
            ended = true;
        }
    }
}
