// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Counts a long frame against the memory for requests from its first bytes on. Without memory for it, this handler drops the frame as it
 * arrives, and passes on a {@link Dropped}. It passes all other bytes on unchanged. Belongs to the service's loop.
 */
final class LongFrames extends ByteToMessageDecoder {
    /** Each connection may hold a frame of this size without asking. */
    static final int FREE_BYTES_MAX = 4 << 10;

    /* A request begins with the frame's length and checksum, its tag and its ID. No other message of a client is long. */
    private static final int TAG_AT = 2 * Integer.BYTES;
    private static final int ID_AT = TAG_AT + 1;
    /** Incomplete frames count as a group of their own, so that slow links do not use up the part of a real one. */
    private static final long INCOMPLETE = Long.MIN_VALUE;

    /** The event for an intact request that found no memory. */
    record Dropped(long id) {}

    private final ByteBudget budget;
    private final int frameBytesMax;
    private final CRC32C crc = new CRC32C();
    private long leftBytes;
    private int takenBytes;
    private int expectedChecksum;
    private @Nullable Dropped dropped;

    LongFrames(ByteBudget budget, int frameBytesMax) {
        this.budget = budget;
        this.frameBytesMax = frameBytesMax;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (leftBytes == 0 && !maybeBegin(in)) {
            return;
        }
        ByteBuf part = in.readSlice((int) Math.min(leftBytes, in.readableBytes()));
        leftBytes -= part.readableBytes();
        if (dropped == null) {
            out.add(part.retain());
        } else {
            crc.update(part.nioBuffer());
        }
        if (leftBytes == 0) {
            end(context);
        }
    }

    private boolean maybeBegin(ByteBuf in) {
        if (!in.isReadable(Integer.BYTES)) {
            return false;
        }
        int at = in.readerIndex();
        long bytes = Integer.BYTES + in.getUnsignedInt(at);
        // The next handler rejects a frame that is too long.
        if (bytes <= Math.max(FREE_BYTES_MAX, in.readableBytes()) || bytes > frameBytesMax) {
            leftBytes = bytes;
            return true;
        }
        if (!in.isReadable(ID_AT + Long.BYTES)) {
            return false;
        }
        if (budget.maybeTake(INCOMPLETE, (int) bytes)) {
            takenBytes = (int) bytes;
            leftBytes = bytes;
        } else {
            dropped = new Dropped(in.getLong(at + ID_AT));
            expectedChecksum = in.getInt(at + Integer.BYTES);
            crc.reset();
            in.skipBytes(TAG_AT);
            leftBytes = bytes - TAG_AT;
        }
        return true;
    }

    /* With a damaged ID, the refusal could reach a request that this host applies. */
    private void end(ChannelHandlerContext context) {
        release();
        Dropped ended = dropped;
        dropped = null;
        if (ended != null) {
            if ((int) crc.getValue() != expectedChecksum) {
                throw new CorruptedFrameException(
                        "corrupt data on the connection: a received frame has a wrong checksum");
            }
            context.fireUserEventTriggered(ended);
        }
    }

    /** A client that falls silent in a long frame must not keep the memory. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof IdleStateEvent && takenBytes > 0) {
            context.fireExceptionCaught(
                    new CorruptedFrameException("timed out waiting for the rest of a frame"));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        release();
    }

    private void release() {
        if (takenBytes > 0) {
            budget.release(INCOMPLETE, takenBytes);
            takenBytes = 0;
        }
    }
}
