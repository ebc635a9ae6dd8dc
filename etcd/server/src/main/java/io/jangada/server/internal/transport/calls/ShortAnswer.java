// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * A whole answer whose message fits into one frame. If the client's window allows it, its three frames share one buffer and one promise.
 * Netty's encoder would make six writes of them. Belongs to the connection's loop.
 */
final class ShortAnswer implements Http2RemoteFlowController.FlowControlled {
    /** Every client accepts a frame of this length (RFC 9113, 4.2). */
    static final int BYTES_MAX = Http2CodecUtil.MAX_FRAME_SIZE_LOWER_BOUND;
    /** The heads of three frames, and the compressed headers. */
    private static final int FRAMING_BYTES = 32;

    private final Http2ConnectionHandler codec;
    private final Http2Stream stream;
    private final ByteBuf message;
    private final ChannelPromise written;
    /** Netty asks for them also after an error, when the message is released. */
    private int leftBytes;
    private boolean isReleased;

    /** Releases {@code message}, which has its prefix. If {@code written} fails, the caller tells the codec. */
    ShortAnswer(Http2ConnectionHandler codec, Http2Stream stream, ByteBuf message,
            ChannelPromise written) {
        this.codec = codec;
        this.stream = stream;
        this.message = message;
        this.written = written;
        this.leftBytes = message.readableBytes();
    }

    @Override
    public int size() {
        return leftBytes;
    }

    @Override
    public void write(ChannelHandlerContext context, int allowedBytes) {
        int bytes = Math.min(allowedBytes, size());
        ByteBuf out = context.alloc().buffer(FRAMING_BYTES + bytes);
        try {
            addFrames(out, bytes);
        } catch (Http2Exception aboveClientsLimit) {
            out.release();
            leftBytes = 0;
            written.tryFailure(aboveClientsLimit);
            return;
        }
        var _ = context.write(out,
                leftBytes == 0 ? written : context.newPromise().addListener(part -> {
                    if (!part.isSuccess()) {
                        written.tryFailure(part.cause());
                    }
                }));
    }

    private void addFrames(ByteBuf out, int bytes) throws Http2Exception {
        if (!stream.isHeadersSent()) {
            addHeaders(out, CallHeaders.PLAIN_HEAD, 0);
        }
        addFrameHead(out, bytes, Http2FrameTypes.DATA, 0);
        out.writeBytes(message, bytes);
        leftBytes -= bytes;
        if (leftBytes == 0) {
            addHeaders(out, CallHeaders.PLAIN_END, Http2Flags.END_STREAM);
        }
    }

    /* All headers of a connection share one compression table, so they need the same encoder, in the order of the wire. */
    private void addHeaders(ByteBuf out, Http2Headers headers, int flags) throws Http2Exception {
        int start = out.writerIndex();
        addFrameHead(out, 0, Http2FrameTypes.HEADERS, flags | Http2Flags.END_HEADERS);
        var encoder = (Http2HeadersEncoder) codec.encoder().configuration().headersConfiguration();
        encoder.encodeHeaders(stream.id(), headers, out);
        stream.headersSent(false);
        out.setMedium(start, out.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
    }

    private void addFrameHead(ByteBuf out, int length, byte type, int flags) {
        out.writeInt(length << Byte.SIZE | type).writeByte(flags).writeInt(stream.id());
    }

    @Override
    public void writeComplete() {
        release();
        codec.closeStreamLocal(stream, written);
    }

    @Override
    public void error(ChannelHandlerContext context, Throwable cause) {
        release();
        written.tryFailure(cause);
    }

    private void release() {
        if (!isReleased) {
            isReleased = true;
            message.release();
        }
    }

    @Override
    public boolean merge(ChannelHandlerContext context,
            Http2RemoteFlowController.FlowControlled next) {
        return false;
    }
}
