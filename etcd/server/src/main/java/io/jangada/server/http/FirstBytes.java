// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.jangada.server.transport.internal.calls.ConnectionErrors;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A handler that recognizes a protocol from the first bytes of a connection, and then removes itself. Until then, it closes the connection
 * after an error or a timeout. Belongs to the connection's loop.
 */
abstract class FirstBytes extends ByteToMessageDecoder {
    /** A connection is closed if it is not served after this time (grpc-go: connectionTimeout). */
    static final long OPENING_SECONDS_MAX = 120;

    private @Nullable Future<?> timeout;

    @Override
    public final void handlerAdded(ChannelHandlerContext context) {
        timeout = context.executor().schedule(() -> close(context), OPENING_SECONDS_MAX,
                TimeUnit.SECONDS);
    }

    static void close(ChannelHandlerContext context) {
        var ignored = context.close();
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
