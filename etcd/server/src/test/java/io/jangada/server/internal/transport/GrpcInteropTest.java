// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.testing.integration.AbstractInteropTest;
import io.grpc.testing.integration.TestServiceImpl;
import io.jangada.network.tcp.NettyLoops;
import io.jangada.server.OneMember;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.calls.Services;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs gRPC's own interoperability tests, with its client and its test service, against a client port. */
@Tag("thorough")
class GrpcInteropTest {
    private final EventLoopGroup loops = NettyLoops.create(1, new DefaultThreadFactory("interop"));
    private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
    private final HttpListener port;
    private final AbstractInteropTest cases = new AbstractInteropTest() {
        @Override
        protected ManagedChannelBuilder<?> createChannelBuilder() {
            return NettyChannelBuilder.forAddress(port.address()).usePlaintext()
                    .flowControlWindow(TEST_FLOW_CONTROL_WINDOW)
                    .maxInboundMessageSize(MAX_MESSAGE_SIZE);
        }

        @Override
        protected boolean metricsExpected() {
            return false;
        }

        @Override
        protected int operationTimeoutMillis() {
            return 60_000;
        }
    };

    GrpcInteropTest(@TempDir Path folder) throws Exception {
        GatedRegistry registry = new GatedRegistry();
        registry.open(List.of(ServerInterceptors.intercept(new TestServiceImpl(timers),
                TestServiceImpl.interceptors())));
        port = new GrpcPort(OneMember.config(folder).maxRequestBytes(10 << 20).build(),
                new ConnectionLimit(10), registry, Services.UNTRACED, null,
                UnaryOperator.identity())
                .listen(loops,
                        NettyLoops.usesEpoll()
                                ? EpollServerSocketChannel.class
                                : NioServerSocketChannel.class,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        cases.setUp();
    }

    @AfterEach
    void close() {
        cases.tearDown();
        port.close();
        timers.shutdownNow();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @ParameterizedTest
    @ValueSource(strings = {"emptyUnary", "emptyUnaryWithRetriableStream", "largeUnary",
        "serverCompressedUnary", "serverStreaming", "clientStreaming",
        "serverCompressedStreaming", "pingPong", "emptyStream", "cancelAfterBegin",
        "cancelAfterFirstResponse", "fullDuplexCallShouldSucceed",
        "halfDuplexCallShouldSucceed", "serverStreamingShouldBeFlowControlled", "veryLargeRequest",
        "veryLargeResponse", "exchangeMetadataUnaryCall",
        "exchangeMetadataStreamingCall", "deadlineNotExceeded", "deadlineExceeded",
        "deadlineExceededServerStreaming", "deadlineInPast",
        "maxInboundSize_exact", "maxInboundSize_tooBig", "gracefulShutdown", "customMetadata",
        "statusCodeAndMessage", "specialStatusMessage",
        "unimplementedMethod", "unimplementedService", "timeoutOnSleepingServer"})
    void casePasses(String name) throws Exception {
        AbstractInteropTest.class.getMethod(name).invoke(cases);
    }

    /* Without the probe: gRPC's test service cannot see whether a request was compressed. */
    @Test
    void requestsMayBeCompressed() throws Exception {
        cases.clientCompressedUnary(false);
        cases.clientCompressedStreaming(false);
    }
}
