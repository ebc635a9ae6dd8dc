// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.transport.exchange.HttpOutput;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.function.IntConsumer;

/**
 * The bytes of an HTTP/1.1 connection, below its codecs. It reports reads that give no message yet, and a client's progress within a long
 * chunk or frame. Belongs to the connection's loop.
 */
public final class HttpBytes extends ChannelDuplexHandler {
    private Ticket ticket = Ticket.UNSCHEDULED;
    private IntConsumer onRead = _ -> {};

    /** The next writes belong to {@code value}. */
    void writeFor(Ticket value) {
        ticket = value;
    }

    /** {@code action} gets the length of each later read, after the codec has passed on its messages. */
    public void onRead(IntConsumer action) {
        onRead = action;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int bytes = ((ByteBuf) message).readableBytes();
        IntConsumer reader = onRead;
        context.fireChannelRead(message);
        reader.accept(bytes);
    }

    /* Netty's decoders ask for the rest of a message even while reading is paused (ByteToMessageDecoder.channelReadComplete). */
    @Override
    public void read(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf data = (ByteBuf) message;
        while (data.readableBytes() > HttpOutput.PIECE_BYTES) {
            writePiece(context, data.readRetainedSlice(HttpOutput.PIECE_BYTES),
                    context.newPromise());
        }
        writePiece(context, data, promise.unvoid());
    }

    /* A write may fail on an open connection, for lack of direct memory. The client must not get the bytes after the gap. */
    private void writePiece(ChannelHandlerContext context, ByteBuf piece, ChannelPromise promise) {
        Ticket owner = ticket;
        int bytes = piece.readableBytes();
        var _ = context.write(piece, promise.addListener(done -> {
            if (done.isSuccess()) {
                owner.sent(bytes);
            } else if (context.channel().isOpen()) {
                context.fireExceptionCaught(done.cause());
            }
        }));
    }
}
