// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.auth.CertificateUser;
import io.jangada.server.internal.call.CacheMisses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Consumer;

/** Starts a call for each stream of an HTTP/2 connection, and gives it the stream's frames. Belongs to the connection's loop. */
public final class Http2Calls extends Http2FrameAdapter {
    /** What a client may send on a stream before the member asks for it: the default of HTTP/2, and of etcd. */
    public static final int STREAM_WINDOW_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    private final Http2Connection connection;
    private final Http2Connection.PropertyKey callKey;
    private final Frames frames;
    private final Attributes attributes;
    private final Services services;
    private final int messageBytesMax;
    private final Consumer<Http2Stream> onAnswer;
    private final CacheMisses cacheMisses = new CacheMisses();

    private Http2Calls(ChannelHandlerContext context, Services services, int messageBytesMax,
            Consumer<Http2Stream> onAnswer) {
        var codec = (Http2ConnectionHandler) context.handler();
        this.connection = codec.connection();
        this.callKey = connection.newKey();
        this.frames = new Frames(codec, context);
        this.attributes = attributes(context.channel());
        this.services = services;
        this.messageBytesMax = messageBytesMax;
        this.onAnswer = onAnswer;
    }

    /**
     * Serves {@code services} on a connection. Call it before the first frame is read, and before other listeners are added.
     *
     * @param context that of the connection's {@link Http2ConnectionHandler}
     * @param onAnswer receives each stream whose client must now read the answer
     */
    public static void addTo(ChannelHandlerContext context, Services services, int messageBytesMax,
            Consumer<Http2Stream> onAnswer) {
        Http2Calls calls = new Http2Calls(context, services, messageBytesMax, onAnswer);
        ((Http2ConnectionHandler) context.handler()).decoder().frameListener(calls);
        calls.connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (stream.getProperty(calls.callKey) instanceof Http2Call<?, ?> call) {
                    call.cancelled(Status.CANCELLED);
                }
            }
        });
    }

    private static Attributes attributes(Channel channel) {
        Attributes plain = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress()).build();
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? plain : CertificateUser.add(plain, tls.engine().getSession());
    }

    /* Netty's decoder passes all headers to this method, also those without a priority, and trailers. */
    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers,
            int dependency, short weight, boolean isExclusive,
            int padding, boolean isLast) {
        Http2Stream stream = connection.stream(id);
        if (stream.getProperty(callKey) == null && !stream.isHeadersSent()) {
            begin(stream, headers);
        }
        if (isLast) {
            int _ = onDataRead(context, id, Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    private void begin(Http2Stream stream, Http2Headers headers) {
        if (!CallHeaders.isCall(headers)) {
            refuse(stream, HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    Status.INTERNAL
                            .withDescription("this port serves only requests with the content type "
                                    + CallHeaders.GRPC));
        } else if (!HttpMethod.POST.asciiName().contentEquals(headers.method())) {
            refuse(stream, HttpResponseStatus.METHOD_NOT_ALLOWED, Status.INTERNAL
                    .withDescription(
                            "the HTTP method is " + headers.method() + ", but gRPC requires POST"));
        } else {
            try {
                CallRequest request = CallRequest.of(headers);
                Http2Call<?, ?> call = new Http2Call<>(this, stream,
                        services.method(request.method()), request);
                stream.setProperty(callKey, call);
                call.start(request.metadata(), request.timeoutNanos(),
                        ClientChannel.openCall(frames.channel(), request.metadata(),
                                call::refused));
            } catch (StatusException malformed) {
                refuse(stream, HttpResponseStatus.OK, malformed.getStatus());
            }
        }
    }

    private void refuse(Http2Stream stream, HttpResponseStatus http, Status status) {
        frames.end(stream, CallHeaders.onlyEnd(http, status, new Metadata())
                .set(CallHeaders.ACCEPTED_ENCODINGS, CallHeaders.GZIP), _ -> {});
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding,
            boolean isLast) {
        Http2Stream stream = connection.stream(id);
        if (stream != null && stream.getProperty(callKey) instanceof Http2Call<?, ?> call) {
            call.receive(data, isLast);
            return 0; // The call gives the window back.
        }
        return data.readableBytes() + padding;
    }

    Frames frames() {
        return frames;
    }

    Attributes attributes() {
        return attributes;
    }

    CacheMisses cacheMisses() {
        return cacheMisses;
    }

    Services services() {
        return services;
    }

    int messageBytesMax() {
        return messageBytesMax;
    }

    void watchForStall(Http2Stream stream) {
        onAnswer.accept(stream);
    }
}
