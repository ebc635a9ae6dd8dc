// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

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
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * A member's client port, for a request over HTTP/1.1. The JDK's clients would not do: the checks of certificates need an SSLEngine, and the
 * packaged runtime has no {@code java.net.http}. Immutable.
 *
 * @param address has the host and the port
 * @param tls null for a port without TLS
 */
record HttpSource(URI address, @Nullable SslContext tls) {

    private static final int BODY_BYTES_MAX = 1 << 20;

    /** The body of the answer to a GET of {@code path}; empty unless it comes in time, with the status 200. Blocks. */
    Optional<String> get(String path, ClientLoops loops, long timeoutMillis) {
        CompletableFuture<Optional<String>> body = new CompletableFuture<>();
        String host = address.getHost().replaceAll("[\\[\\]]", "");
        Channel connection = loops.bootstrap().handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                if (tls != null) {
                    channel.pipeline().addLast(
                            checkingName(tls.newHandler(channel.alloc(), host, address.getPort())));
                }
                channel.pipeline().addLast(new HttpClientCodec(),
                        new HttpContentDecompressor(BODY_BYTES_MAX),
                        new HttpObjectAggregator(BODY_BYTES_MAX),
                        new Exchange(address.getAuthority(), path, body));
            }
        }).connect(new InetSocketAddress(host, address.getPort())).channel();
        var _ = connection.closeFuture()
                .addListener(_ -> body.complete(Optional.empty()));
        try {
            return body.completeOnTimeout(Optional.empty(), timeoutMillis, TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            var _ = connection.close();
        }
    }

    private static SslHandler checkingName(SslHandler handler) {
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        handler.engine().setSSLParameters(parameters);
        return handler;
    }

    /** Sends the request, and passes on the body of its answer. */
    private static final class Exchange extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final FullHttpRequest request;
        private final CompletableFuture<Optional<String>> body;

        Exchange(String authority, String path, CompletableFuture<Optional<String>> body) {
            this.body = body;
            request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path,
                    Unpooled.EMPTY_BUFFER);
            request.headers().set(HttpHeaderNames.HOST, authority)
                    .set(HttpHeaderNames.ACCEPT_ENCODING, HttpHeaderValues.GZIP);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var _ = context.writeAndFlush(request);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            body.complete(response.status().equals(HttpResponseStatus.OK)
                    ? Optional.of(response.content().toString(StandardCharsets.UTF_8))
                    : Optional.empty());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            body.complete(Optional.empty());
        }
    }
}
