// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;

/**
 * Takes the answer of a {@link LocalCall} to its client. The sink releases the buffers, and reports the bytes that the socket takes to the
 * call's ticket. Each future completes when the socket has taken the text. Belongs to the connection's loop.
 */
public interface JsonSink {
    /** Sends one of several responses. */
    ChannelFuture message(ByteBuf json);

    /** Sends the only response, and ends the answer. */
    void only(ByteBuf json);

    /** Sends a part of the only response; {@link #end} follows after the last part. */
    ChannelFuture part(ByteBuf json);

    /** Reports an error after the responses, and ends the answer. */
    void failed(Status status);

    /** Ends the answer. */
    void end();

    /** Drops the text that waits for the socket. The client sees that the answer is incomplete. */
    void reset();
}
