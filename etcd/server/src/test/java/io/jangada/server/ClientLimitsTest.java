// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.network.Warnings;
import io.jangada.server.config.ClientLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits for a single client, and what happens when a client exceeds them. */
@Tag("thorough")
class ClientLimitsTest {
    private static final String RANGE = "etcdserverpb.KV/Range";
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final int VALUE_BYTES = 100_000;
    private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();
    private static final Duration NEVER = Duration.ZERO;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private OneMember start(ClientLimits limits) throws Exception {
        OneMember member = OneMember
                .start(OneMember.config(folder).limits(limits).maxConcurrentStreams(50).build());
        var _ = KVGrpc.newBlockingStub(member.channel()).put(PutRequest.newBuilder()
                .setKey(KEY).setValue(ByteString.copyFrom(new byte[VALUE_BYTES])).build());
        return member;
    }

    private static ClientLimits limits(Duration stall) {
        return new ClientLimits(100, 10_000, 1 << 30, stall, 100, 0, Map.of(),
                ClientLimits.DEFAULT.warningRequestDuration());
    }

    private static int port(OneMember member) {
        return member.server().clientAddresses().get(0).getPort();
    }

    private static RangeResponse get(OneMember member) {
        return KVGrpc.newBlockingStub(member.channel())
                .range(GET);
    }

    @Test
    void clientThatResetsItsStreamsTooFastIsDisconnected() throws Exception {
        try (OneMember member = start(limits(NEVER));
                RawHttp2 client = new RawHttp2(port(member), 65_535)) {
            int begun = 0;
            try {
                for (; begun < 5_000; begun++) {
                    client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 2 * begun + 1,
                            RawHttp2.headers(RANGE));
                    client.send(RawHttp2.RESET, 0, 2 * begun + 1, new byte[]{0, 0, 0, 8});
                }
            } catch (IOException _) {
                // The server has closed the connection, as expected.
            }
            client.readToEnd();
            assertThat(get(member).getKvsCount()).isEqualTo(1);
        }
    }

    @Test
    void clientMayCancelManyCalls() throws Exception {
        ClientLimits limits = new ClientLimits(100, 10_000, 1 << 30, NEVER,
                ClientLimits.DEFAULT.streamResetsMax(), 0, Map.of(),
                ClientLimits.DEFAULT.warningRequestDuration());
        try (OneMember member = start(limits);
                RawHttp2 client = new RawHttp2(port(member), 65_535)) {
            int stream = 1;
            for (; stream < 5_000; stream += 2) {
                client.call(stream, RANGE, GET);
                client.send(RawHttp2.RESET, 0, stream, new byte[]{0, 0, 0, 8});
            }
            client.call(stream, RANGE, GET);
            RawHttp2.Frame frame;
            do {
                frame = client.read().orElseThrow();
            } while (frame.stream() != stream);
            assertThat(frame.type()).isEqualTo(RawHttp2.HEADERS);
        }
    }

    /** Tokens may be long, and the client sends them with each call. */
    @Test
    void metadataAndHeadersHaveTheLimitsOfEtcd() throws Exception {
        try (OneMember member = start(limits(NEVER))) {
            Metadata metadata = new Metadata();
            metadata.put(Metadata.Key.of("long", Metadata.ASCII_STRING_MARSHALLER),
                    "x".repeat(1 << 20));
            assertThat(KVGrpc.newBlockingStub(member.channel())
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
                    .range(GET).getKvsCount()).isEqualTo(1);
            assertThat(statusOfHttp(member, 1_000_000)).contains(" 200 ");
            assertThat(statusOfHttp(member, 1_100_000)).contains(" 431 ");
        }
    }

    private static String statusOfHttp(OneMember member, int headerBytes) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(member))) {
            socket.getOutputStream()
                    .write(("GET /health HTTP/1.1\r\nHost: x\r\nLong: " + "x".repeat(headerBytes)
                            + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(16), StandardCharsets.US_ASCII);
        }
    }

    /** As deep as etcd's limit on the operations of a path permits. */
    @Test
    void transactionsMayBeNestedAsDeeplyAsInEtcd() throws Exception {
        try (OneMember member = OneMember.start(folder)) {
            TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(
                    RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)));
            for (int depth = 0; depth < 127; depth++) {
                txn = TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
            }
            var method = KVGrpc.getTxnMethod();
            TxnResponse done = ClientCalls.blockingUnaryCall(member.channel(),
                    method.toBuilder(method.getRequestMarshaller(), ProtoUtils
                            .marshallerWithRecursionLimit(TxnResponse.getDefaultInstance(), 300))
                            .build(),
                    CallOptions.DEFAULT, txn.build());
            assertThat(done.getSucceeded()).isTrue();
            assertThat(get(member).getKvsCount()).isEqualTo(1);
        }
    }

    /** The member holds only the keys. */
    @Test
    void deletionDoesNotHoldLongValues() throws Exception {
        ClientLimits limits = new ClientLimits(100, 10_000, 1 << 20, NEVER, 0, 0, Map.of(),
                ClientLimits.DEFAULT.warningRequestDuration());
        try (OneMember member = start(limits)) {
            var kv = KVGrpc.newBlockingStub(member.channel());
            for (int i = 0; i < 10; i++) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (int j = 0; j < 100; j++) {
                    txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("many" + i + "/" + j))
                            .setValue(ByteString.copyFrom(new byte[1_000]))));
                }
                assertThat(kv.txn(txn.build()).getSucceeded()).isTrue();
            }
            assertThat(kv.deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("many"))
                    .setRangeEnd(ByteString.copyFromUtf8("manz")).build()).getDeleted())
                    .isEqualTo(1_000);
        }
    }

    @Test
    void clientThatSendsEndlessHeadersIsDisconnected() throws Exception {
        try (OneMember member = start(limits(NEVER))) {
            for (int bytes : List.of(0, 1, 4_000)) {
                try (RawHttp2 client = new RawHttp2(port(member), 65_535)) {
                    client.send(RawHttp2.HEADERS, 0, 1, RawHttp2.headers(RANGE));
                    ByteArrayOutputStream block = new ByteArrayOutputStream();
                    while (block.size() < bytes) {
                        RawHttp2.field(block, "name", "value");
                    }
                    try {
                        for (int i = 0; i < 5_000; i++) {
                            client.send(RawHttp2.CONTINUATION, 0, 1,
                                    bytes == 1 ? new byte[]{0} : block.toByteArray());
                        }
                    } catch (IOException _) {
                        // The server has closed the connection, as expected.
                    }
                    client.readToEnd();
                }
            }
            assertThat(get(member).getKvsCount()).isEqualTo(1);
        }
    }

    /** The other streams of the connection continue: a waiting watcher, and calls whose answers are read. */
    @Test
    void unreadAnswerIsDroppedAndOtherCallsContinue() throws Exception {
        try (OneMember member = start(limits(Duration.ofMillis(300)));
                RawHttp2 client = new RawHttp2(port(member), 0)) {
            client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1,
                    RawHttp2.headers("etcdserverpb.Watch/Watch"));
            client.send(RawHttp2.DATA, 0, 1, RawHttp2.message(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build()));
            client.call(3, RANGE, GET);
            RawHttp2.Frame frame;
            do {
                frame = client.read().orElseThrow();
            } while (frame.type() != RawHttp2.RESET);
            assertThat(frame.stream()).isEqualTo(3);

            client.send(RawHttp2.WINDOW_UPDATE, 0, 1, new byte[]{0, 0, 127, 0});
            do {
                frame = client.read().orElseThrow();
            } while (frame.type() != RawHttp2.DATA);
            assertThat(frame.stream()).isEqualTo(1);
        }
    }

    @Test
    void clientThatDoesNotReadAcknowledgementsIsDisconnected() throws Exception {
        try (OneMember member = start(limits(Duration.ofMillis(300)));
                RawHttp2 client = new RawHttp2(port(member), 65_535)) {
            ByteArrayOutputStream many = new ByteArrayOutputStream();
            for (int i = 0; i < 10_000; i++) {
                many.write(RawHttp2.frame(RawHttp2.SETTINGS, 0, 0, new byte[0]));
            }
            byte[] frames = many.toByteArray();
            assertThatThrownBy(() -> {
                for (int i = 0; i < 10_000; i++) {
                    client.send(frames);
                }
            }).isInstanceOf(IOException.class);
            assertThat(get(member).getKvsCount()).isEqualTo(1);
        }
    }

    @Test
    void unreadAnswersStopNeitherReadsNorWritesOfOthers() throws Exception {
        ClientLimits limits = new ClientLimits(100, 10_000, 30 * VALUE_BYTES, NEVER, 100, 0,
                Map.of(), ClientLimits.DEFAULT.warningRequestDuration());
        try (OneMember member = start(limits);
                RawHttp2 client = new RawHttp2(port(member), 0)) {
            for (int stream = 1; stream < 98; stream += 2) {
                client.call(stream, RANGE, GET);
            }
            client.call(99, RANGE, GET.toBuilder().setKeysOnly(true).build());
            RawHttp2.Frame frame;
            do {
                frame = client.read().orElseThrow();
            } while (frame.stream() != 99);

            assertThat(get(member).getKvs(0).getValue().size()).isEqualTo(VALUE_BYTES);
            assertThat(KVGrpc.newBlockingStub(member.channel())
                    .put(PutRequest.newBuilder().setKey(KEY).build()).hasHeader()).isTrue();
        }
    }

    private static StatusRuntimeException untilRefused(OneMember member) {
        while (true) { // JUnit's time limit ends this.
            try {
                var _ = get(member);
                LockSupport.parkNanos(10_000_000);
            } catch (StatusRuntimeException refused) {
                return refused;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void streamAboveTheLimitIsRefused(boolean knowsTheLimit) throws Exception {
        try (OneMember member = start(limits(NEVER));
                Warnings grpc = new Warnings("io.grpc.netty");
                RawHttp2 client = new RawHttp2(port(member), 65_535)) {
            if (knowsTheLimit) {
                assertThat(client.read().orElseThrow().type()).isEqualTo(RawHttp2.SETTINGS);
                client.send(RawHttp2.SETTINGS, RawHttp2.ACK, 0, new byte[0]);
            }
            for (int i = 0; i < 50; i++) {
                client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 2 * i + 1,
                        RawHttp2.headers(RANGE));
            }
            client.call(101, RANGE, GET);
            RawHttp2.Frame frame;
            do {
                frame = client.read().orElseThrow();
            } while (frame.type() != RawHttp2.RESET);
            assertThat(frame.stream()).isEqualTo(101);
            assertThat(frame.payload().toByteArray()).containsExactly(0, 0, 0, 7); // REFUSED_STREAM

            client.send(RawHttp2.RESET, 0, 1, new byte[]{0, 0, 0, 8});
            client.call(103, RANGE, GET);
            do {
                frame = client.read().orElseThrow();
            } while (frame.stream() != 103);
            assertThat(frame.type()).as("the connection goes on").isEqualTo(RawHttp2.HEADERS);
            assertThat(grpc.lines()).isEmpty();
        }
    }

    @Test
    void connectionAboveTheLimitIsClosedAtOnce() throws Exception {
        ClientLimits limits = new ClientLimits(3, 10_000, 1 << 30, NEVER, 100, 0, Map.of(),
                ClientLimits.DEFAULT.warningRequestDuration());
        try (OneMember member = start(limits)) { // Its own channel is one connection.
            List<Socket> held = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                held.add(new Socket(InetAddress.getLoopbackAddress(), port(member)));
                held.get(i).getOutputStream().write("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"
                        .getBytes(StandardCharsets.US_ASCII));
                assertThat(held.get(i).getInputStream().read()).isEqualTo('H');
            }
            try (Socket surplus = new Socket(InetAddress.getLoopbackAddress(), port(member))) {
                surplus.setSoTimeout(60_000);
                assertThat(surplus.getInputStream().read()).isEqualTo(-1);
            }
            for (Socket one : held) {
                one.close();
            }
            assertThat(get(member).getKvsCount()).isEqualTo(1);
        }
    }

    @Test
    void waitingRangesAreLimited() throws Exception {
        ClientLimits limits = new ClientLimits(100, 1, 1 << 30, NEVER, 100, 0, Map.of(),
                ClientLimits.DEFAULT.warningRequestDuration());
        try (OneMember member = start(limits)) {
            RangeRequest all = RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1]))
                    .setRangeEnd(ByteString.copyFrom(new byte[1])).build();
            var kv = KVGrpc.newFutureStub(member.channel());
            int served = 0;
            int refused = 0;
            while (served == 0 || refused == 0) { // JUnit's time limit ends this.
                List<Future<RangeResponse>> open = new ArrayList<>();
                for (int i = 0; i < 50; i++) {
                    open.add(kv.range(all));
                }
                for (Future<RangeResponse> one : open) {
                    try {
                        var _ = one.get();
                        served++;
                    } catch (ExecutionException failure) {
                        assertThat(failure).hasMessageContaining("etcdserver: too many requests");
                        refused++;
                    }
                }
            }
        }
    }

    @Test
    void rateLimitOfAMethodDoesNotAffectOtherMethods() throws Exception {
        ClientLimits limits = new ClientLimits(100, 10_000, 1 << 30, NEVER, 100, 0,
                Map.of("Range", 1), ClientLimits.DEFAULT.warningRequestDuration());
        try (OneMember member = start(limits)) {
            StatusRuntimeException refused = untilRefused(member);
            assertThat(refused).hasMessageContaining("etcdserver: too many requests");
            for (int i = 0; i < 5; i++) {
                var _ = KVGrpc.newBlockingStub(member.channel())
                        .put(PutRequest.newBuilder().setKey(KEY).build());
            }
        }
    }
}
