// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.transport.calls.ClientChannels;
import io.jangada.server.internal.transport.calls.Services;
import io.jangada.server.internal.transport.connections.ConnectionDrain;
import io.jangada.server.internal.transport.exchange.HttpAccess;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.jangada.server.internal.transport.exchange.HttpRoutes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the JSON API from the socket to the service, with the scheduler of a member that has 64 MiB of heap. In virtual time. */
class GatewayTest {
    private static final int BODY_BYTES_MAX = 2 << 20;
    private static final Duration STALL = Duration.ofMinutes(1);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[300 << 10]);
    private static final String BASE64 = Base64.getEncoder().encodeToString(LARGE.toByteArray());
    private static final String LARGE_PUT = "{\"value\":\"" + BASE64 + "\"}";
    private static final RangeResponse LIST = RangeResponse.newBuilder()
            .addKvs(KeyValue.newBuilder().setValue(LARGE)).build();
    private static final String LAST_CHUNK = "\r\n0\r\n\r\n";

    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(192 << 20, 64 << 20, 2),
                    new ClientLimits(100, 100, 16 << 20, STALL, 0, 0, Map.of("DeleteRange", 1),
                            ClientLimits.DEFAULT.warningRequestDuration())),
            () -> 0);
    private final Ticket other = scheduler.openCall(new ClientName(ClientName.Kind.USER, "other"),
            this, () -> {});
    private final Keys keys = new Keys();
    private final Events events = new Events();
    private final HttpConnection client;

    GatewayTest() {
        GatedRegistry registry = new GatedRegistry();
        registry.open(List.of(
                ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(KVGrpc.getPutMethod(), Handler.unary(keys::put))
                        .addMethod(KVGrpc.getRangeMethod(), Handler.unary(keys::range)).build(),
                events.bindService()));
        HttpAccess access = new HttpAccess(HttpConfig.DEFAULT);
        var routes = new HttpRoutes(
                Map.of("/livez",
                        probe -> probe.send(HttpResponseStatus.OK, HttpExchange.TEXT, "ok")),
                "/v3/",
                new LocalChannel(registry, Services.UNTRACED).gateway(BODY_BYTES_MAX));
        client = new HttpConnection(new HttpPipeline(access, routes, BODY_BYTES_MAX, STALL));
        new ClientChannels(scheduler, new AuthStore(), false).add(client.channel);
    }

    @AfterEach
    void closedConnectionHoldsNothing() {
        client.close();
        other.close();
        assertThat(scheduler.load().lanes())
                .allMatch(lane -> lane.used() == 0 && lane.waiting() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"length", "chunks", "frame", "fragments"})
    void largeRequestStaysAtItsClientUntilItHasATurn(String form) {
        Turn full = fill(Lane.LARGE_REQUESTS);
        switch (form) {
            case "length" -> post("kv/put", LARGE_PUT);
            case "chunks" ->
                client.say("POST /v3/kv/put HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
                        + Integer.toHexString(LARGE_PUT.length()) + "\r\n" + LARGE_PUT
                        + LAST_CHUNK);
            case "frame" -> webSocket("kv/put", frame(0x81, LARGE_PUT));
            default -> webSocket("kv/put", frame(0x01, "{\"value\":\"")
                    + frame(0, "A".repeat(1024)).repeat(400) + frame(0x80, "\"}"));
        }
        client.pass(STALL.multipliedBy(3));
        assertThat(client.unsentBytes()).isGreaterThan(LARGE_PUT.length() - (48 << 10));

        full.end();
        client.run();
        assertThat(keys.values).containsExactly(LARGE);
        assertThat(used(Lane.LARGE_REQUESTS)).as("the request, without its text")
                .isBetween(300L << 10, 301L << 10);
        keys.answerPut();
        assertThat(client.heard()).contains("{}");
        assertThat(used(Lane.LARGE_REQUESTS)).isZero();
    }

    @Test
    void streamOfHttp2GetsItsWindowWithItsTurn() throws Http2Exception {
        Turn full = fill(Lane.LARGE_REQUESTS);
        String windowUpdate = "\0\0\4\10\0\0\0\0\1";
        http2("/v3/kv/put", "content-length", "100000");
        client.say(http2Frame(Http2FrameTypes.DATA, 0, 1, " ".repeat(10_000)).repeat(6));
        assertThat(client.heard()).doesNotContain(windowUpdate);
        assertThat(used(Lane.OPEN_CALLS)).isGreaterThan(60_000);

        full.end();
        assertThat(client.heard()).contains(windowUpdate);
        client.say(http2Frame(Http2FrameTypes.DATA, 0, 1, " ".repeat(10_000)).repeat(4)
                + http2Frame(Http2FrameTypes.DATA, 1, 1, ""));
        keys.answerPut();
        assertThat(client.heard()).contains("{}");
        assertThat(used(Lane.LARGE_REQUESTS)).isZero();
    }

    @Test
    void drainWaitsForARequestAndItsResponseClosesTheConnection() {
        client.say("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 2\r\n\r\n{");
        var drained = ConnectionDrain.begin(client.channel);
        client.pass(Duration.ofSeconds(1));
        client.say("}");
        assertThat(drained).isNotDone();

        keys.answerPut();

        assertThat(client.heard()).containsIgnoringCase("connection: close").endsWith("{}");
        assertThat(drained).isDone();
    }

    @Test
    void drainServesOneMoreRequestAfterAResponseThatPromisedKeepAlive() {
        client.read(0);
        post("kv/put", "{}");
        keys.answerPut();
        client.run();
        var drained = ConnectionDrain.begin(client.channel);
        client.pass(Duration.ofSeconds(1));
        client.read(Long.MAX_VALUE);
        assertThat(client.heard()).doesNotContainIgnoringCase("connection: close").endsWith("{}");
        assertThat(client.channel.isOpen()).isTrue();

        post("kv/put", "{}");
        client.pass(Duration.ofSeconds(1));
        assertThat(drained).isNotDone();
        keys.answerPut();

        assertThat(client.heard()).containsIgnoringCase("connection: close").endsWith("{}");
        assertThat(drained).isDone();
    }

    @Test
    void drainClosesAnIdleConnection() {
        var drained = ConnectionDrain.begin(client.channel);
        client.run();
        client.pass(Duration.ofMillis(400));
        assertThat(drained).isDone();
        assertThat(client.channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainDoesNotWaitForAWatch(boolean isWebSocket) {
        if (isWebSocket) {
            webSocket("watch", "");
        } else {
            post("watch", "{}");
        }
        var drained = ConnectionDrain.begin(client.channel);
        client.run();
        assertThat(drained).isDone();
        assertThat(client.channel.isOpen()).isTrue();
    }

    @Test
    void smallRequestsAndProbesDoNotWait() {
        Stream.of(Lane.LARGE_REQUESTS, Lane.SMALL_RESPONSES, Lane.LARGE_RESPONSES)
                .forEach(this::fill);
        client.say("GET /livez HTTP/1.1\r\n\r\n");
        assertThat(client.heard()).endsWith("ok");
        post("kv/put", "{}");
        keys.answerPut();
        assertThat(client.heard()).endsWith("{}");
    }

    @Test
    void smallMessagesAndPingsOfAWebSocketDoNotAddUp() {
        fill(Lane.LARGE_REQUESTS);
        webSocket("watch", "");
        long before = used(Lane.OPEN_CALLS);
        client.say((frame(0x81, "{}" + " ".repeat(200)) + frame(0x89, "ping")).repeat(300));
        assertThat(events.requests).hasSize(300);
        assertThat(used(Lane.OPEN_CALLS)).isEqualTo(before);
    }

    @Test
    void webSocketIsNotReadWhileItsPongsWait() {
        webSocket("watch", "");
        client.read(0);
        client.say(frame(0x89, "p".repeat(100)).repeat(1_000));
        assertThat(client.unsentBytes()).isGreaterThan(90_000);
    }

    @Test
    void requestWithTooManyValuesIsRefusedBeforeItIsParsed() {
        post("kv/put", "{\"x\":[" + "{},".repeat(40_000) + "{}]}");
        assertThat(client.heard()).startsWith("HTTP/1.1 400")
                .contains("it has 80003 JSON values, but this member has memory for only ");
        assertThat(keys.values).isEmpty();
    }

    @Test
    void unfinishedHeadersCount() {
        client.say("GET /livez HTTP/1.1\r\nx: " + "x".repeat(100_000));
        assertThat(used(Lane.OPEN_CALLS)).isGreaterThan(100_000);
    }

    @Test
    void pipelinedRequestsCountWhileTheyWait() {
        client.read(0);
        client.say("GET /livez HTTP/1.1\r\n\r\n".repeat(500));
        assertThat(used(Lane.OPEN_CALLS)).isGreaterThan(50_000);
        client.read(Long.MAX_VALUE);
        assertThat(client.heard().split("200 OK", -1)).hasSize(501);
        assertThat(used(Lane.OPEN_CALLS)).isLessThan(20_000);
    }

    @Test
    void rateLimitsApply() {
        post("kv/deleterange", "{}");
        assertThat(client.heard()).doesNotContain("too many requests");
        post("kv/deleterange", "{}");
        assertThat(client.heard()).contains("too many requests");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeAnswerIsSentInPartsAndCountedUntilItIsSent(boolean isLong) {
        keys.isLong = isLong;
        client.read(0);
        post("kv/range", "{}");
        long encodedBytes = isLong ? Keys.PART_BYTES : LARGE.size();
        assertThat(used(Lane.LARGE_RESPONSES)).isBetween(encodedBytes + (32 << 10),
                encodedBytes + (64 << 10));

        client.read(Long.MAX_VALUE);
        assertThat(client.heard()).endsWith(LAST_CHUNK);
        assertThat(client.heard().replaceAll("\r\n\\p{XDigit}{1,5}\r\n", ""))
                .endsWith("\n{\"kvs\":[{\"value\":\"" + BASE64 + "\"}]}\r\n");
        assertThat(used(Lane.LARGE_RESPONSES)).isZero();
    }

    @Test
    void longAnswerThatFailsDoesNotLookComplete() {
        keys.isLong = true;
        keys.rest = keys.rest.substring(0, Keys.PART_BYTES);
        post("kv/range", "{}");
        assertThat(client.heard()).startsWith("HTTP/1.1 200").doesNotEndWith(LAST_CHUNK);
        assertThat(client.channel.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreadListIsDroppedAfterTheStallTimeout(boolean isHttp2) throws Http2Exception {
        if (isHttp2) {
            http2("/v3/kv/range", "accept", "*/*");
            client.say(http2Frame(Http2FrameTypes.DATA, 1, 1, "{}"));
        } else {
            client.read(0);
            post("kv/range", "{}");
        }
        assertThat(used(Lane.LARGE_RESPONSES)).isPositive();
        for (int i = 0; i < 3; i++) {
            client.pass(STALL);
        }
        assertThat(used(Lane.LARGE_RESPONSES)).isZero();
    }

    @Test
    void serviceWaitsForAClientThatDoesNotRead() {
        events.left = 3;
        client.read(0);
        post("watch", "{}");
        assertThat(events.left).isEqualTo(2);
        assertThat(used(Lane.LARGE_RESPONSES)).isGreaterThan(BASE64.length());

        client.read(Long.MAX_VALUE);
        assertThat(client.heard().split("\r\n", -1)).as("one chunk for each line")
                .filteredOn(("{\"result\":{\"events\":[{\"kv\":{\"value\":\"" + BASE64
                        + "\"}}]}}\n")::equals)
                .hasSize(3);
        assertThat(used(Lane.LARGE_RESPONSES)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowWatcherStaysAndFrozenOneGivesWay(boolean isWebSocket) {
        events.left = 1;
        client.read(1_000);
        if (isWebSocket) {
            webSocket("watch", frame(0x81, "{}"));
        } else {
            post("watch", "{}");
        }
        fill(Lane.LARGE_RESPONSES);
        other.ask(Lane.LARGE_RESPONSES, 1, Runnable::run, Turn::end);
        for (int i = 0; i < 5; i++) {
            tick(STALL.dividedBy(2));
            client.read(1);
        }
        assertThat(events.isCancelled).isFalse();

        tick(STALL.plusSeconds(1));
        assertThat(events.isCancelled).isTrue();
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void stalledBodyIsRefused() {
        client.say("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n{");
        other.ask(Lane.LARGE_REQUESTS, 1_000_000, Runnable::run, Turn::end);
        tick(STALL.plusSeconds(1));
        assertThat(client.heard()).contains("connection: close", "too many requests");
    }

    @Test
    void putThatMayBeWrittenDoesNotLookRefused() {
        post("kv/put", "{}");
        keys.ticket.hold(other.capacity(Lane.OPEN_CALLS));
        assertThat(client.heard()).startsWith("HTTP/1.1 503").contains("request timed out");
    }

    @Test
    void serviceLearnsThatTheClientIsGone() {
        post("watch", "{}");
        client.close();
        assertThat(events.isCancelled).isTrue();
    }

    @Test
    void everyRequestOfABodyIsSent() {
        post("watch", "{\"create_request\":{}}\n{\"cancel_request\":{\"watch_id\":3}} {}"
                + " ".repeat(50_000));
        assertThat(events.requests).hasSize(3);
        assertThat(events.requests.get(1).getCancelRequest().getWatchId()).isEqualTo(3);
        assertThat(used(Lane.LARGE_REQUESTS)).as("a watch keeps no turn").isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"create_request\":{}} nonsense}", "[", "{\"create_request\":7}"})
    void malformedRequestEndsTheCall(String text) {
        post("watch", text.equals("[") ? text.repeat(50_000) : text);
        assertThat(client.heard()).startsWith("HTTP/1.1 400").doesNotContain("Exception", "://",
                "\\n");
        assertThat(events.isCancelled).isTrue();
    }

    private void post(String path, String body) {
        client.say("POST /v3/" + path + " HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n"
                + body);
    }

    private void webSocket(String path, String frames) {
        client.say("GET /v3/" + path
                + " HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                + "Sec-WebSocket-Key: a2V5\r\n\r\n");
        client.say(frames);
    }

    /** A frame of a web socket, whose mask changes nothing. */
    private static String frame(int firstByte, String payload) {
        ByteBuf head = Unpooled.buffer().writeByte(firstByte);
        if (payload.length() > 0xFFFF) {
            head.writeByte(0xFF).writeLong(payload.length());
        } else if (payload.length() > 125) {
            head.writeByte(0xFE).writeShort(payload.length());
        } else {
            head.writeByte(0x80 | payload.length());
        }
        return head.writeInt(0).toString(StandardCharsets.ISO_8859_1) + payload;
    }

    /** Begins a POST on stream 1. */
    private void http2(String path, String header, String value) throws Http2Exception {
        ByteBuf block = Unpooled.buffer();
        new DefaultHttp2HeadersEncoder().encodeHeaders(1, new DefaultHttp2Headers().method("POST")
                .scheme("http").path(path).set(header, value), block);
        client.say(
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + http2Frame(Http2FrameTypes.SETTINGS, 0, 0, "")
                        + http2Frame(Http2FrameTypes.HEADERS, 4, 1,
                                block.toString(StandardCharsets.ISO_8859_1)));
    }

    private static String http2Frame(int type, int flags, int stream, String payload) {
        return Unpooled.buffer().writeMedium(payload.length()).writeByte(type).writeByte(flags)
                .writeInt(stream)
                .toString(StandardCharsets.ISO_8859_1) + payload;
    }

    @CanIgnoreReturnValue
    private Turn fill(Lane lane) {
        return Objects.requireNonNull(other.maybeTake(lane, other.capacity(lane)));
    }

    private long used(Lane lane) {
        return scheduler.load().lanes().stream().filter(one -> one.lane() == lane)
                .mapToLong(Load.OfLane::used).sum();
    }

    private void tick(Duration time) {
        for (long i = 0; i < time.dividedBy(Scheduler.TICK); i++) {
            scheduler.tick();
        }
        client.run();
    }

    /** Answers each range with {@link #LIST}, and a put when the test says so. */
    private static final class Keys implements LongAnswer {
        private static final int PART_BYTES = 50_000;

        private final List<ByteString> values = new ArrayList<>();
        private final Queue<StreamObserver<PutResponse>> puts = new ArrayDeque<>();
        private Ticket ticket = Ticket.UNSCHEDULED;
        private ByteString rest = LIST.toByteString();
        private boolean isLong;

        void put(RequestContext context, PutRequest request, StreamObserver<PutResponse> out) {
            ticket = context.ticket();
            values.add(request.getValue());
            puts.add(out);
        }

        void answerPut() {
            puts.element().onNext(PutResponse.getDefaultInstance());
            puts.remove().onCompleted();
        }

        void range(RequestContext context, RangeRequest request,
                StreamObserver<RangeResponse> out) {
            if (isLong) {
                Objects.requireNonNull(context.transport()).replaceMessage(this);
            }
            out.onNext(isLong ? RangeResponse.getDefaultInstance() : LIST);
            out.onCompleted();
        }

        @Override
        public int bytes() {
            return LIST.getSerializedSize();
        }

        @Override
        public void next(Consumer<ByteString> receiver) {
            ByteString part = rest.substring(0, Math.min(PART_BYTES, rest.size()));
            rest = rest.substring(part.size());
            receiver.accept(part);
        }
    }

    /** Sends large events as long as the call accepts them. */
    private static final class Events extends WatchGrpc.WatchImplBase {
        private final List<WatchRequest> requests = new ArrayList<>();
        private int left;
        private boolean isCancelled;

        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
            var stream = (ServerCallStreamObserver<WatchResponse>) out;
            stream.setOnCancelHandler(() -> isCancelled = true);
            stream.setOnReadyHandler(() -> {
                for (; stream.isReady() && left > 0; left--) {
                    stream.onNext(WatchResponse.newBuilder()
                            .addEvents(Event.newBuilder().setKv(LIST.getKvs(0))).build());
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
}
