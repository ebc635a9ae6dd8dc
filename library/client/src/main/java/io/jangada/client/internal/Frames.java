// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.wire.internal.MessageTable;
import io.jangada.raftnode.wire.internal.MessageTable.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.codec.MessageToMessageCodec;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/** Converts between messages and frames. A frame has its length and a CRC-32C in four bytes each, and then one message. */
public final class Frames extends MessageToMessageCodec<ByteBuf, ClientMessage> {
    /** No host allows a longer command, query or result. */
    public static final int MESSAGE_BYTES_MAX = 64 << 20;

    private static final int WRITES_PER_FLUSH_MAX = 256;
    private static final MessageTable<ClientMessage> TABLE = new MessageTable<>(Set.of(), List.of(
            new Kind<>(1, ClientMessage.Hello.class,
                    in -> new ClientMessage.Hello(in.int32(), in.int32(), in.int64())),
            new Kind<>(2, ClientMessage.Welcome.class,
                    in -> new ClientMessage.Welcome(in.int32(), in.int64(), in.int32())),
            new Kind<>(3, ClientMessage.Rejection.class,
                    in -> new ClientMessage.Rejection(in.sizedBytes().toUtf8())),
            new Kind<>(4, ClientMessage.Working.class,
                    _ -> new ClientMessage.Working()),
            new Kind<>(5, ClientMessage.Request.class,
                    in -> new ClientMessage.Request(in.int64(), in.int64(), in.int64(),
                            Operation.read(in))),
            new Kind<>(6, ClientMessage.Reply.class,
                    ClientMessage.Reply::read),
            new Kind<>(7, ClientMessage.Cancel.class, in -> new ClientMessage.Cancel(in.int64()))));

    private Frames() {
        super(ByteBuf.class, ClientMessage.class);
    }

    /** Appends the handlers for frames. They throw a {@link DecoderException} for a frame that is too long or damaged. */
    public static void addTo(ChannelPipeline pipeline, int frameBytesMax) {
        pipeline.addLast(new FlushConsolidationHandler(WRITES_PER_FLUSH_MAX, true),
                new LengthFieldBasedFrameDecoder(frameBytesMax, 0, Integer.BYTES, 0, Integer.BYTES),
                new LengthFieldPrepender(Integer.BYTES), new Frames());
    }

    /** Sends {@code message}. The channel's handler gets the exception if that fails. */
    public static ChannelFuture send(Channel channel, ClientMessage message) {
        return channel.writeAndFlush(message)
                .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    @Override
    protected void encode(ChannelHandlerContext context, ClientMessage message, List<Object> out) {
        Bytes encoded = TABLE.encode(message, message::write);
        out.add(context.alloc().ioBuffer(Integer.BYTES + encoded.size()).writeInt(checksum(encoded))
                .writeBytes(encoded.asByteBuffer()));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf frame, List<Object> out) {
        if (!frame.isReadable(Integer.BYTES)) {
            throw new CorruptedFrameException(
                    "corrupt data on the connection: a received frame is too short to have a checksum");
        }
        int expected = frame.readInt();
        Bytes encoded = Bytes.wrap(ByteBufUtil.getBytes(frame));
        if (checksum(encoded) != expected) {
            throw new CorruptedFrameException(
                    "corrupt data on the connection: a received frame has a wrong checksum");
        }
        out.add(TABLE.decode(encoded)
                .orElseThrow(() -> new CorruptedFrameException(
                        "protocol error: a received frame holds an unknown or malformed message")));
    }

    static int checksum(Bytes bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.asByteBuffer());
        return (int) crc.getValue();
    }
}
