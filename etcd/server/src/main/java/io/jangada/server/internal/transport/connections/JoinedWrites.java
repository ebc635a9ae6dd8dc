// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins the small writes of an HTTP/2 connection until its next flush.
 *
 * <p>Netty writes the head and the payload of each frame apart, so a short answer has six buffers. Each would come from the pool of direct
 * memory, wait in the socket's queue, and return to the pool. That costs more than copying their bytes. So small buffers come from the
 * heap, and the socket gets one direct buffer for many of them. Belongs to the connection's loop.
 */
final class JoinedWrites extends ChannelOutboundHandlerAdapter {
    /** A larger buffer is neither on the heap nor copied. */
    static final int SMALL_BYTES_MAX = 1 << 10;
    /** The channel does not count the waiting writes when it decides whether it is writable, so they must stay few. */
    static final int WAITING_BYTES_MAX = 16 << 10;

    private final List<ByteBuf> waiting = new ArrayList<>();
    private List<ChannelPromise> promises = new ArrayList<>();
    private int waitingBytes;
    private boolean isFlushed;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setAllocator(new SmallOnHeap(context.alloc()));
    }

    /* If the client does not read, each write goes on alone. The channel then counts its objects too, and StalledClients limits them. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        isFlushed = false;
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > SMALL_BYTES_MAX
                || !context.channel().isWritable()) {
            writeWaiting(context);
            var _ = context.write(message, promise);
            return;
        }
        waiting.add(bytes);
        promises.add(promise);
        waitingBytes += bytes.readableBytes();
        if (waitingBytes >= WAITING_BYTES_MAX) {
            writeWaiting(context);
        }
    }

    /* The codec flushes after each read. Even with nothing to send, the TLS handler would take a buffer and call its engine. */
    @Override
    public void flush(ChannelHandlerContext context) {
        if (!isFlushed) {
            isFlushed = true;
            writeWaiting(context);
            context.flush();
        }
    }

    /* The channel is closed, so it fails the waiting writes. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        writeWaiting(context);
    }

    private void writeWaiting(ChannelHandlerContext context) {
        if (waiting.isEmpty()) {
            return;
        }
        ByteBuf joined = context.alloc().ioBuffer(waitingBytes);
        for (ByteBuf bytes : waiting) {
            joined.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
            bytes.release();
        }
        List<ChannelPromise> written = promises;
        promises = new ArrayList<>();
        waiting.clear();
        waitingBytes = 0;
        var _ = context.write(joined).addListener(result -> {
            for (ChannelPromise promise : written) {
                boolean _ = result.isSuccess()
                        ? promise.trySuccess()
                        : promise.tryFailure(result.cause());
            }
        });
    }

    /** Takes small buffers of no particular kind from the heap, and all others from the pool. Thread-safe. */
    private static final class SmallOnHeap extends AbstractByteBufAllocator {
        private final ByteBufAllocator pool;

        SmallOnHeap(ByteBufAllocator pool) {
            super(true);
            this.pool = pool;
        }

        /* Netty encodes headers into such a buffer. Those of an answer take a few bytes. */
        @Override
        public ByteBuf buffer() {
            return buffer(Long.BYTES);
        }

        @Override
        public ByteBuf buffer(int bytes) {
            return buffer(bytes, Integer.MAX_VALUE);
        }

        @Override
        public ByteBuf buffer(int bytes, int bytesMax) {
            return bytes <= SMALL_BYTES_MAX
                    ? new UnpooledHeapByteBuf(this, bytes, bytesMax)
                    : pool.buffer(bytes, bytesMax);
        }

        @Override
        protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
            return pool.heapBuffer(bytes, bytesMax);
        }

        @Override
        protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
            return pool.directBuffer(bytes, bytesMax);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return pool.isDirectBufferPooled();
        }
    }
}
