// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection from one member to another, through the relay. While one of them is cut off, both ends hear nothing, not even that the other
 * end has closed. A stream that has lost something cannot go on, so it closes when the cut ends. The members then connect again.
 *
 * <p>Only the relay's loop uses it.
 */
final class RelayedConnection {
    /* The first frame tells who has connected (network.tcp: Frame, Hello). All releases have this layout. */
    private static final int MAGIC = 0x4a4e4744;
    private static final int MAGIC_OFFSET = 18;
    private static final int FROM_OFFSET = 35;
    private static final int TO_OFFSET = FROM_OFFSET + Long.BYTES;
    private static final int IDS_END = TO_OFFSET + Long.BYTES;

    private final Channel dialler;
    private final Way way;
    private @Nullable Channel target;
    /** The ID of the member that has connected; 0 if the connection does not tell. */
    private long from;
    private boolean hasLost;

    /** The way through the relay to one member, the target. */
    interface Way {
        /** Begins to connect to the target. */
        ChannelFuture connect(ChannelHandler handler);

        /** The connection has told the target's ID. */
        void leadsTo(long id);

        /** Whether the target, or the member with the ID {@code from}, is cut off. */
        boolean isCut(long from);

        /** Both ends of {@code connection} have closed. */
        void closed(RelayedConnection connection);
    }

    RelayedConnection(Channel dialler, Way way) {
        this.dialler = dialler;
        this.way = way;
    }

    void start() {
        dialler.pipeline().addLast(new Introduction());
        dialler.closeFuture().addListener(_ -> endClosed());
    }

    void closeIfCutHasEnded() {
        if (hasLost && !way.isCut(from)) {
            var _ = dialler.close();
            if (target != null) {
                var _ = target.close();
            }
        }
    }

    /** Whether the cut swallows what is about to pass. */
    private boolean loses() {
        hasLost |= way.isCut(from);
        return hasLost;
    }

    private void endClosed() {
        if (!dialler.isOpen() && (target == null || !target.isOpen())) {
            way.closed(this);
        }
    }

    /** Holds back the first bytes until they show who has connected, and then connects to the target. */
    private final class Introduction extends ByteToMessageDecoder {
        private boolean isRead;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (!isRead && hasEnough(in)) {
                isRead = true;
                if (in.readableBytes() >= IDS_END
                        && in.getInt(in.readerIndex() + MAGIC_OFFSET) == MAGIC) {
                    from = in.getLong(in.readerIndex() + FROM_OFFSET);
                    way.leadsTo(in.getLong(in.readerIndex() + TO_OFFSET));
                }
                if (!loses()) {
                    connectTarget(context);
                }
            }
            if (hasLost) {
                in.skipBytes(in.readableBytes());
            }
        }

        /* The first frame may be a shorter one than HELLO. */
        private static boolean hasEnough(ByteBuf in) {
            return in.readableBytes() >= IDS_END || (in.readableBytes() >= Integer.BYTES
                    && in.readableBytes() - Integer.BYTES >= in.getInt(in.readerIndex()));
        }

        private void connectTarget(ChannelHandlerContext context) {
            ChannelFuture connected = way.connect(new Copy(dialler.newSucceededFuture()));
            target = connected.channel();
            connected.channel().closeFuture().addListener(_ -> endClosed());
            connected.addListener(result -> {
                if (!result.isSuccess()) {
                    var _ = dialler.close(); // The member is starting, or has just died.
                }
            });
            context.pipeline().addLast(new Copy(connected)).remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }

    /** Passes the bytes and the close of one end to the other end. An end reads only while the other end can write. */
    private final class Copy extends ChannelInboundHandlerAdapter {
        /** The other end, once it is connected. Netty runs listeners in the order in which they were added. */
        private final ChannelFuture other;

        Copy(ChannelFuture other) {
            this.other = other;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (loses()) {
                ReferenceCountUtil.release(bytes);
            } else {
                other.addListener(_ -> {
                    var _ = other.channel().writeAndFlush(bytes);
                });
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            other.channel().config().setAutoRead(context.channel().isWritable());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            other.channel().config().setAutoRead(true);
            if (!loses()) {
                other.addListener(_ -> other.channel().writeAndFlush(Unpooled.EMPTY_BUFFER)
                        .addListener(ChannelFutureListener.CLOSE));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
