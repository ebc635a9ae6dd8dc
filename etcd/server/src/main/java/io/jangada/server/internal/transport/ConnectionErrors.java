// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.jangada.network.internal.SocketFailure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the exceptions of connections. A client that disconnects or sends nonsense is routine; any other error gets a warning. */
public final class ConnectionErrors {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionErrors.class);

    private ConnectionErrors() {}

    /** Logs {@code cause}, and closes the connection. */
    public static void close(ChannelHandlerContext context, Throwable cause) {
        log(context.channel(), cause);
        var ignored = context.close();
    }

    /** Logs {@code cause} with its stack trace. */
    public static void log(Channel channel, Throwable cause) {
        if (SocketFailure.isUnexpected(cause)) {
            LOGGER.warn("connection failed unexpectedly from={}", channel.remoteAddress(), cause);
        } else {
            LOGGER.debug("connection failed from={}", channel.remoteAddress(), cause);
        }
    }
}
