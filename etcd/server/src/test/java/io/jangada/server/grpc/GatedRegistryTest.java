// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.call.internal.RequestContext;
import io.jangada.server.call.internal.compat.Placeholders;
import io.jangada.server.http.ClientPortNegotiator;
import io.jangada.server.http.ConnectionLimit;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests clients that connect before the member is ready. */
@SuppressWarnings("deprecation") // The use in gRPC's own server is deprecated, but released: it has to keep working.
class GatedRegistryTest {
    /** An empty HTTP/2 SETTINGS frame. */
    private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    private static final int SILENCE_MILLIS = 200;

    private final GatedRegistry registry = new GatedRegistry();
    private final List<String> puts = new ArrayList<>();
    private final LongAnswers answers = new LongAnswers(new SecureRandom(), bytes -> {});
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void listen() throws IOException {
        server = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .protocolNegotiator(ClientPortNegotiator.grpc(new ConnectionLimit(10), 10,
                        Duration.ZERO, answers, registry))
                .directExecutor().fallbackHandlerRegistry(registry).build().start();
        channel = NettyChannelBuilder.forAddress(address()).usePlaintext().build();
    }

    private InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private void open() {
        registry.open(List.of(new Puts()), List.of());
    }

    private ListenableFuture<PutResponse> put(String key) {
        return KVGrpc.newFutureStub(channel)
                .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    /** A client regards a connection as established when it has received the server's settings. Until then it tries other members. */
    @Test
    void connectionIsEstablishedOnlyWhenTheMemberIsReady() throws Exception {
        try (Socket socket = new Socket()) {
            socket.connect(address());
            socket.getOutputStream()
                    .write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
            socket.getOutputStream().write(SETTINGS);
            socket.setSoTimeout(SILENCE_MILLIS);
            assertThatThrownBy(() -> socket.getInputStream().read())
                    .isInstanceOf(SocketTimeoutException.class);

            open();
            socket.setSoTimeout(0);
            byte[] frame = socket.getInputStream().readNBytes(SETTINGS.length);
            assertThat(frame[3]).as("the type of the frame").isEqualTo(SETTINGS[3]);
        }
    }

    @Test
    void clientThatSendsTooMuchTooEarlyIsDisconnected() throws Exception {
        try (Socket socket = new Socket()) {
            socket.connect(address());

            socket.getOutputStream().write("PRI ".getBytes(StandardCharsets.US_ASCII));
            assertThatThrownBy(() -> {
                while (true) {
                    socket.getOutputStream().write(new byte[64 << 10]);
                }
            }).isInstanceOf(IOException.class);
        }
    }

    @Tag("slow")
    @Test
    void waitingCallIsServedOnceTheMemberIsReady() throws Exception {
        var early = put("a");
        open();
        early.get();
        put("b").get();
        assertThat(puts).containsExactly("a", "b");
    }

    @Test
    void unknownMethodIsRefused() {
        var early = KVGrpc.newFutureStub(channel).range(RangeRequest.getDefaultInstance());
        open();
        assertThatThrownBy(() -> early.get()).cause()
                .satisfies(cause -> assertThat(Status.fromThrowable(cause).getCode())
                        .isEqualTo(Status.Code.UNIMPLEMENTED))
                .hasMessageContaining("etcdserverpb.KV/Range");
    }

    /** No member runs this use of the released classes. */
    @Test
    void longAnswerArrivesThroughGrpcsOwnServer() {
        RangeResponse whole = RangeResponse.newBuilder().setCount(7).build();
        registry.open(List.of(new KVGrpc.KVImplBase() {
            @Override
            public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
                new Placeholders(answers)
                        .of(RequestContext.of(out), out, RangeResponse.getDefaultInstance())
                        .complete(new LongAnswer() {
                            @Override
                            public int bytes() {
                                return whole.getSerializedSize();
                            }

                            @Override
                            public void next(Consumer<ByteString> part) {
                                part.accept(whole.toByteString());
                            }
                        });
            }
        }), List.of());
        assertThat(KVGrpc.newBlockingStub(channel).range(RangeRequest.getDefaultInstance()))
                .isEqualTo(whole);
    }

    private final class Puts extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> out) {
            puts.add(request.getKey().toStringUtf8());
            out.onNext(PutResponse.getDefaultInstance());
            out.onCompleted();
        }
    }
}
