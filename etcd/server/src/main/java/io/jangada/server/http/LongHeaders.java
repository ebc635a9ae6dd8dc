// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory for headers that need more than one HTTP/2 frame. It counts them from their first frame until their call is over. If
 * the headers on all connections take too much memory, it closes this connection. It sees the frames before Netty assembles them. Belongs
 * to the connection's loop.
 */
final class LongHeaders extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(LongHeaders.class);
    private static final int PREFACE_BYTES = 24;
    private static final int FLAGS_AT = 4;
    private static final int STREAM_AT = 5;
    private static final int FRAME_HEAD_BYTES = 9;

    private final Http2Connection connection;
    private final HeaderMemory memory;
    /** Streams whose headers are complete. Each exists now, unless its call was refused. */
    private final Set<Integer> ended = new HashSet<>();
    /** The counted bytes of each stream. */
    private final Map<Integer, Long> held = new HashMap<>();
    private final ByteBuffer head = ByteBuffer.allocate(FRAME_HEAD_BYTES);
    /** The bytes left of the current frame, or of the preface at the start of the connection. */
    private int bytesToSkip = PREFACE_BYTES;

    /** For {@code connection}, on which nothing was read yet. */
    LongHeaders(Http2Connection connection, HeaderMemory memory) {
        this.connection = connection;
        this.memory = memory;
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                forget(stream.id());
            }
        });
    }

    private void forget(int stream) {
        Long bytes = held.isEmpty() ? null : held.remove(stream);
        if (bytes != null) {
            memory.giveBack(bytes);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes && !countHeaders(bytes)) {
            LOGGER.warn(
                    "connection closed from={} reason=\"headers of calls take too much memory\"",
                    context.channel().remoteAddress());
            bytes.release();
            var ignored = context.close();
            return;
        }
        context.fireChannelRead(message);
        if (bytesToSkip == 0 && !ended.isEmpty()) { // A refused call has no stream whose end would free the memory.
            ended.stream().filter(stream -> connection.stream(stream) == null)
                    .forEach(this::forget);
            ended.clear();
        }
    }

    private boolean countHeaders(ByteBuf bytes) {
        boolean fits = true;
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            if (bytesToSkip > 0) {
                int passed = Math.min(bytesToSkip, bytes.writerIndex() - at);
                bytesToSkip -= passed;
                at += passed;
                continue;
            }
            head.put(bytes.getByte(at++));
            if (!head.hasRemaining()) {
                head.clear();
                fits &= frame();
            }
        }
        return fits;
    }

    private boolean frame() {
        int lengthAndType = head.getInt(0);
        bytesToSkip = lengthAndType >>> Byte.SIZE;
        boolean isWhole = (head.get(FLAGS_AT) & Http2Flags.END_HEADERS) != 0;
        boolean isCounted = switch ((byte) lengthAndType) {
            case Http2FrameTypes.HEADERS -> !isWhole;
            case Http2FrameTypes.CONTINUATION -> true;
            default -> false;
        };
        if (!isCounted) {
            return true;
        }
        int stream = head.getInt(STREAM_AT) & Integer.MAX_VALUE; // The first bit is reserved.
        long ignored = held.merge(stream, (long) bytesToSkip, Long::sum);
        if (isWhole) {
            ended.add(stream);
        }
        return memory.take(bytesToSkip);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        held.values().forEach(memory::giveBack);
        held.clear();
    }
}
