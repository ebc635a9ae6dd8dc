// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member behind proxies that speak only HTTP/2. */
@Tag("slow")
class Http2RequestsTest {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1,
            NioIoHandler.newFactory());
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    @SuppressWarnings("NullAway.Init") // Before each test.
    private EtcdServer server;

    @BeforeEach
    void start() throws Exception {
        server = EtcdServer.start(ServerFlags.config(FlagValues.of(FlagArguments.parse(List.of(
                "--data-dir=" + folder.resolve("data"), "--heartbeat-interval=10",
                "--listen-client-urls=http://127.0.0.1:0,https://127.0.0.1:0", "--auto-tls",
                "--advertise-client-urls=http://127.0.0.1:1",
                "--listen-peer-urls=http://127.0.0.1:0",
                "--listen-metrics-urls=http://127.0.0.1:0")), Map.of())));
        server.ready().get();
    }

    @AfterEach
    void stop() {
        var _ = loops.shutdownGracefully();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grpcCallsAndHttpRequestsShareAConnection(boolean isTls) throws Exception {
        Channel proxy = connect(server.clientAddresses().get(isTls ? 1 : 0).getPort(), isTls);

        assertThat(text(ask(proxy, HttpMethod.GET, "/health", "")))
                .isEqualTo("200 {\"health\":\"true\",\"reason\":\"\"}");
        assertThat(text(ask(proxy, HttpMethod.POST, "/v3/kv/put",
                "{\"key\":\"aw==\",\"value\":\"dg==\"}"))).startsWith("200 {\"header\":");
        FullHttpRequest range = request(HttpMethod.POST, "/etcdserverpb.KV/Range",
                "\0\0\0\0\3\n\1k");
        range.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/grpc")
                .set(HttpHeaderNames.TE, "trailers");
        FullHttpResponse called = ask(proxy, range);
        assertThat(called.trailingHeaders().get("grpc-status")).isEqualTo("0");
        assertThat(text(called)).contains("\n\1k");
        assertThat(text(ask(proxy, HttpMethod.GET, "/version", ""))).startsWith("200 ");
        assertThat(text(ask(proxy, HttpMethod.GET, "/nothing", ""))).startsWith("404 ");
    }

    @Test
    void tooLongBodyIsRefusedAndTheConnectionStaysOpen() throws Exception {
        Channel proxy = connect(server.clientAddresses().get(0).getPort(), false);

        assertThat(text(ask(proxy, HttpMethod.POST, "/v3/kv/put", " ".repeat(4 << 20))))
                .startsWith("413 ");
        assertThat(text(ask(proxy, HttpMethod.GET, "/livez", ""))).isEqualTo("200 ok\n");
    }

    @Test
    void concurrentRequestsAreLimited() throws Exception {
        Channel proxy = connect(server.clientAddresses().get(0).getPort(), false);
        String watch = "{\"create_request\":{\"key\":\"aw==\"}}";
        for (int i = 0; i < Http2Requests.OPEN_MAX; i++) {
            assertThat(begin(proxy, request(HttpMethod.POST, "/v3/watch", watch))).isNotDone();
        }

        assertThat(begin(proxy, request(HttpMethod.GET, "/version", "")))
                .failsWithin(Duration.ofMinutes(1));
        FullHttpRequest call = request(HttpMethod.POST, "/etcdserverpb.KV/Range",
                "\0\0\0\0\3\n\1k");
        call.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/grpc");
        assertThat(text(ask(proxy, call))).as("gRPC calls have a separate limit")
                .startsWith("200 ");
    }

    @Test
    void metricsUrlServesMetricsOnly() throws Exception {
        Channel monitor = connect(server.httpAddresses().get(0).getPort(), false);

        assertThat(text(ask(monitor, HttpMethod.GET, "/metrics", "")))
                .contains("etcd_server_has_leader 1");
        assertThat(text(ask(monitor, HttpMethod.HEAD, "/metrics", ""))).isEqualTo("200 ");
    }

    private Channel connect(int port, boolean isTls) throws Exception {
        SslContext tls = SslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT, "h2"))
                .build();
        return new Bootstrap().group(loops).channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (isTls) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc()));
                        }
                        channel.pipeline().addLast(Http2FrameCodecBuilder.forClient().build(),
                                new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                    }
                }).connect("127.0.0.1", port).sync().channel();
    }

    private static FullHttpRequest request(HttpMethod method, String path, String body) {
        return new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, path,
                Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
    }

    private static FullHttpResponse ask(Channel connection, HttpMethod method, String path,
            String body) throws Exception {
        return ask(connection, request(method, path, body));
    }

    private static FullHttpResponse ask(Channel connection, FullHttpRequest request)
            throws Exception {
        return begin(connection, request).get();
    }

    /** Starts a request. The future fails if the stream ends without an answer. */
    private static CompletableFuture<FullHttpResponse> begin(Channel connection,
            FullHttpRequest request) throws Exception {
        CompletableFuture<FullHttpResponse> answer = new CompletableFuture<>();
        var _ = new Http2StreamChannelBootstrap(connection)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline().addLast(new Http2StreamFrameToHttpObjectCodec(false),
                                new HttpObjectAggregator(4 << 20),
                                new SimpleChannelInboundHandler<FullHttpResponse>() {
                                    @Override
                                    protected void channelRead0(ChannelHandlerContext context,
                                            FullHttpResponse response) {
                                        answer.complete(response.retain());
                                    }

                                    @Override
                                    public void channelInactive(ChannelHandlerContext context) {
                                        answer.completeExceptionally(new IOException("reset"));
                                    }
                                });
                    }
                }).open().sync().getNow().writeAndFlush(request);
        return answer;
    }

    private static String text(FullHttpResponse answer) {
        try {
            return answer.status().code() + " "
                    + answer.content().toString(StandardCharsets.UTF_8);
        } finally {
            answer.release();
        }
    }
}
