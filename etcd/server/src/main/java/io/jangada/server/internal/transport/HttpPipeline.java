// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.jangada.network.tls.TlsContexts;
import io.jangada.server.internal.transport.connections.FirstBytes;
import io.jangada.server.internal.transport.connections.Http2Requests;
import io.jangada.server.internal.transport.connections.Http2Server;
import io.jangada.server.internal.transport.connections.HttpBytes;
import io.jangada.server.internal.transport.connections.HttpHandler;
import io.jangada.server.internal.transport.connections.StalledRequests;
import io.jangada.server.internal.transport.connections.TlsOpening;
import io.jangada.server.internal.transport.exchange.HttpAccess;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpService;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.time.Duration;
import java.util.List;

/** Sets up the HTTP connections of one type of port. Immutable. */
public final class HttpPipeline {
    /** The limit for the first line, and for all headers together (Go: DefaultMaxHeaderBytes). */
    private static final int HEADER_BYTES_MAX = 1 << 20;
    /** Netty's default, for the ports without gRPC. */
    private static final int RESETS_MAX = 200;

    final HttpService service;
    private final Duration stallTimeout;

    HttpPipeline(HttpAccess access, HttpEndpoint endpoint, int bodyBytesMax,
            Duration stallTimeout) {
        this.service = new HttpService(access, endpoint, bodyBytesMax);
        this.stallTimeout = stallTimeout;
    }

    /** Adds the handlers for an HTTP/1.1 connection after {@code context}, which is the last handler. The connection's loop calls it. */
    void addAfter(ChannelHandlerContext context) {
        // Netty's HttpServerCodec would close the connection of a client that sends many requests ahead.
        var decoder = new HttpRequestDecoder(new HttpDecoderConfig()
                .setMaxInitialLineLength(HEADER_BYTES_MAX).setMaxHeaderSize(HEADER_BYTES_MAX));
        HttpBytes bytes = new HttpBytes();
        context.pipeline().addLast(bytes, decoder, new HttpResponseEncoder(),
                new StalledRequests(stallTimeout), new HttpHandler(service, bytes));
    }

    /** Sets up connections on a port for HTTP only, with TLS. */
    ChannelInitializer<Channel> alone(TlsContexts tls) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new TlsOpening(tls, new Version()));
            }
        };
    }

    /** Sets up connections on a port for HTTP only. */
    ChannelInitializer<Channel> alone() {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new Version());
            }
        };
    }

    /** Recognizes HTTP/2 and HTTP/1.1 from the first bytes of a connection. */
    private final class Version extends FirstBytes {
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Integer.BYTES) {
                return;
            }
            if (isHttp2(in)) {
                new Http2Server(Http2Requests.OPEN_MAX, HEADER_BYTES_MAX, RESETS_MAX, stallTimeout,
                        codec -> new LongHeaders(codec, new HeaderMemory()), null, service)
                        .addTo(context.pipeline());
            } else {
                addAfter(context);
            }
            context.pipeline().remove(this); // Passes on the bytes that were read.
        }
    }
}
