// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes an HTTP/1.1 connection whose client makes the member hold data: the client stops in the middle of a request, or does not read its
 * answer. A connection without an open request may stay. Belongs to the connection's loop.
 */
public final class StalledRequests extends IdleStateHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger(StalledRequests.class);

    private boolean isReceiving;
    private int waitingWrites;

    /** Closes the connection after {@code timeout} without a byte; for an answer, after twice that time. 0 stands for never. */
    public StalledRequests(Duration timeout) {
        super(true, timeout.toNanos(), timeout.toNanos(), 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (message instanceof HttpRequest) {
            isReceiving = true;
        }
        if (message instanceof LastHttpContent) {
            isReceiving = false;
        }
        super.channelRead(context, message);
    }

    /* The time in which the member did not read is not the client's fault. */
    @Override
    public void read(ChannelHandlerContext context) {
        resetReadTimeout();
        context.read();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
            throws Exception {
        waitingWrites++;
        super.write(context, message, promise.unvoid().addListener(_ -> waitingWrites--));
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        boolean isStalled = event.state() == IdleState.READER_IDLE
                ? isReceiving && context.channel().config().isAutoRead()
                : !event.isFirst() && waitingWrites > 0; // Netty may report the first timeout although the client reads.
        if (isStalled) {
            LOGGER.warn("connection of a stalled client closed from={} reason=\"{}\"",
                    context.channel().remoteAddress(),
                    event.state() == IdleState.READER_IDLE
                            ? "incomplete request"
                            : "the client stopped reading the response");
            var _ = context.close();
        }
    }
}
