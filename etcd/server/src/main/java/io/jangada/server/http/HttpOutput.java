// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObject;

/** The channel for the answer to one request. Belongs to the connection's loop. */
interface HttpOutput {
    /** The context of the connection. */
    ChannelHandlerContext context();

    /** Sends a part of the answer. */
    ChannelFuture write(HttpObject part);

    /** Whether the client accepts more now. */
    boolean isWritable();

    /** An HTTP/1.1 connection, on which one answer follows the other. */
    record Connection(ChannelHandlerContext context) implements HttpOutput {
        @Override
        public ChannelFuture write(HttpObject part) {
            return context.writeAndFlush(part);
        }

        @Override
        public boolean isWritable() {
            return context.channel().isWritable();
        }
    }
}
