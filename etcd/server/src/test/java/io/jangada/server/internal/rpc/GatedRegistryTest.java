// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ServerCalls;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.network.tcp.NettyLoops;
import io.jangada.server.OneMember;
import io.jangada.server.internal.transport.ConnectionLimit;
import io.jangada.server.internal.transport.GrpcPort;
import io.jangada.server.internal.transport.HttpListener;
import io.jangada.server.internal.transport.calls.Services;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that connect before the member is ready. */
class GatedRegistryTest {
    /** An empty HTTP/2 SETTINGS frame. */
    private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    private static final int SILENCE_MILLIS = 200;

    private final GatedRegistry registry = new GatedRegistry();
    private final List<String> puts = new ArrayList<>();
    private final EventLoopGroup loops = NettyLoops.create(1, new DefaultThreadFactory("interop"));
    private HttpListener port;
    private ManagedChannel channel;

    @BeforeEach
    void listen(@TempDir Path folder) throws Exception {
        port = new GrpcPort(OneMember.config(folder).build(), new ConnectionLimit(10),
                registry, Services.UNTRACED, null, UnaryOperator.identity())
                .listen(loops,
                        NettyLoops.usesEpoll()
                                ? EpollServerSocketChannel.class
                                : NioServerSocketChannel.class,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        channel = NettyChannelBuilder.forAddress(address()).usePlaintext().build();
    }

    private SocketAddress address() {
        return port.address();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void open() {
        registry.open(List.of(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(KVGrpc.getPutMethod(), ServerCalls.asyncUnaryCall((request, out) -> {
                    puts.add(request.getKey().toStringUtf8());
                    out.onNext(PutResponse.getDefaultInstance());
                    out.onCompleted();
                })).build()));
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
}
