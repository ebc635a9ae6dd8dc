// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;

/**
 * Writes the frames of the calls on one connection. It flushes after the tasks that already wait in the loop, so their answers share one
 * system call. Belongs to the connection's loop.
 */
final class Frames {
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

    /** Any thread. */
    ByteBufAllocator allocator() {
        return context.alloc();
    }

    void head(Http2Stream stream, Http2Headers headers) {
        var ignored = codec.encoder().writeHeaders(context, stream.id(), headers, 0, false,
                context.newPromise());
        flushSoon();
    }

    /** Releases {@code data}. The future completes when the socket has taken them. */
    @CanIgnoreReturnValue
    ChannelFuture data(Http2Stream stream, ByteBuf data) {
        flushSoon();
        return codec.encoder().writeData(context, stream.id(), data, 0, false,
                context.newPromise());
    }

    /** {@code written} runs before Netty closes the stream. */
    void end(Http2Stream stream, Http2Headers trailers, ChannelFutureListener written) {
        var ignored = codec.encoder().writeHeaders(context, stream.id(), trailers, 0, true,
                context.newPromise().addListener(written));
        flushSoon();
    }

    /** Closes the stream and frees its waiting data, even if the socket accepts no bytes. */
    void reset(Http2Stream stream, Http2Error error) {
        var ignored = codec.encoder().writeRstStream(context, stream.id(), error.code(),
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
            throw new IllegalStateException("consumed more than was received", impossible);
        }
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
