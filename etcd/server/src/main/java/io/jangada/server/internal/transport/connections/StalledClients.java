// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.network.internal.ChannelTimers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits what the client of an HTTP/2 connection can make the member hold in memory. A complete answer that the client does not read is
 * dropped. Other calls on the connection continue, and so do watches, which handle slow clients themselves. If a client does not read the
 * acknowledgements of its settings and pings, the member stops reading from it (grpc-go: controlBuffer.throttle). Belongs to the
 * connection's loop.
 */
final class StalledClients extends ChannelInboundHandlerAdapter {
    /**
     * The maximum length of frames that wait for the socket. Answers stop earlier, at the channel's high watermark, so only
     * acknowledgements can reach this limit.
     */
    private static final int UNREAD_BYTES_MAX = 1 << 20;

    private static final Logger LOGGER = LoggerFactory.getLogger(StalledClients.class);

    private final Duration timeout;
    private final CountedWindows windows;
    /** The number of times that reading was paused. A timer compares it to see whether its own pause still lasts. */
    private int pauses;

    /**
     * For the connection whose flow control is {@code windows}.
     *
     * @param timeout 0 for none
     */
    StalledClients(CountedWindows windows, Duration timeout) {
        this.windows = windows;
        this.timeout = timeout;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        later(context, () -> dropStalled(context));
    }

    private void later(ChannelHandlerContext context, Runnable action) {
        if (timeout.compareTo(Duration.ZERO) > 0) {
            ChannelTimers.schedule(context.channel(), action, timeout.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    private void dropStalled(ChannelHandlerContext context) {
        windows.stalled().forEach(stream -> {
            LOGGER.warn(
                    "answer dropped from={} stream={} reason=\"the client does not read it\" hint=\"{}\"",
                    context.channel().remoteAddress(), stream.id(),
                    "the client stopped reading a response, so the member reset the stream; check that client");
            windows.drop(stream);
        });
        later(context, () -> dropStalled(context));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        Channel channel = context.channel();
        // A closed channel reports Long.MAX_VALUE here.
        if (channel.isOpen() && channel.config().isAutoRead()
                && channel.bytesBeforeWritable() > UNREAD_BYTES_MAX) {
            channel.config().setAutoRead(false);
            long unread = channel.bytesBeforeWritable();
            int pause = ++pauses;
            later(context, () -> closeIfUnread(context, pause, unread));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            context.channel().config().setAutoRead(true);
        }
        context.fireChannelWritabilityChanged();
    }

    private void closeIfUnread(ChannelHandlerContext context, int pause, long before) {
        long unread = context.channel().bytesBeforeWritable();
        if (pause != pauses || context.channel().config().isAutoRead()) {
            return;
        }
        if (unread < before) {
            later(context, () -> closeIfUnread(context, pause, unread));
            return;
        }
        LOGGER.warn(
                "connection of a stalled client closed from={} reason=\"it does not read\" hint=\"{}\"",
                context.channel().remoteAddress(),
                "the client stopped reading responses; check that client");
        var _ = context.close();
    }
}
