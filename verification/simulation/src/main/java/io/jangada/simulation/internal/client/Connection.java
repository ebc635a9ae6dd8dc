// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.simulation.internal.check.CallChecks;
import io.jangada.simulation.internal.kit.Stage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** A client's HTTP/2 connection. Calls get its frames in later tasks, since Netty would catch the exceptions of their checks. */
public final class Connection extends Http2FrameAdapter {
    /** The server has certainly not seen the call (RFC 9113, 8.7). */
    static final Status UNPROCESSED = Status.UNAVAILABLE.withDescription("the stream was refused");
    /** As in grpc-go, an unread stream does not hold up the others. */
    private static final int WINDOW_BYTES = 1 << 30;

    private final Stage stage;
    private final Http2ConnectionHandler codec;
    private final ChannelHandlerContext context;
    private final TreeMap<Integer, Call<?, ?>> calls = new TreeMap<>();
    private boolean hasSettings;

    /** Speaks HTTP/2 on {@code channel}. */
    public Connection(Stage stage, Channel channel, int streamWindowBytes) {
        this.stage = stage;
        codec = new Http2ConnectionHandlerBuilder().server(false).frameListener(this)
                .initialSettings(new Http2Settings().initialWindowSize(streamWindowBytes)).build();
        context = channel.pipeline().addLast(codec).context(codec);
        channel.closeFuture().addListener(_ -> endAfter(0,
                Status.UNAVAILABLE.withDescription("the connection has closed")));
        context.flush();
    }

    /** Begins a call without metadata. */
    public <Q extends Message, R> Call<Q, R> open(MethodDescriptor<Q, R> method) {
        return open(method, new DefaultHttp2Headers(), List.of());
    }

    /** Begins a call that may end with the {@code expected} errors even on a healthy cluster. */
    public <Q extends Message, R> Call<Q, R> open(MethodDescriptor<Q, R> method,
            Http2Headers metadata, List<Status> expected) {
        return new Call<>(this, method, metadata,
                new CallChecks(stage, method, expected, metadata.contains("hasleader")));
    }

    /** Whether the connection takes no more calls. */
    public boolean isOver() {
        return !context.channel().isOpen() || codec.connection().goAwayReceived();
    }

    boolean isReady() {
        return hasSettings && !isOver();
    }

    int begin(Call<?, ?> call, Http2Headers headers) {
        int stream = codec.connection().local().incrementAndGetNextStreamId();
        calls.put(stream, call);
        var _ = codec.encoder().writeHeaders(context, stream, headers, 0, false,
                context.newPromise());
        return stream;
    }

    void send(int stream, ByteBuf data, boolean isLast) {
        if (calls.containsKey(stream)) {
            var _ = codec.encoder().writeData(context, stream, data, 0, isLast,
                    context.newPromise());
            context.channel().flush();
        }
    }

    /** Lets the server send {@code bytes} more. */
    void consume(int stream, int bytes) {
        try {
            if (codec.decoder().flowController().consumeBytes(codec.connection().stream(stream),
                    bytes)) {
                context.flush();
            }
        } catch (Http2Exception failed) {
            throw new IllegalStateException(failed);
        }
    }

    void reset(int stream) {
        if (calls.remove(stream) != null) {
            var _ = codec.resetStream(context, stream, Http2Error.CANCEL.code(),
                    context.newPromise());
            context.flush();
        }
    }

    /** Closes the connection, and so ends its calls. */
    public void close() {
        var _ = context.close();
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ignored, Http2Settings settings)
            throws Http2Exception {
        hasSettings = true;
        codec.decoder().flowController().incrementWindowSize(codec.connection().connectionStream(),
                WINDOW_BYTES);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ignored, int stream, ByteBuf data, int padding,
            boolean isLast) {
        Call<?, ?> call = calls.get(stream);
        if (call != null) {
            ByteString bytes = ByteString.copyFrom(data.nioBuffer());
            stage.later(Duration.ZERO, () -> call.received(bytes));
        }
        return padding;
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext ignored, int stream, Http2Headers headers,
            int dependency, short weight, boolean isExclusive, int padding, boolean isLast) {
        if (isLast) {
            end(stream, Status.fromCodeValue(headers.getInt("grpc-status", -1))
                    .withDescription(headers.get("grpc-message", "").toString()));
        }
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ignored, int stream, long code) {
        end(stream, statusOfReset(code));
    }

    static Status statusOfReset(long code) {
        return code == Http2Error.REFUSED_STREAM.code()
                ? UNPROCESSED
                : Status.CANCELLED.withDescription("RST_STREAM " + code);
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext ignored, int lastStream, long code,
            ByteBuf debug) {
        endAfter(lastStream, UNPROCESSED);
    }

    private void endAfter(int lastStream, Status status) {
        List.copyOf(calls.tailMap(lastStream, false).keySet())
                .forEach(stream -> end(stream, status));
    }

    private void end(int stream, Status status) {
        Call<?, ?> call = calls.remove(stream);
        if (call != null) {
            stage.later(Duration.ZERO, () -> call.closed(status));
        }
    }
}
