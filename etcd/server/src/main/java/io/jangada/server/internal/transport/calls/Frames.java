// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of the calls on one connection. It flushes after the tasks that already wait in the loop, so their answers share one
 * system call. Belongs to the connection's loop.
 */
final class Frames {
    /** The scheduler learns of a slow reader's progress in such steps. */
    private static final int PIECE_BYTES = 32 << 10;

    private final Http2ConnectionHandler codec;
    private final ChannelHandlerContext context;
    private boolean isFlushDue;

    /** {@code context} is that of {@code codec}. */
    Frames(Http2ConnectionHandler codec, ChannelHandlerContext context) {
        this.codec = codec;
        this.context = context;
    }

    /** Any thread. */
    EventExecutor loop() {
        return context.executor();
    }

    Channel channel() {
        return context.channel();
    }

    /** Any thread. */
    ByteBufAllocator allocator() {
        return context.alloc();
    }

    void head(Http2Stream stream, Http2Headers headers) {
        var _ = codec.encoder().writeHeaders(context, stream.id(), headers, 0, false,
                context.newPromise());
        flushSoon();
    }

    /** Releases {@code data}. When the socket has taken them, {@code sending} ends and the future completes. */
    @CanIgnoreReturnValue
    ChannelFuture data(Http2Stream stream, ByteBuf data, Ticket ticket, Turn sending) {
        flushSoon();
        while (data.readableBytes() > PIECE_BYTES) {
            var _ = piece(stream, data.readRetainedSlice(PIECE_BYTES), ticket, null);
        }
        return piece(stream, data, ticket, sending);
    }

    private ChannelFuture piece(Http2Stream stream, ByteBuf data, Ticket ticket,
            @Nullable Turn ending) {
        int bytes = data.readableBytes();
        return codec.encoder().writeData(context, stream.id(), data, 0, false,
                context.newPromise().addListener(done -> {
                    ticket.sent(done.isSuccess() ? bytes : 0);
                    if (ending != null) {
                        ending.end();
                    }
                }));
    }

    /** {@code written} runs before Netty closes the stream. */
    void end(Http2Stream stream, Http2Headers trailers, ChannelFutureListener written) {
        ChannelPromise promise = context.newPromise().addListener(written);
        stopRequestsAfter(promise, stream);
        var _ = codec.encoder().writeHeaders(context, stream.id(), trailers, 0, true,
                promise);
        flushSoon();
    }

    /* A client that still sends would keep its stream open (RFC 9113, 8.1). The reset is a later task, because Netty is still writing. */
    private void stopRequestsAfter(ChannelPromise trailers, Http2Stream stream) {
        if (stream.state().remoteSideOpen()) {
            trailers.addListener(_ -> loop().execute(() -> {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                    reset(stream, Http2Error.NO_ERROR);
                }
            }));
        }
    }

    /** Whether flow control lets {@code stream} send data now. */
    boolean hasWindow(Http2Stream stream) {
        var flow = codec.encoder().flowController();
        return flow.windowSize(stream) > 0
                && flow.windowSize(codec.connection().connectionStream()) > 0;
    }

    /** Writes a {@link ShortAnswer}. {@code written} runs before Netty closes the stream. */
    void whole(Http2Stream stream, ByteBuf message, ChannelFutureListener written) {
        ChannelPromise promise = context.newPromise().addListener((ChannelFuture done) -> {
            written.operationComplete(done);
            if (!done.isSuccess()) {
                codec.onError(context, true, done.cause());
            }
        });
        stopRequestsAfter(promise, stream);
        codec.encoder().flowController().addFlowControlled(stream,
                new ShortAnswer(codec, stream, message, promise));
        flushSoon();
    }

    /** Closes the stream and frees its waiting data, even if the socket accepts no bytes. */
    void reset(Http2Stream stream, Http2Error error) {
        var _ = codec.encoder().writeRstStream(context, stream.id(), error.code(),
                context.newPromise());
        stream.close();
        flushSoon();
    }

    /** Whether the stream has data that wait for the client's window, or for the next flush. */
    boolean isWaiting(Http2Stream stream) {
        return codec.encoder().flowController().hasFlowControlled(stream);
    }

    /** Gives the client back the window for all that it has sent on the stream, but for the last {@code heldBytes}. */
    void consume(Http2Stream stream, int heldBytes) {
        Http2LocalFlowController flow = codec.decoder().flowController();
        try {
            if (flow.consumeBytes(stream, Math.max(0, flow.unconsumedBytes(stream) - heldBytes))) {
                flushSoon();
            }
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(
                    "internal error: HTTP/2 flow control consumed more bytes than it received; please report this bug",
                    impossible);
        }
    }

    /** Opens the stream's window for {@code bytes} more, once. So the rest of a large request takes one round trip. */
    void invite(Http2Stream stream, int bytes) {
        Http2LocalFlowController flow = codec.decoder().flowController();
        try {
            flow.incrementWindowSize(stream, bytes);
            consume(stream, 0);
            flow.incrementWindowSize(stream, -bytes); // Netty would refill the larger window.
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(
                    "internal error: failed to grow an HTTP/2 stream window by " + bytes
                            + " bytes; please"
                            + " report this bug",
                    impossible);
        }
        flushSoon();
    }

    private void flushSoon() {
        if (!isFlushDue && !loop().isShutdown()) {
            isFlushDue = true;
            loop().execute(() -> {
                isFlushDue = false;
                codec.flush(context);
            });
        }
    }
}
