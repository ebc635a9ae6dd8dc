// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.jangada.network.internal.SocketFailure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.lang.System.Logger.Level;

/** Handles the exceptions of connections. A client that disconnects or sends nonsense is routine; any other error gets a warning. */
public final class ConnectionErrors {
    /** The JDK's logger also reaches a user of the test kit who has no provider for SLF4J. */
    private static final System.Logger LOGGER = System.getLogger(ConnectionErrors.class.getName());

    private ConnectionErrors() {}

    /** Logs {@code cause}, and closes the connection. */
    public static void close(ChannelHandlerContext context, Throwable cause) {
        log(context.channel(), cause);
        var _ = context.close();
    }

    /** Logs {@code cause} with its stack trace. */
    public static void log(Channel channel, Throwable cause) {
        if (SocketFailure.isUnexpected(cause)) {
            LOGGER.log(Level.WARNING,
                    () -> "connection failed unexpectedly from=" + channel.remoteAddress(), cause);
        } else {
            LOGGER.log(Level.DEBUG, () -> "connection failed from=" + channel.remoteAddress(),
                    cause);
        }
    }
}
