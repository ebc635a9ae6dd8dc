// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.jangada.server.internal.transport.calls.ClientChannel;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the memory for headers that arrive in several parts. It sees the frames before Netty assembles them. The scheduler counts them
 * for their client until they are complete; then their call counts them.
 *
 * <p>A port without a scheduler has a {@link HeaderMemory} instead. There, headers of several frames count until their call is over, and the
 * connection that exceeds the limit closes. Belongs to the connection's loop.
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
    private @Nullable ClientChannel client;
    /** The length of the current frame and of those that it continues; 0 if it has no headers. */
    private int blockBytes;
    private boolean isBlockContinued;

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

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        client = ClientChannel.of(context.channel()).orElse(null);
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
                    "connection closed from={} reason=\"the client's request headers take too much memory\"",
                    context.channel().remoteAddress());
            bytes.release();
            var _ = context.close();
            return;
        }
        if (client != null) {
            client.holdHeaders(isBlockContinued || bytesToSkip > 0 ? blockBytes : 0);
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
            int taken = Math.min(head.remaining(), bytes.writerIndex() - at);
            bytes.getBytes(at, head.array(), head.position(), taken);
            head.position(head.position() + taken);
            at += taken;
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
        byte type = (byte) lengthAndType;
        boolean hasHeaders = type == Http2FrameTypes.HEADERS
                || type == Http2FrameTypes.CONTINUATION;
        // Netty refuses a longer frame from its head.
        int frameBytes = Math.min(bytesToSkip, Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
        blockBytes = hasHeaders ? (isBlockContinued ? blockBytes : 0) + frameBytes : 0;
        isBlockContinued = hasHeaders && !isWhole;
        if (client != null || !(isBlockContinued || type == Http2FrameTypes.CONTINUATION)) {
            return true;
        }
        int stream = head.getInt(STREAM_AT) & Integer.MAX_VALUE; // The first bit is reserved.
        long _ = held.merge(stream, (long) bytesToSkip, Long::sum);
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
