// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A handler that recognizes a protocol from the first bytes of a connection, and then removes itself. Until then, it closes the connection
 * after an error or a timeout. Belongs to the connection's loop.
 */
public abstract class FirstBytes extends ByteToMessageDecoder {
    /** A connection is closed if it is not served after this time (grpc-go: connectionTimeout). */
    static final long OPENING_SECONDS_MAX = 120;
    /** The first four bytes of every HTTP/2 connection. No method of HTTP/1.1 begins with them. */
    private static final int HTTP2_PREFACE = 'P' << 24 | 'R' << 16 | 'I' << 8 | ' ';

    private @Nullable Future<?> timeout;

    @Override
    public final void handlerAdded(ChannelHandlerContext context) {
        timeout = context.executor().schedule(() -> close(context), OPENING_SECONDS_MAX,
                TimeUnit.SECONDS);
    }

    protected static boolean isHttp2(ByteBuf in) {
        return in.getInt(in.readerIndex()) == HTTP2_PREFACE;
    }

    protected static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ConnectionErrors.close(context, cause);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
