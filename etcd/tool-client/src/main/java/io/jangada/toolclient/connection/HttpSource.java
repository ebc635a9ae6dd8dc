// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import io.grpc.HttpConnectProxiedSocketAddress;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContentDecompressor;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * A member's client port, for a request over HTTP/1.1. The JDK's clients would not do: the checks of certificates need an SSLEngine, and the
 * packaged runtime has no {@code java.net.http}. Immutable.
 *
 * @param address has the host and the port
 * @param tls null for a port without TLS
 * @param proxy may provide a tunnel to the port
 */
record HttpSource(URI address, @Nullable SslContext tls, HttpsProxy proxy) {

    private static final int BODY_BYTES_MAX = 1 << 20;

    /** The body of the answer to a GET of {@code path}; empty unless it comes in time, with the status 200. Blocks. */
    Optional<String> get(String path, ClientLoops loops, long timeoutMillis) {
        CompletableFuture<Optional<String>> body = new CompletableFuture<>();
        HttpConnectProxiedSocketAddress tunnel;
        try {
            tunnel = proxy.proxyFor(InetSocketAddress.createUnresolved(host(), address.getPort()));
        } catch (IOException _) {
            return Optional.empty();
        }
        Channel connection = loops.bootstrap().handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                if (tunnel == null) {
                    ask(channel, path, body);
                } else {
                    openTunnel(channel, tunnel, () -> ask(channel, path, body));
                }
            }
        }).connect(tunnel == null
                ? new InetSocketAddress(host(), address.getPort())
                : tunnel.getProxyAddress()).channel();
        var _ = connection.closeFuture()
                .addListener(_ -> body.complete(Optional.empty()));
        try {
            return body.completeOnTimeout(Optional.empty(), timeoutMillis, TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            var _ = connection.close();
        }
    }

    private String host() {
        return address.getHost().replaceAll("[\\[\\]]", "");
    }

    private void openTunnel(Channel channel, HttpConnectProxiedSocketAddress tunnel,
            Runnable whenOpen) {
        FullHttpRequest request = request(HttpMethod.CONNECT, address.getAuthority());
        if (tunnel.getUsername() != null) {
            request.headers().set(HttpHeaderNames.PROXY_AUTHORIZATION,
                    "Basic " + Base64.getEncoder().encodeToString(
                            (tunnel.getUsername() + ":" + tunnel.getPassword())
                                    .getBytes(StandardCharsets.UTF_8)));
        }
        channel.pipeline().addLast(new HttpClientCodec(), new HttpObjectAggregator(BODY_BYTES_MAX),
                new Exchange(request, _ -> {
                    channel.pipeline().toMap().values().forEach(channel.pipeline()::remove);
                    whenOpen.run();
                }));
    }

    private void ask(Channel channel, String path, CompletableFuture<Optional<String>> body) {
        if (tls != null) {
            channel.pipeline().addLast(
                    checkingName(tls.newHandler(channel.alloc(), host(), address.getPort())));
        }
        FullHttpRequest request = request(HttpMethod.GET, path);
        request.headers().set(HttpHeaderNames.ACCEPT_ENCODING, HttpHeaderValues.GZIP);
        channel.pipeline().addLast(new HttpClientCodec(),
                new HttpContentDecompressor(BODY_BYTES_MAX),
                new HttpObjectAggregator(BODY_BYTES_MAX),
                new Exchange(request, text -> body.complete(Optional.of(text))));
    }

    private FullHttpRequest request(HttpMethod method, String target) {
        FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, method, target,
                Unpooled.EMPTY_BUFFER);
        request.headers().set(HttpHeaderNames.HOST, address.getAuthority());
        return request;
    }

    private static SslHandler checkingName(SslHandler handler) {
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        return handler;
    }

    /** Sends the request, and passes on the body of its answer. Closes the connection unless the status is 200. */
    private static final class Exchange extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final FullHttpRequest request;
        private final Consumer<String> onBody;

        Exchange(FullHttpRequest request, Consumer<String> onBody) {
            this.request = request;
            this.onBody = onBody;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            if (context.channel().isActive()) { // In a tunnel.
                channelActive(context);
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var _ = context.writeAndFlush(request);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.status().equals(HttpResponseStatus.OK)) {
                onBody.accept(response.content().toString(StandardCharsets.UTF_8));
            } else {
                var _ = context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var _ = context.close();
        }
    }
}
