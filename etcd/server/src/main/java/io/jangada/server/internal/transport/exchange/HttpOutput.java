// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObject;

/** The way to the client for the answer to one request: an HTTP/1.1 connection, or a stream of HTTP/2. Belongs to the connection's loop. */
public interface HttpOutput {
    /** The scheduler learns of a slow reader's progress in such steps. */
    int PIECE_BYTES = 32 << 10;

    /** The context of the connection. */
    ChannelHandlerContext context();

    /** Lets the rest of the request in, since its body has got a turn. */
    void resume();

    /** Sends a part of the answer, and reports the progress to the ticket. After the last byte, closes the exchange. */
    ChannelFuture write(HttpObject part);

    /** Says that the stall timeout applies to this answer, although it is not complete. On HTTP/1.1 it always does. */
    default void longAnswerBegins() {}

    /** Ends the answer at once, and frees the data that wait for the socket. */
    void reset();
}
