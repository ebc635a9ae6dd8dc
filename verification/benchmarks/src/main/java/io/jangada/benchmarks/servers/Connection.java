// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * A gRPC connection that costs little beside the server: it calls Netty's HTTP/2 codec directly. It has no TLS, retries or client-side
 * deadlines. Belongs to its event loop.
 */
final class Connection extends Http2FrameAdapter {
    /** A flag and the length precede each message. */
    private static final int PREFIX_BYTES = 5;
    private static final int WINDOW_BYTES = 16 << 20;
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");

    private final Http2ConnectionHandler codec = new Http2ConnectionHandlerBuilder().server(false)
            .frameListener(this)
            .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
            .gracefulShutdownTimeoutMillis(0).build();
    private final IntObjectMap<Call> calls = new IntObjectHashMap<>();
    private final Map<String, Http2Headers> headersByMethod = new HashMap<>();
    private final ChannelHandlerContext context;
    private boolean isFlushDue;

    /** Receives the answers of one call, on the event loop. */
    interface Listener {
        /** The buffer is valid only during this method. */
        default void message(ByteBuffer encoded) throws IOException {}

        void ended(boolean isOk);
    }

    private record Call(Listener listener, ByteBuf unread) {}

    /** Connects to {@code port} on loopback. Blocks, so do not call it on the loop. */
    Connection(EventLoop loop, int port) throws InterruptedException {
        codec.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                end(stream.id(), false);
            }
        });
        context = new Bootstrap().group(loop).channel(EpollSocketChannel.class).handler(codec)
                .connect(InetAddress.getLoopbackAddress(), port).sync().channel().pipeline()
                .context(codec);
        loop.submit(() -> {
            codec.decoder().flowController()
                    .incrementWindowSize(codec.connection().connectionStream(), WINDOW_BYTES);
            return context.flush();
        }).sync();
    }

    /** Begins a call with one request. The call of a streaming method lasts until the connection is closed. */
    <Q extends MessageLite> void call(MethodDescriptor<Q, ?> method, Q request, Listener listener) {
        if (!context.channel().isActive()) {
            context.executor().execute(() -> listener.ended(false));
            return;
        }
        int stream = codec.connection().local().incrementAndGetNextStreamId();
        calls.put(stream, new Call(listener, context.alloc().heapBuffer(0)));
        byte[] message = request.toByteArray();
        ByteBuf data = context.alloc().buffer(PREFIX_BYTES + message.length).writeByte(0)
                .writeInt(message.length).writeBytes(message);
        var unusedHeaders = codec.encoder().writeHeaders(context, stream,
                headersByMethod.computeIfAbsent(method.getFullMethodName(), Connection::headers), 0,
                false, context.newPromise());
        var unusedData = codec.encoder().writeData(context, stream, data, 0,
                method.getType().clientSendsOneMessage(), context.newPromise());
        if (!isFlushDue) {
            isFlushDue = true;
            context.executor().execute(() -> {
                isFlushDue = false;
                context.channel().flush();
            });
        }
    }

    private static Http2Headers headers(String method) {
        return new DefaultHttp2Headers().method(HttpMethod.POST.asciiName())
                .scheme(HttpScheme.HTTP.name())
                .authority(AsciiString.of("localhost")).path(AsciiString.of("/" + method))
                .set(HttpHeaderNames.CONTENT_TYPE, GRPC)
                .set(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ignored, int stream, ByteBuf data, int padding,
            boolean isLast) throws Http2Exception {
        int bytes = data.readableBytes() + padding;
        Call call = calls.get(stream);
        ByteBuf unread = call.unread.discardReadBytes().writeBytes(data);
        try {
            while (unread.readableBytes() >= PREFIX_BYTES && unread.readableBytes()
                    - PREFIX_BYTES >= unread.getInt(unread.readerIndex() + 1)) {
                call.listener.message(unread.readSlice(unread.skipBytes(1).readInt()).nioBuffer());
            }
        } catch (IOException malformed) {
            throw Http2Exception.streamError(stream, Http2Error.CANCEL, malformed,
                    "malformed answer");
        }
        return bytes;
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext ignored, int stream, Http2Headers headers,
            int dependency, short weight,
            boolean isExclusive, int padding, boolean isLast) {
        if (isLast) {
            end(stream, headers.getInt(STATUS, -1) == 0);
        }
    }

    private void end(int stream, boolean isOk) {
        Call call = calls.remove(stream);
        if (call != null) {
            call.unread.release();
            call.listener.ended(isOk);
        }
    }

    /** Ends the open calls. Blocks, so do not call it on the loop. */
    void close() {
        context.close().awaitUninterruptibly();
    }
}
