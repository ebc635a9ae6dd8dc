// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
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
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC connection that costs little beside the server: it calls Netty's HTTP/2 codec directly. It does not retry, and leaves
 * deadlines to the server. Belongs to its event loop.
 */
public final class Connection extends Http2FrameAdapter {
    /** A flag and the length precede each message. */
    private static final int PREFIX_BYTES = 5;
    private static final int WINDOW_BYTES = 16 << 20;
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString TOKEN = AsciiString.cached("token");
    /** The JDK resumes no session of a peer without a port. So each connection has a full handshake, as with etcd's client. */
    private static final int NO_PORT = -1;
    /** gRPC allows eight digits in a timeout. */
    private static final long TIMEOUT_MAX = 99_999_999;
    private static final int TIMEOUT_JITTER_MICROS = 1_000;

    private final Http2ConnectionHandler codec = new Http2ConnectionHandlerBuilder().server(false)
            .frameListener(this)
            .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
            .gracefulShutdownTimeoutMillis(0).build();
    private final IntObjectMap<Call> calls = new IntObjectHashMap<>();
    private final Map<String, Http2Headers> headersByMethod = new HashMap<>();
    private final ChannelHandlerContext context;
    private final HttpScheme scheme;
    private boolean isFlushDue;
    private long deadlineMicros;
    private String token = "";
    private @Nullable String firstFailure;

    /** Receives the answers of one call, on the event loop. */
    public interface Listener {
        /** The buffer is valid only during this method. An exception fails the call. */
        default void message(ByteBuffer encoded) throws IOException {}

        void ended(boolean isOk);
    }

    private record Call(Listener listener, ByteBuf unread) {}

    /** Connects to {@code port} on loopback, with TLS unless {@code tls} is null. Blocks, so do not call it on the loop. */
    public Connection(EventLoop loop, int port, @Nullable Certificates tls)
            throws InterruptedException {
        scheme = tls == null ? HttpScheme.HTTP : HttpScheme.HTTPS;
        codec.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                end(stream.id(), false);
            }
        });
        ChannelInitializer<Channel> handlers = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (tls != null) {
                    channel.pipeline()
                            .addLast(
                                    tls.client().newHandler(channel.alloc(), "localhost", NO_PORT));
                }
                channel.pipeline().addLast(codec);
            }
        };
        context = new Bootstrap().group(loop).channel(EpollSocketChannel.class).handler(handlers)
                .connect(InetAddress.getLoopbackAddress(), port).sync().channel().pipeline()
                .context(codec);
        loop.submit(() -> {
            codec.decoder().flowController()
                    .incrementWindowSize(codec.connection().connectionStream(), WINDOW_BYTES);
            return context.flush();
        }).sync();
    }

    /** Sends a deadline with each later unary call. */
    public void useDeadline(Duration deadline) {
        deadlineMicros = TimeUnit.MICROSECONDS.convert(deadline);
    }

    /** Sends an auth token with each later call, unless the token is empty. */
    void useToken(String value) {
        token = value;
    }

    /** The first error status, or the first response that a listener rejected. */
    public Optional<String> firstFailure() {
        return Optional.ofNullable(firstFailure);
    }

    /**
     * Begins a call with one request, and returns the ID of its stream. The call of a streaming method lasts until it is cancelled or the
     * connection closes.
     */
    public <Q extends MessageLite> int call(MethodDescriptor<Q, ?> method, Q request,
            Listener listener) {
        if (!context.channel().isActive()) {
            context.executor().execute(() -> listener.ended(false));
            return 0;
        }
        int stream = codec.connection().local().incrementAndGetNextStreamId();
        calls.put(stream, new Call(listener, context.alloc().heapBuffer(0)));
        var _ = codec.encoder().writeHeaders(context, stream,
                headers(method, stream), 0,
                false, context.newPromise());
        write(stream, request, method.getType().clientSendsOneMessage());
        return stream;
    }

    /** Sends another request of a streaming call, unless the call has ended. */
    void send(int stream, MessageLite request) {
        if (calls.containsKey(stream)) {
            write(stream, request, false);
        }
    }

    private void write(int stream, MessageLite request, boolean isLast) {
        byte[] message = request.toByteArray();
        ByteBuf data = context.alloc().buffer(PREFIX_BYTES + message.length).writeByte(0)
                .writeInt(message.length).writeBytes(message);
        var _ = codec.encoder().writeData(context, stream, data, 0, isLast, context.newPromise());
        if (!isFlushDue) {
            isFlushDue = true;
            context.executor().execute(() -> {
                isFlushDue = false;
                context.channel().flush();
            });
        }
    }

    /* A real client sends the time that is left. That differs between calls, so HPACK's table does not have it. */
    private Http2Headers headers(MethodDescriptor<?, ?> method, int stream) {
        Http2Headers fixed = headersByMethod.computeIfAbsent(method.getFullMethodName(),
                this::fixedHeaders);
        if (!token.isEmpty()) {
            fixed = new DefaultHttp2Headers(false).add(fixed).set(TOKEN, token);
        }
        if (deadlineMicros == 0 || method.getType() != MethodDescriptor.MethodType.UNARY) {
            return fixed;
        }
        long micros = deadlineMicros + stream % TIMEOUT_JITTER_MICROS;
        return new DefaultHttp2Headers(false).add(fixed).set(TIMEOUT,
                AsciiString.of(micros <= TIMEOUT_MAX ? micros + "u" : micros / 1_000 + "m"));
    }

    private Http2Headers fixedHeaders(String method) {
        return new DefaultHttp2Headers().method(HttpMethod.POST.asciiName())
                .scheme(scheme.name())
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
            noteFailure(String.valueOf(malformed.getMessage()));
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
            int status = headers.getInt(STATUS, -1);
            if (status != 0) {
                noteFailure("gRPC status " + status + ": " + headers.get(MESSAGE));
            }
            end(stream, status == 0);
        }
    }

    private void noteFailure(String failure) {
        if (firstFailure == null) {
            firstFailure = failure;
        }
    }

    private void end(int stream, boolean isOk) {
        Call call = calls.remove(stream);
        if (call != null) {
            call.unread.release();
            call.listener.ended(isOk);
        }
    }

    /** Cancels the open calls, and keeps the connection. */
    void cancelCalls() {
        List.copyOf(calls.keySet()).forEach(this::cancel);
    }

    /** Cancels a call, unless it has ended. */
    void cancel(int stream) {
        if (calls.containsKey(stream)) {
            var _ = codec.resetStream(context, stream, Http2Error.CANCEL.code(),
                    context.newPromise());
            context.channel().flush();
        }
    }

    /** Ends the open calls. Blocks, so do not call it on the loop. */
    public void close() {
        context.close().awaitUninterruptibly();
    }
}
