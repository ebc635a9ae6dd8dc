// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.transport.internal.compat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** A real gRPC server and its client, on one event loop, for one call. A test adds its handlers where a client port adds its own. */
final class GrpcConnection implements AutoCloseable {
    /** Complete when gRPC has told the service that the call is closed or cancelled. */
    final CompletableFuture<Boolean> end = new CompletableFuture<>();
    /** The messages that the client received; complete when the call has succeeded. */
    final CompletableFuture<List<RangeResponse>> received = new CompletableFuture<>();

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1,
            NioIoHandler.newFactory());
    private final BiConsumer<ChannelPipeline, Http2ConnectionEncoder> addHandlers;
    private Runnable shutDown = () -> {};

    GrpcConnection(BiConsumer<ChannelPipeline, Http2ConnectionEncoder> addHandlers) {
        this.addHandlers = addHandlers;
    }

    /** Starts a call that the service answers with {@code answers}. With one answer, the call is unary. */
    void call(CallOptions options, RangeResponse... answers) throws IOException {
        var method = KVGrpc.getRangeMethod().toBuilder()
                .setType(answers.length == 1 ? MethodType.UNARY : MethodType.SERVER_STREAMING)
                .build();
        var service = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(method, ServerCalls.asyncUnaryCall((request, out) -> answer(
                        (ServerCallStreamObserver<RangeResponse>) out, List.of(answers))))
                .build();
        Server server = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loop).workerEventLoopGroup(loop)
                .channelType(NioServerSocketChannel.class).directExecutor()
                .protocolNegotiator(new Negotiator()).addService(service).build().start();
        ManagedChannel client = NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
                .eventLoopGroup(loop).channelType(NioSocketChannel.class).directExecutor()
                .usePlaintext().build();
        shutDown = () -> {
            client.shutdownNow();
            server.shutdownNow();
        };
        ClientCalls.asyncServerStreamingCall(client.newCall(method, options),
                RangeRequest.newBuilder().setLimit(1).build(), new Receiver());
    }

    private void answer(ServerCallStreamObserver<RangeResponse> out, List<RangeResponse> answers) {
        out.setOnCloseHandler(() -> end.complete(true));
        out.setOnCancelHandler(() -> end.complete(true));
        answers.forEach(out::onNext);
        out.onCompleted();
    }

    /** Runs {@code task} on the loop, after the tasks that wait there, and waits for it. */
    void onLoop(Runnable task) {
        CompletableFuture.runAsync(task, loop).join();
    }

    @Override
    public void close() {
        shutDown.run();
        loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
    }

    private final class Negotiator implements ProtocolNegotiator {
        private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new ChannelInboundHandlerAdapter() {
                @Override
                public void handlerAdded(ChannelHandlerContext context) {
                    context.pipeline().replace(this, null, plain.newHandler(grpc));
                    addHandlers.accept(context.pipeline(), grpc.encoder());
                }
            };
        }

        @Override
        public AsciiString scheme() {
            return plain.scheme();
        }

        @Override
        public void close() {
            plain.close();
        }
    }

    private final class Receiver implements StreamObserver<RangeResponse> {
        private final List<RangeResponse> messages = new ArrayList<>();

        @Override
        public void onNext(RangeResponse message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            received.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            received.complete(messages);
        }
    }
}
