// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.jangada.network.tls.TlsContexts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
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

    private final HttpAccess access;
    private final HttpEndpoint endpoint;
    private final int bodyBytesMax;
    private final Duration stallTimeout;

    HttpPipeline(HttpAccess access, HttpEndpoint endpoint, int bodyBytesMax,
            Duration stallTimeout) {
        this.stallTimeout = stallTimeout;
        this.access = access;
        this.endpoint = endpoint;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** The maximum length of a request's body. */
    int bodyBytesMax() {
        return bodyBytesMax;
    }

    /** The headers that each answer to {@code request} has. */
    HttpHeaders answerHeaders(HttpRequest request) {
        return access.answer(request.headers());
    }

    /** Answers {@code exchange}, now or later. */
    void answer(HttpExchange exchange) {
        access.pass(exchange, endpoint);
    }

    /**
     * Adds the handlers for an HTTP/1.1 connection after {@code context}. First it removes the handlers that are already there: one of
     * gRPC's holds writes back until an HTTP/2 connection is complete. The connection's loop calls it.
     */
    void addAfter(ChannelHandlerContext context) {
        while (!context.handler().equals(context.pipeline().last())) {
            context.pipeline().removeLast();
        }
        // Netty's HttpServerCodec would close the connection of a client that sends many requests ahead.
        var decoder = new HttpRequestDecoder(new HttpDecoderConfig()
                .setMaxInitialLineLength(HEADER_BYTES_MAX).setMaxHeaderSize(HEADER_BYTES_MAX));
        HttpBytes bytes = new HttpBytes();
        context.pipeline().addLast(bytes, decoder, new HttpResponseEncoder(), new StalledRequests(stallTimeout), new HttpHandler(this, bytes));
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
    private final class Version extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Integer.BYTES) {
                return;
            }
            if (in.getInt(in.readerIndex()) == ClientPortNegotiator.HTTP2_PREFACE) {
                new Http2Server(Http2Requests.OPEN_MAX, HEADER_BYTES_MAX, RESETS_MAX, stallTimeout,
                        null, HttpPipeline.this).addTo(context.pipeline());
            } else {
                addAfter(context);
            }
            context.pipeline().remove(this); // Passes on the bytes that were read.
        }
    }
}
