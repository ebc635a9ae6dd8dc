// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.internal.SocketFailure;
import io.jangada.network.internal.TcpKeepAlive;
import io.jangada.network.tls.TlsFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection that carries frames in both directions, and passes them to a
 * {@link Conversation}. It checks a frame's length before it stores any of it: against
 * {@link #HANDSHAKE_BYTES_MAX} before the handshake, and against the given limit afterwards. Only
 * its event loop may call the methods, except {@link #close}.
 */
final class Connection extends ByteToMessageDecoder {
    private static final System.Logger LOG = System.getLogger(Connection.class.getName());
    /** The greatest size of a frame in the handshake. */
    static final int HANDSHAKE_BYTES_MAX = 512;
    /** The reason for a close without a known reason. */
    static final String CLOSED_BY_OTHER = "closed by the other end";
    /** The reason for a close after a TLS record has arrived in place of a frame. */
    static final String SPEAKS_TLS = "the other end speaks TLS, this member does not; check the schemes of the peer URLs";
    /** The first bytes of TLS records. As frame lengths, they would be above 352,000,000. */
    private static final int TLS_ALERT = 0x1503;
    private static final int TLS_HANDSHAKE = 0x1603;

    private final Channel channel;
    private Conversation conversation;
    private int frameBytesMax = HANDSHAKE_BYTES_MAX;
    private Compression compression = Compression.NONE;
    private @Nullable BodyInflater inflater;
    /** The number of bytes that were waiting at the last call of {@link #hasSent}. */
    private long pendingBytes;
    private long progressBytes;
    private boolean hasReadFrame;
    private String closeReason = "";
    /** Written by another thread that closes the connection, read by its event loop. */
    private volatile boolean isClosing;

    /** A connection over {@code channel}. The caller adds it to the channel's pipeline. */
    Connection(Channel channel, Conversation conversation) {
        this.channel = channel;
        this.conversation = conversation;
    }

    /**
     * Ends the handshake. From now on, {@code next} receives the frames, of up to
     * {@code frameBytesMax}.
     */
    void become(Conversation next, int frameBytesMax) {
        this.conversation = next;
        this.frameBytesMax = frameBytesMax;
    }

    /** Sets the compression on which both ends have agreed in the handshake. */
    void agree(Compression agreed) {
        compression = agreed;
    }

    Compression compression() {
        return compression;
    }

    /**
     * From now on, calls {@link Conversation#idle} whenever nothing has arrived for {@code millis}.
     */
    void watch(long millis) {
        channel.pipeline().addFirst(new IdleStateHandler(millis, 0, 0, TimeUnit.MILLISECONDS));
    }

    /** Sends a frame with the remaining bytes of {@code body}. */
    void send(FrameKind kind, long group, ByteBuffer body) {
        flush(Frame.of(channel.alloc(), kind, group, body));
    }

    /** Flushes what was written. */
    void flush() {
        channel.flush();
    }

    /** Writes frames without flushing them. */
    void write(ByteBuf frames) {
        var _ = channel.write(frames);
    }

    /** Writes frames, and flushes them with all earlier ones. */
    void flush(ByteBuf frames) {
        var _ = channel.writeAndFlush(frames);
    }

    /** Sends a last frame and closes. */
    void sendAndClose(FrameKind kind, ByteBuffer body, String reason) {
        explain(reason);
        var _ = channel.writeAndFlush(Frame.of(channel.alloc(), kind, 0, body))
                .addListener(ChannelFutureListener.CLOSE);
    }

    /** Whether the waiting bytes are below the high watermark. */
    boolean isWritable() {
        return channel.isWritable();
    }

    /** Whether any waiting bytes were sent since the last call, even only a part of a frame. */
    boolean hasSent() {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        if (waiting == null) { // The channel is closed.
            return false;
        }
        long pending = waiting.totalPendingWriteBytes();
        long progress = waiting.currentProgress();
        boolean sent = pending < pendingBytes || progress != progressBytes;
        pendingBytes = pending;
        progressBytes = progress;
        return sent;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    ByteBufAllocator allocator() {
        return channel.alloc();
    }

    /** The address of the other end, for logs. */
    String remote() {
        return String.valueOf(channel.remoteAddress());
    }

    /** Closes the connection. The conversation receives {@code reason}. Any thread. */
    void close(String reason) {
        if (!channel.eventLoop().inEventLoop()) {
            isClosing = true;
            channel.eventLoop().execute(() -> close(reason));
            return;
        }
        if (channel.isOpen()) {
            explain(reason);
            var _ = channel.close();
        }
    }

    /** Sets the reason for the next close. The first reason counts. */
    void explain(String reason) {
        if (closeReason.isEmpty()) {
            closeReason = reason;
        }
    }

    Channel channel() {
        return channel;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        TcpKeepAlive.enable(channel);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object read) throws Exception {
        int bytes = read instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        super.channelRead(ctx, read);
        conversation.arrived(bytes);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!channel.isOpen()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            frame(in);
        } catch (ProtocolException e) {
            in.skipBytes(in.readableBytes());
            close(String.valueOf(e.getMessage()));
        }
    }

    private void frame(ByteBuf in) throws ProtocolException {
        if (in.readableBytes() < Frame.LENGTH_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (length >>> 16 == TLS_ALERT || length >>> 16 == TLS_HANDSHAKE) {
            throw new ProtocolException(SPEAKS_TLS);
        }
        if (length < Frame.HEAD_BYTES || length > frameBytesMax) {
            if (!hasReadFrame && HttpSniffer.isHttp(in)) {
                throw new ProtocolException(
                        "the other end speaks HTTP, so it is not a Jangada peer; check the peer address");
            }
            throw new ProtocolException(
                    "peer protocol error: received a frame of " + Integer.toUnsignedString(length)
                            + " bytes, but only "
                            + Frame.HEAD_BYTES + " to " + frameBytesMax + " are allowed");
        }
        if (in.readableBytes() < Frame.LENGTH_BYTES + length) {
            checkHead(in);
            return;
        }
        ByteBuffer frame = in.internalNioBuffer(in.readerIndex() + Frame.LENGTH_BYTES, length);
        in.skipBytes(Frame.LENGTH_BYTES + length);
        hasReadFrame = true;
        int crc = frame.getInt();
        int checked = frame.position();
        if (Frame.crc(frame) != crc) {
            throw new ProtocolException("received a corrupt frame: its checksum is wrong");
        }
        frame.position(checked);
        byte version = frame.get();
        if (version != Frame.VERSION) {
            throw new ProtocolException("received a frame of version " + version
                    + ", but this member reads version " + Frame.VERSION);
        }
        byte code = frame.get();
        FrameKind kind = FrameKind.of(Packing.kindCode(code));
        long group = frame.getLong();
        if (isClosing) {
            return; // The listener would take the frame for one of the process that has connected since.
        }
        conversation.frame(kind, group, switch (Packing.of(code)) {
            case PLAIN -> frame;
            case DEFLATED -> inflated(frame);
        });
    }

    /*
     * Checks the head of a frame as soon as it has arrived. If bytes were lost, a wrong length may
     * announce a frame that never becomes complete.
     */
    private static void checkHead(ByteBuf in) throws ProtocolException {
        int at = in.readerIndex() + Frame.LENGTH_BYTES + Frame.CRC_BYTES;
        if (in.writerIndex() < at + 2) {
            return;
        }
        if (in.getByte(at) != Frame.VERSION) {
            throw new ProtocolException("received a frame of version " + in.getByte(at)
                    + ", but this member reads version " + Frame.VERSION
                    + "; the peer is incompatible, or bytes were lost");
        }
        FrameKind _ = FrameKind.of(Packing.kindCode(in.getByte(at + 1)));
    }

    private ByteBuffer inflated(ByteBuffer body) throws ProtocolException {
        if (compression != Compression.DEFLATE) {
            throw new ProtocolException(
                    "peer protocol error: received a compressed frame, but the handshake did not enable compression");
        }
        BodyInflater now = inflater == null ? new BodyInflater() : inflater;
        inflater = now;
        return now.inflate(body, frameBytesMax - Frame.HEAD_BYTES);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof IdleStateEvent) {
            conversation.idle();
            return;
        }
        super.userEventTriggered(ctx, event);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            conversation.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (inflater != null) {
            inflater.close();
        }
        // The superclass would decode the remaining bytes, but an incomplete frame is useless.
        conversation.closed(closeReason.isEmpty() ? CLOSED_BY_OTHER : closeReason);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (TlsFailure.isTls(cause)) {
            // The channel may already be closed, while the conversation does not know it yet.
            explain(TlsFailure.reason(cause));
            close(closeReason);
            return;
        }
        if (!(cause instanceof IOException)) {
            LOG.log(System.Logger.Level.ERROR,
                    () -> "unexpected on a connection with " + remote()
                            + " hint=\"an unexpected exception closed the connection; please report the stack trace\"",
                    cause);
        }
        close(SocketFailure.reason(cause));
    }
}
