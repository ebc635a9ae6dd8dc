// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.network.Warnings;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.call.CallTransport;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.scheduler.Capacities;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.transport.calls.ClientChannels;
import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.jangada.server.internal.transport.calls.Http2Calls;
import io.jangada.server.internal.transport.calls.Services;
import io.jangada.server.internal.transport.connections.ConnectionDrain;
import io.jangada.server.internal.transport.connections.Http2Server;
import io.jangada.server.internal.transport.connections.Pings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends single frames to a connection in memory, and watches both the service's events and the frames that return. In virtual time. */
class Http2ServerTest {
    private static final String ERRORS_LOGGER = ConnectionErrors.class.getName();
    private static final int MESSAGE_BYTES_MAX = 100_000;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String WATCH = "/etcdserverpb.Watch/Watch";
    private static final String RANGE = "/etcdserverpb.KV/Range";

    private final List<String> events = new ArrayList<>();
    private final List<String> frames = new ArrayList<>();
    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);
    private final EmbeddedChannel server = new EmbeddedChannel();
    private final Http2ConnectionHandler codec = new Http2ConnectionHandlerBuilder().server(false)
            .frameListener(new Client()).build();
    private final EmbeddedChannel client = new EmbeddedChannel(codec);
    private final ChannelHandlerContext context = client.pipeline().context(codec);
    private final List<Served> calls = new ArrayList<>();
    /** A connection may have one large request at a time, and all calls 1 MiB. */
    private final Scheduler scheduler = new Scheduler(
            new Capacities(new Sizes(0, 4 << 20, 2), ClientLimits.DEFAULT), () -> 0);
    private int wanted = Integer.MAX_VALUE;
    private boolean reads = true;
    private boolean fails;
    private int receivedBytes;

    private record Served(ServerCall<BytesValue, BytesValue> call, RequestContext context) {
        CallTransport transport() {
            return Objects.requireNonNull(context.transport());
        }
    }

    Http2ServerTest() {
        var services = new Services(new HandlerRegistry() {
            @Override
            public ServerMethodDefinition<?, ?> lookupMethod(String name,
                    @Nullable String authority) {
                var marshaller = ProtoUtils.marshaller(BytesValue.getDefaultInstance());
                return ServerMethodDefinition.create(
                        MethodDescriptor.newBuilder(marshaller, marshaller).setFullMethodName(name)
                                .setType(WATCH.endsWith(name)
                                        ? MethodType.BIDI_STREAMING
                                        : MethodType.UNARY)
                                .build(),
                        (Handler<BytesValue, BytesValue>) (request, call, _) -> serve(request,
                                call));
            }
        }, Services.UNTRACED);
        server.freezeTime();
        server.config().setAllocator(memory);
        new ClientChannels(scheduler, new AuthStore(), false).add(server);
        new Http2Server(10, 8 << 10, 0, MINUTE,
                codec -> new LongHeaders(codec, new HeaderMemory()),
                new Http2Server.Calls(services, MESSAGE_BYTES_MAX,
                        new Pings.Times(Duration.ofHours(1), Duration.ofHours(2), MINUTE)),
                null).addTo(server.pipeline());
        exchange();
    }

    @AfterEach
    void closingEndsEachCallOnceAndFreesItsMemory() {
        server.unsafe().close(server.newPromise());
        server.finishAndReleaseAll();
        client.releaseOutbound();
        assertThat(events).filteredOn(event -> event.equals("cancel") || event.equals("complete"))
                .hasSameSizeAs(calls);
        assertThat(scheduler.load().lanes())
                .allMatch(lane -> lane.used() == 0 && lane.waiting() == 0);
        assertThat(calls).allMatch(served -> served.context.lifetime().isCancelled());
        assertThat(memory.metric().usedDirectMemory()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 7, 1_000, 16_000})
    void messagesMayBeCutAnywhere(int frameBytes) {
        begin(1, headers(WATCH));
        ByteBuf all = Unpooled.copiedBuffer(message(3), message(0), message(2_000), message(1));
        while (all.isReadable()) {
            send(1, all.readRetainedSlice(Math.min(frameBytes, all.readableBytes())),
                    !all.isReadable());
        }
        assertThat(events).containsExactly("ready", "request 3", "request 0", "request 2000",
                "request 1", "half close");
    }

    @ParameterizedTest
    @CsvSource({
        "identity, 00000186a1, 8 grpc: received message larger than max (100001 vs. 100000)",
        "identity, 00ffffffff, 8 grpc: received message larger than max",
        "identity, 000000, 13 the client closed the stream in the middle",
        "identity, 00000000020a, 13 the client closed the stream in the middle",
        "identity, 0100000000, 13 malformed gRPC request: the compression flag 1",
        "gzip, 0200000000, 13 malformed gRPC request: the compression flag 2",
        "gzip, 010000000100, 13 the compressed message",
        "identity, 0000000001ff, 13 Invalid protobuf"})
    void badMessageEndsOnlyItsCall(String encoding, String hex, String status) {
        begin(1, headers(RANGE).set("grpc-encoding", encoding));
        send(1, Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)), true);
        assertThat(frames).singleElement().asString().startsWith("end " + status);
        assertThat(events).containsExactly("ready", "cancel");
        assertThat(server.isOpen()).isTrue();
    }

    @Test
    void limitHoldsForTheDecompressedMessage() throws IOException {
        ByteBuf zipped = Unpooled.buffer().writeByte(1).writeInt(0);
        try (var out = new GZIPOutputStream(new ByteBufOutputStream(zipped))) {
            value(MESSAGE_BYTES_MAX).writeTo(out);
        }
        begin(1, headers(RANGE).set("grpc-encoding", "gzip"));
        send(1, zipped.setInt(1, zipped.readableBytes() - 5), true);
        assertThat(frames)
                .containsExactly(
                        "end 8 grpc: received message after decompression larger than max 100000");
    }

    @ParameterizedTest
    @CsvSource({"grpc-timeout, soon, 13 invalid grpc-timeout: soon",
        "grpc-encoding, zstd, 12 grpc-encoding zstd", "a-bin, ?, 13 the header a-bin",
        ":method, GET, 13 the HTTP method is GET", "content-type, text/plain, 13 this port",
        ":path, x, 12 the path", "grpc-timeout, 0n, 4 context deadline"})
    void badHeaderReachesNoService(String name, String value, String status) {
        begin(1, headers(RANGE).set(name, value));
        assertThat(frames).hasSize(2).endsWith("reset 0").first().asString()
                .startsWith("end " + status);
        assertThat(calls).isEmpty();
    }

    @Test
    void earlyTrailersCloseTheStreamAndFramesThatCrossThemAreIgnored() {
        answering(WATCH).call.close(Status.UNAVAILABLE, new Metadata());
        exchange();
        assertThat(frames).containsExactly("end 14 null", "reset 0");
        assertThat(events).endsWith("complete");

        var _ = codec.encoder().frameWriter().writeData(context, 1, message(1), 0, false,
                context.newPromise());
        client.flush();
        carry(client, server);
        assertThat(server.outboundMessages()).isEmpty();
        assertThat(server.isOpen()).isTrue();
    }

    @Test
    void requestsWaitAtTheClientUntilTheServiceAsksAndHoldUpNoOtherCall() {
        wanted = 0;
        begin(1, headers(WATCH));
        IntStream.range(0, 100).forEach(_ -> send(1, message(50_000), false));
        assertThat(memory.metric().usedDirectMemory()).isBetween(1L,
                2L * Http2Calls.STREAM_WINDOW_BYTES);
        wanted = 1;
        begin(3, headers(WATCH));
        send(3, message(7), false);
        assertThat(events).containsExactly("ready", "ready", "request 7");

        calls.get(0).call.request(99);
        exchange();
        assertThat(events).filteredOn("request 50000"::equals).hasSize(99);
    }

    @Test
    void largeRequestWaitsAtTheClientForItsTurnAndASmallOnePassesIt() {
        for (int stream : List.of(1, 3, 5)) {
            begin(stream, headers(RANGE));
            send(stream, message(stream == 5 ? 7 : 99_000 + stream), true);
        }
        assertThat(events).contains("request 99001", "request 7").doesNotContain("request 99003");
        assertThat(memory.metric().usedDirectMemory())
                .isLessThanOrEqualTo(Http2Calls.STREAM_WINDOW_BYTES);

        calls.get(0).call.close(Status.OK, new Metadata());
        exchange();

        assertThat(events).contains("request 99003");
    }

    @Test
    void callThatMayLastForEverGivesItsTurnBack() {
        for (int stream : List.of(1, 3)) {
            begin(stream, headers("/v3electionpb.Election/Campaign"));
            send(stream, message(99_000), true);
        }

        assertThat(events).filteredOn("request 99000"::equals).hasSize(2);
        assertThat(scheduler.clients().get(0).heldBytes()).isGreaterThan(2 * 99_000);
    }

    @Test
    void compressedRequestTakesATurnByItsPlainSize() throws IOException {
        for (int stream : List.of(1, 3)) {
            ByteBuf zipped = Unpooled.buffer().writeByte(1).writeInt(0);
            try (var out = new GZIPOutputStream(new ByteBufOutputStream(zipped))) {
                value(99_000).writeTo(out);
            }
            begin(stream, headers(RANGE).set("grpc-encoding", "gzip"));
            send(stream, zipped.setInt(1, zipped.readableBytes() - 5), true);
        }

        assertThat(events).containsOnlyOnce("request 99000");
    }

    @Test
    void responseCountsUntilTheSocketHasTakenIt() {
        reads = false;
        answering(WATCH).call.sendMessage(value(200_000));
        exchange();

        assertThat(scheduler.clients()).singleElement().satisfies(one -> {
            assertThat(one.heldBytes()).isBetween(200_000L, 250_000L);
            assertThat(one.sentBytes()).isBetween(1L, 65_535L);
        });
    }

    @ParameterizedTest
    @CsvSource({"KV/Range, true, end 2 etcdserver: too many requests",
        "KV/Txn, false, end 2 etcdserver: too many requests; reset 0",
        "KV/Txn, true, end 14 etcdserver: request timed out", "Watch/Watch, false, reset 2"})
    void callLooksRefusedOnlyIfItHasCertainlyChangedNothing(String method, boolean hasArrived,
            String end) {
        Served served = answering("/etcdserverpb." + method);
        send(1, message(1), hasArrived);

        served.context.ticket().hold(2 << 20);
        served.call.sendMessage(value(1));
        served.call.close(Status.OK, new Metadata());
        exchange();

        assertThat(String.join("; ", frames)).isEqualTo(end);
        assertThat(server.isOpen()).isTrue();
    }

    @Test
    void serviceIsReadyAgainWhenTheClientHasRead() {
        var call = answering(WATCH).call;
        call.sendMessage(value(200_000));
        assertThat(call.isReady()).isFalse();
        exchange();
        assertThat(call.isReady()).isTrue();
        assertThat(events).containsExactly("ready", "ready");
    }

    @Test
    void deadlineEndsACallWhoseClientDoesNot() {
        begin(1, headers(WATCH).set("grpc-timeout", "50S"));
        pass(MINUTE);
        assertThat(frames).containsExactly("reset 8");
        assertThat(events).endsWith("cancel");
    }

    @Test
    void serviceThatThrowsEndsOnlyItsCall() {
        fails = true;
        begin(1, headers(RANGE));
        send(1, message(1), true);
        assertThat(frames)
                .containsExactly("end 2 request failed unexpectedly: see the member's log");
        assertThat(events).containsExactly("ready", "cancel");
        assertThat(server.isOpen()).isTrue();
    }

    @Test
    void resetDropsTheUnreadMessages() {
        reads = false;
        Served served = answering(WATCH);
        served.call.sendMessage(value(200_000));
        exchange();
        served.transport().reset();
        served.call.sendMessage(value(200_000));
        exchange();
        assertThat(frames).containsExactly("reset 2");
        assertThat(memory.metric().usedDirectMemory()).isZero();
    }

    @Test
    void longAnswerEndsAfterItsLastPart() {
        Queue<Consumer<ByteString>> asked = beginLongAnswer();
        givePart(asked, 100_000);
        assertThat(frames).isEmpty();
        givePart(asked, 100_000);
        assertThat(frames).containsExactly("end 0 null");
        assertThat(events).endsWith("complete");
        assertThat(asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200_001})
    void partThatDoesNotFitResetsTheStream(int bytes) {
        givePart(beginLongAnswer(), bytes);
        assertThat(frames).containsExactly("reset 2");
    }

    @Test
    void unreadLongAnswerGetsNoFurtherPartAndIsDropped() {
        reads = false;
        Queue<Consumer<ByteString>> asked = beginLongAnswer();
        pass(MINUTE);
        pass(MINUTE);
        assertThat(frames).as("the member has not made a part yet").isEmpty();

        givePart(asked, 100_000);
        pass(MINUTE);
        pass(MINUTE);
        assertThat(asked).isEmpty();
        assertThat(frames).containsExactly("reset 2");
    }

    @Test
    void clientMayPingOftenOnlyWhileItGetsAnswers() {
        var call = answering(WATCH).call;
        for (int i = 0; i < 10; i++) {
            call.sendMessage(value(1));
            exchange();
            ping();
        }
        ping();
        ping();
        assertThat(frames).isEmpty();
        ping();
        assertThat(frames).containsExactly("go away too_many_pings");
    }

    @Test
    void silentClientStaysOnlyIfItAnswersPings() {
        pass(Duration.ofHours(2));
        pass(MINUTE);
        assertThat(frames).containsExactly("ping");
        assertThat(server.isOpen()).isTrue();
        for (Duration silence : List.of(Duration.ofHours(2), MINUTE)) {
            server.advanceTimeBy(silence.toNanos(), TimeUnit.NANOSECONDS);
            server.runPendingTasks();
        }
        assertThat(server.isOpen()).isFalse();
    }

    @Test
    void closedConnectionLeavesNoTimer() {
        begin(1, headers(WATCH).set("grpc-timeout", "9H"));
        pass(Duration.ofHours(2));
        assertThat(frames).containsExactly("ping");
        var _ = server.pipeline().firstContext().close();
        server.runPendingTasks();
        assertThat(server.runScheduledPendingTasks()).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"x-request-id, ' 17'", "keep-alive, timeout=5", "te, gzip", "upgrade, h2c"})
    void headerThatEtcdAcceptsIsAccepted(String name, String value) {
        sendAtOnce(name, value);
        assertThat(events).containsExactly("ready", "request 1", "half close");
    }

    @ParameterizedTest
    @CsvSource({"connection, close", "Upper, 1", "a b, 1", "a, 'b\nc'", ":other, 1",
        ":path, /twice", "content-length, many"})
    void malformedHeaderEndsOnlyItsCall(String name, String value) {
        sendAtOnce(name, value);
        assertThat(frames).containsExactly("reset 1");
        begin(3, headers(WATCH));
        assertThat(events).containsExactly("ready");
    }

    private void sendAtOnce(String name, String value) {
        var _ = codec.encoder().writeHeaders(context, 1,
                new DefaultHttp2Headers(false).add(headers(RANGE)).add(name, value), 0, false,
                context.newPromise());
        send(1, message(1), true);
    }

    @Test
    void headersCountForTheirClientInTransitAndWhileTheCallIsOpen() {
        long idleBytes = scheduler.clients().get(0).heldBytes();
        var _ = codec.encoder().writeHeaders(context, 1,
                headers(WATCH).set("long", "~".repeat(7_000)), 0, false, context.newPromise());
        client.flush();
        server.writeInbound(client.<ByteBuf>readOutbound()); // The head of the frame.
        assertThat(calls).isEmpty();
        assertThat(scheduler.clients().get(0).heldBytes()).isGreaterThan(idleBytes + 7_000);
        exchange();
        assertThat(scheduler.clients().get(0).heldBytes() - idleBytes).isBetween(7_000L,
                13_999L);
        calls.get(0).call.close(Status.OK, new Metadata());
        exchange();
        assertThat(scheduler.clients().get(0).heldBytes()).isEqualTo(idleBytes);
    }

    @ParameterizedTest
    @CsvSource({"gzip, 15000, true", "identity, 15000, false", "gzip, 500, false",
        "gzip, 40000, false"})
    void responseHasTheCompressionOfItsRequestUnlessItWouldHoldUpALoop(String encoding, int bytes,
            boolean isCompressed) {
        begin(1, headers(WATCH).set("grpc-encoding", encoding).set("grpc-accept-encoding", "gzip"));
        calls.get(0).call.sendHeaders(new Metadata());
        calls.get(0).call.sendMessage(value(bytes));
        exchange();
        assertThat(scheduler.clients().get(0).sentBytes() < bytes).isEqualTo(isCompressed);
    }

    @Test
    void errorInsideTheCodecIsLogged() {
        server.pipeline().get(Http2ConnectionHandler.class).decoder()
                .frameListener(new Http2FrameAdapter() {
                    @Override
                    public void onPingRead(ChannelHandlerContext ignored, long data) {
                        throw new NoSuchMethodError("planted");
                    }
                });
        try (Warnings warnings = new Warnings(ERRORS_LOGGER)) {
            ping();
            assertThat(warnings.lines()).contains("connection failed unexpectedly from=embedded");
        }
        assertThat(server.isOpen()).isFalse();
    }

    @Test
    void lackOfDirectMemoryIsLogged() {
        try (Warnings warnings = new Warnings(ERRORS_LOGGER)) {
            server.pipeline().fireExceptionCaught(new OutOfMemoryError("planted"));
            assertThat(warnings.lines()).contains("connection failed unexpectedly from=embedded");
        }
        assertThat(server.isOpen()).isFalse();
    }

    @Test
    void shortAnswerIsOneWrite() {
        var call = answering(RANGE).call;
        send(1, message(0), true);
        call.sendMessage(value(1));
        call.close(Status.OK, new Metadata());
        server.runPendingTasks();
        assertThat(server.outboundMessages()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 4096, 9", "100, 0, 5000", "65535, 0, 16376", "65535, 4096, 16377"})
    void shortAnswersKeepToTheClientsSettings(int windowBytes, int tableBytes, int valueBytes) {
        announce(new Http2Settings().initialWindowSize(windowBytes).headerTableSize(tableBytes));
        IntStream.range(0, 20).forEach(i -> answer(2 * i + 1, valueBytes));
        assertThat(frames).hasSize(20).containsOnly("end 0 null");
        assertThat(receivedBytes).isEqualTo(20 * message(valueBytes).readableBytes());
        assertThat(events).doesNotContain("cancel");
    }

    @Test
    void shortAnswerThatTheClientDoesNotReadIsDropped() {
        reads = false;
        announce(new Http2Settings().initialWindowSize(10));
        answer(1, 5_000);
        pass(MINUTE);
        pass(MINUTE);
        assertThat(frames).singleElement().asString().startsWith("reset");
        assertThat(events).endsWith("cancel");
    }

    @Test
    void shortAnswerWhoseHeadersCannotBeEncodedEndsOnlyItsCall() throws Http2Exception {
        server.pipeline().get(Http2ConnectionHandler.class).encoder().configuration()
                .headersConfiguration()
                .maxHeaderListSize(10);
        answer(1, 5_000);
        assertThat(frames).containsExactly("reset 1");
        assertThat(server.isOpen()).isTrue();
    }

    @Test
    void answeredCallLeavesNoTimer() {
        begin(1, headers(RANGE).set("grpc-timeout", "1S"));
        send(1, message(0), true);
        calls.get(0).call.close(Status.OK, new Metadata());
        exchange();
        pass(MINUTE);
        assertThat(frames).containsExactly("end 0 null");
    }

    @Test
    void drainWaitsForACallThatCrossesItsGoAway() {
        var _ = codec.encoder().writeHeaders(context, 1,
                headers("/etcdserverpb.KV/Put"), 0, false, context.newPromise());
        var drained = ConnectionDrain.begin(server);
        server.runPendingTasks();
        send(1, message(1), true);
        pass(Duration.ofSeconds(1));
        assertThat(codec.connection().local().lastStreamKnownByPeer()).isOne();
        assertThat(drained).isNotDone();

        calls.get(0).call.close(Status.OK, new Metadata());
        server.runPendingTasks();
        server.advanceTimeBy(1, TimeUnit.SECONDS);
        server.runPendingTasks();
        assertThat(drained).as("before the client has read the response").isNotDone();
        exchange();

        assertThat(frames).containsExactly("go away ", "ping", "go away ", "end 0 null", "ping");
        assertThat(drained).isDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {WATCH, "/v3lockpb.Lock/Lock", "/v3electionpb.Election/Campaign"})
    void drainWaitsForALockButNotForAWatch(String path) {
        begin(1, headers(path));
        var drained = ConnectionDrain.begin(server);
        exchange();
        assertThat(drained.isDone()).isEqualTo(path.equals(WATCH));
    }

    @Test
    void drainWaitsOnlyBrieflyForASilentClientAndServesNoLaterCall() {
        var drained = ConnectionDrain.begin(server);
        server.runPendingTasks();
        assertThat(drained).isNotDone();
        server.advanceTimeBy(400, TimeUnit.MILLISECONDS);
        server.runPendingTasks();
        assertThat(drained).isDone();

        begin(1, headers(RANGE));

        assertThat(calls).isEmpty();
        assertThat(codec.connection().local().lastStreamKnownByPeer()).isZero();
    }

    @Test
    void callBehindTheLastGoAwayLeavesTheOpenCallsAlone() {
        begin(1, headers("/etcdserverpb.KV/Put"));
        var drained = ConnectionDrain.begin(server);
        exchange();

        // The client's codec would begin no call after a GOAWAY.
        Http2FrameWriter writer = codec.encoder().frameWriter();
        var _ = writer.writeHeaders(context, 3, headers(RANGE), 0, false,
                context.newPromise());
        var _ = writer.writeData(context, 3, Unpooled.wrappedBuffer(message(1)), 0, true,
                context.newPromise());
        send(1, message(1), true);
        calls.get(0).call.close(Status.OK, new Metadata());
        exchange();

        assertThat(calls).hasSize(1);
        assertThat(frames).containsExactly("go away ", "ping", "go away ", "end 0 null", "ping");
        assertThat(drained).isDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {WATCH, "/etcdserverpb.Lease/LeaseKeepAlive",
        "/etcdserverpb.KV/RangeStream", "/etcdserverpb.Maintenance/Snapshot",
        "/v3electionpb.Election/Observe"})
    void streamBehindTheLastGoAwayLeavesAWaitingLockAlone(String path) {
        begin(1, headers("/v3lockpb.Lock/Lock"));
        send(1, message(1), true);
        var drained = ConnectionDrain.begin(server);
        exchange();

        Http2FrameWriter writer = codec.encoder().frameWriter();
        var _ = writer.writeHeaders(context, 3, headers(path), 0, false, context.newPromise());
        for (int i = 0; i < 2; i++) {
            var _ = writer.writeData(context, 3, Unpooled.wrappedBuffer(message(1)), 0, false,
                    context.newPromise());
            var _ = writer.writeWindowUpdate(context, 3, 1, context.newPromise());
            exchange();
        }
        var _ = writer.writeRstStream(context, 3, Http2Error.CANCEL.code(), context.newPromise());
        exchange();
        assertThat(drained).isNotDone();
        calls.get(0).call.close(Status.OK, new Metadata());
        exchange();

        assertThat(calls).hasSize(1);
        assertThat(frames).containsExactly("go away ", "ping", "go away ", "end 0 null", "ping");
        assertThat(drained).isDone();
    }

    private void announce(Http2Settings settings) {
        var _ = codec.encoder().writeSettings(context, settings, context.newPromise());
        exchange();
    }

    private void answer(int stream, int valueBytes) {
        begin(stream, headers(RANGE));
        send(stream, message(0), true);
        var call = calls.getLast().call;
        call.sendHeaders(new Metadata());
        call.sendMessage(value(valueBytes));
        call.close(Status.OK, new Metadata());
        exchange();
    }

    private ServerCall.Listener<BytesValue> serve(RequestContext request,
            ServerCall<BytesValue, BytesValue> call) {
        calls.add(new Served(call, request));
        call.request(wanted);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(BytesValue request) {
                if (fails) {
                    throw new IllegalStateException("planted");
                }
                events.add("request " + request.getValue().size());
            }

            @Override
            public void onHalfClose() {
                events.add("half close");
            }

            @Override
            public void onReady() {
                events.add("ready");
            }

            @Override
            public void onCancel() {
                events.add("cancel");
            }

            @Override
            public void onComplete() {
                events.add("complete");
            }
        };
    }

    private Served answering(String path) {
        begin(1, headers(path));
        calls.get(0).call.sendHeaders(new Metadata());
        return calls.get(0);
    }

    private Queue<Consumer<ByteString>> beginLongAnswer() {
        Queue<Consumer<ByteString>> asked = new ArrayDeque<>();
        Served served = answering(RANGE);
        send(1, message(0), true);
        served.transport().replaceMessage(new LongAnswer() {
            @Override
            public int bytes() {
                return 200_000;
            }

            @Override
            public void next(Consumer<ByteString> part) {
                asked.add(part);
            }
        });
        served.call.sendMessage(value(0));
        served.call.close(Status.OK, new Metadata());
        exchange();
        return asked;
    }

    private void givePart(Queue<Consumer<ByteString>> asked, int bytes) {
        asked.remove().accept(value(bytes).getValue());
        exchange();
        pass(Duration.ofNanos(1));
    }

    private static Http2Headers headers(String path) {
        return new DefaultHttp2Headers().method("POST").scheme("http").path(path)
                .set("content-type", "application/grpc+proto");
    }

    private static BytesValue value(int bytes) {
        return BytesValue.of(ByteString.copyFrom(new byte[bytes]));
    }

    private static ByteBuf message(int valueBytes) {
        byte[] encoded = value(valueBytes).toByteArray();
        return Unpooled.buffer().writeByte(0).writeInt(encoded.length).writeBytes(encoded);
    }

    private void begin(int stream, Http2Headers headers) {
        var _ = codec.encoder().writeHeaders(context, stream, headers, 0, false,
                context.newPromise());
        exchange();
    }

    private void send(int stream, ByteBuf data, boolean isLast) {
        var _ = codec.encoder().writeData(context, stream, data, 0, isLast,
                context.newPromise());
        exchange();
    }

    private void ping() {
        var _ = codec.encoder().writePing(context, false, 1, context.newPromise());
        exchange();
    }

    private void pass(Duration time) {
        server.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        exchange();
    }

    private void exchange() {
        client.flush();
        server.runPendingTasks();
        while (carry(client, server) + carry(server, client) > 0 || server.hasPendingTasks()) {
            server.runPendingTasks();
        }
    }

    private static int carry(EmbeddedChannel from, EmbeddedChannel to) {
        int count = 0;
        for (; to.isOpen() && !from.outboundMessages().isEmpty(); count++) {
            ByteBuf bytes = from.readOutbound();
            to.writeInbound(Unpooled.copiedBuffer(bytes));
            bytes.release();
        }
        return count;
    }

    private final class Client extends Http2FrameAdapter {
        @Override
        public int onDataRead(ChannelHandlerContext ignored, int stream, ByteBuf data, int padding,
                boolean isLast) {
            receivedBytes += data.readableBytes();
            return reads ? data.readableBytes() : 0;
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext ignored, int stream, Http2Headers headers,
                int dependency, short weight, boolean isExclusive,
                int padding, boolean isLast) {
            if (isLast) {
                frames.add("end " + headers.get("grpc-status") + " " + headers.get("grpc-message"));
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext ignored, int stream, long code) {
            frames.add("reset " + code);
        }

        @Override
        public void onPingRead(ChannelHandlerContext ignored, long data) {
            frames.add("ping");
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext ignored, int lastStream, long code,
                ByteBuf reason) {
            frames.add("go away " + reason.toString(StandardCharsets.UTF_8));
        }
    }
}
